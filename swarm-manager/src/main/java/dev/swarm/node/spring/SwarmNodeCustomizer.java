package dev.swarm.node.spring;

import dev.swarm.core.PublicApi;
import dev.swarm.node.SwarmNode;

/** A Spring bean that sets the options of the auto-configured node that have no property. */
@PublicApi
@FunctionalInterface
public interface SwarmNodeCustomizer {
  /** Called once, after the {@code swarm.*} properties were applied. */
  void customize(SwarmNode.Builder builder);
}
