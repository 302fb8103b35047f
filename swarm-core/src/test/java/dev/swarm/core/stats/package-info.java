/** Tests of usage reports. */
@NullMarked
package dev.swarm.core.stats;

import org.jspecify.annotations.NullMarked;
