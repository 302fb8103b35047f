/** Collects the CPU and memory usage of tasks from the nodes, on demand. */
@NullMarked
package dev.swarm.manager.stats;

import org.jspecify.annotations.NullMarked;
