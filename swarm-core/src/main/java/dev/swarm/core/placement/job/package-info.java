/** Decides when scheduled jobs run, and keeps the history of their runs. */
@NullMarked
package dev.swarm.core.placement.job;

import org.jspecify.annotations.NullMarked;
