/** Measures the CPU and memory usage of this node's tasks when the leader asks. */
@NullMarked
package dev.swarm.worker.stats;

import org.jspecify.annotations.NullMarked;
