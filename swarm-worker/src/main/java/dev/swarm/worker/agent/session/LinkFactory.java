package dev.swarm.worker.agent.session;

import dev.swarm.core.base.io.AgentLink;

/** Creates the agent's connections to managers. */
@FunctionalInterface
public interface LinkFactory {
  /** A link to the manager at {@code address} (host:port). Must not block; it may connect later. */
  AgentLink connect(String address);
}
