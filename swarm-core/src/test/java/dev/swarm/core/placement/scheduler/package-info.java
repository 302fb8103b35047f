/** Property and scenario tests of the scheduler. */
@NullMarked
package dev.swarm.core.placement.scheduler;

import org.jspecify.annotations.NullMarked;
