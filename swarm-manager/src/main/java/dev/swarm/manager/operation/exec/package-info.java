/** Connects the clients of {@code swarm exec} to the agents that run their commands. */
@NullMarked
package dev.swarm.manager.operation.exec;

import org.jspecify.annotations.NullMarked;
