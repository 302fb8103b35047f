/** Assigns pending tasks to nodes, and explains why a task fits on none. */
@NullMarked
package dev.swarm.core.placement.scheduler;

import org.jspecify.annotations.NullMarked;
