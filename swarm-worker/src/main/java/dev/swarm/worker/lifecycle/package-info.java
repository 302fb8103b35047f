/** The node lifecycle that {@code WorkerNode} and {@code SwarmNode} share. Not supported API. */
@NullMarked
package dev.swarm.worker.lifecycle;

import org.jspecify.annotations.NullMarked;
