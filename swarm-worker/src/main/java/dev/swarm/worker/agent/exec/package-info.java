/** Runs the commands of {@code swarm exec} in this node's tasks. */
@NullMarked
package dev.swarm.worker.agent.exec;

import org.jspecify.annotations.NullMarked;
