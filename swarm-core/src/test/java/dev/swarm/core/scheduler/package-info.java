/** Property and scenario tests of the scheduler. */
@NullMarked
package dev.swarm.core.scheduler;

import org.jspecify.annotations.NullMarked;
