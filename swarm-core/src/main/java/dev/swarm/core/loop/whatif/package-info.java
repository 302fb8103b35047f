/** Predicts the effect of a failure or a change by running the controllers on a snapshot. */
@NullMarked
package dev.swarm.core.loop.whatif;

import org.jspecify.annotations.NullMarked;
