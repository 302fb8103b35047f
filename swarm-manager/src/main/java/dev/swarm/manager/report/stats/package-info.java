/** Collects the CPU and memory usage of tasks from the nodes, on demand. */
@NullMarked
package dev.swarm.manager.report.stats;

import org.jspecify.annotations.NullMarked;
