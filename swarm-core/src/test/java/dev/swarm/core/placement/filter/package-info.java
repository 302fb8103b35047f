/** Tests of the placement filters. */
@NullMarked
package dev.swarm.core.placement.filter;

import org.jspecify.annotations.NullMarked;
