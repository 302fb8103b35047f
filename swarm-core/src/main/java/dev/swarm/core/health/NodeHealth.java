package dev.swarm.core.health;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.pki.Validity;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.CAConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One node, as the managers know it.
 *
 * @param name its hostname, or its id before it first registered
 * @param since when it came to its state
 * @param drained whether it is to have no tasks
 * @param engineAway whether it said that its container engine does not answer
 * @param beat the last sign of life that the leader heard; empty if it heard none
 * @param certificateUntil when its newest certificate ends; empty if none is known
 * @param certificateLife how long certificates last in this cluster
 * @param conditions the problems that the node reported about itself
 */
public record NodeHealth(
    NodeId id,
    String name,
    Node.State state,
    Instant since,
    boolean drained,
    boolean engineAway,
    Optional<Beat> beat,
    Optional<Instant> certificateUntil,
    Duration certificateLife,
    List<NodeCondition> conditions) {
  public NodeHealth {
    conditions = List.copyOf(conditions);
  }

  /** A node that reports no conditions. */
  public NodeHealth(
      NodeId id,
      String name,
      Node.State state,
      Instant since,
      boolean drained,
      boolean engineAway,
      Optional<Beat> beat,
      Optional<Instant> certificateUntil,
      Duration certificateLife) {
    this(
        id,
        name,
        state,
        since,
        drained,
        engineAway,
        beat,
        certificateUntil,
        certificateLife,
        List.of());
  }

  /**
   * A sign of life.
   *
   * @param ago how long ago the leader heard it
   * @param clockAhead how far the node's clock is ahead of the leader's, behind if negative; empty
   *     for stock engines, which do not say
   */
  public record Beat(Duration ago, Optional<Duration> clockAhead) {}

  /**
   * Every node of {@code state}, by name.
   *
   * @param beats what the leader heard; empty while nobody leads
   */
  public static List<NodeHealth> of(Snapshot state, Map<NodeId, Beat> beats) {
    Duration life = certificateLife(state);
    return state.nodes().stream()
        .map(node -> of(node, Optional.ofNullable(beats.get(node.id())), life))
        .sorted(Comparator.comparing(NodeHealth::name).thenComparing(NodeHealth::id))
        .toList();
  }

  private static NodeHealth of(Node node, Optional<Beat> beat, Duration life) {
    Instant until = node.issued().until();
    return new NodeHealth(
        node.id(),
        node.name(),
        node.status().state(),
        node.status().since(),
        node.isDrained(),
        node.lacksItsEngine(),
        beat,
        until.equals(Instant.EPOCH) ? Optional.empty() : Optional.of(until),
        life,
        // The last report of a Down node may no longer be true.
        node.isDown() ? List.of() : NodeCondition.of(node.description().getEngine()));
  }

  private static Duration certificateLife(Snapshot state) {
    return state
        .cluster()
        .map(cluster -> cluster.object().getSpec().getCaConfig())
        .filter(CAConfig::hasNodeCertExpiry)
        .map(config -> Durations.toJava(config.getNodeCertExpiry()))
        .orElse(Validity.DEFAULT.lifetime());
  }
}
