/** Measures the CPU and memory usage of this node's tasks when the leader asks. */
@NullMarked
package dev.swarm.worker.agent.stats;

import org.jspecify.annotations.NullMarked;
