/** Tests of the placement filters. */
@NullMarked
package dev.swarm.core.placement;

import org.jspecify.annotations.NullMarked;
