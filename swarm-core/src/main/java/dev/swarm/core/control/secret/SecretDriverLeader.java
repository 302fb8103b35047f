package dev.swarm.core.control.secret;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.spec.PluginName;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.NodeRole;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Only the leader calls secret drivers, and its plugins stop with its container engine. */
public final class SecretDriverLeader {
  private SecretDriverLeader() {}

  /** Returns the manager that should lead instead, because it can call more of the drivers. */
  public static Optional<NodeId> successor(Snapshot state, NodeId leader) {
    Set<String> drivers =
        state.secrets().stream()
            .filter(Secret::hasDriver)
            .map(secret -> PluginName.normalize(secret.driver().getName()))
            .collect(Collectors.toSet());
    if (drivers.isEmpty()) {
      return Optional.empty();
    }
    long ofLeader = state.nodes().find(leader).map(node -> usable(node, drivers)).orElse(0L);
    return state.nodes().stream()
        .filter(node -> node.role() == NodeRole.MANAGER && node.isReady())
        .filter(node -> usable(node, drivers) > ofLeader)
        .max(Comparator.comparingLong((Node node) -> usable(node, drivers)).thenComparing(Node::id))
        .map(Node::id);
  }

  private static long usable(Node node, Set<String> drivers) {
    if (node.lacksItsEngine()) {
      return 0;
    }
    return node.description().getEngine().getPluginsList().stream()
        .filter(plugin -> plugin.getType().equals(PluginName.SECRET_DRIVER_TYPE))
        .filter(plugin -> drivers.contains(PluginName.normalize(plugin.getName())))
        .count();
  }
}
