package dev.swarm.core.report.health;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.operation.image.ImageCopies;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.HostReport;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a health check learns by asking the managers, which can take seconds.
 *
 * @param at when the check began
 * @param heartbeats the nodes' last heartbeats; absent if the leader did not answer
 * @param setAside the objects that the leader skips after an internal error
 * @param foreignHosts the hosts whose nodes have the same bootstrap peers but another swarm
 */
public record HealthProbes(
    Instant at,
    List<ManagerHealth> managers,
    Optional<Map<NodeId, NodeHealth.Beat>> heartbeats,
    List<String> setAside,
    ImageCopies images,
    List<String> foreignHosts,
    RaftObservations raft,
    Map<NodeId, HostReport> hosts) {
  public static final HealthProbes NONE =
      new HealthProbes(
          Instant.EPOCH,
          List.of(),
          Optional.empty(),
          List.of(),
          ImageCopies.NONE,
          List.of(),
          RaftObservations.NONE,
          Map.of());

  public HealthFacts facts(Snapshot state, Instant now) {
    return facts(state, now, managers);
  }

  /** Like {@link #facts}, without the managers that have gone or returned since the check. */
  HealthFacts laterFacts(Snapshot state, Instant now) {
    return facts(state, now, managers.stream().filter(one -> isUnchanged(state, one)).toList());
  }

  private boolean isUnchanged(Snapshot state, ManagerHealth manager) {
    Node node = state.nodes().get(new NodeId(manager.id()));
    return node != null && !node.status().since().isAfter(at);
  }

  private HealthFacts facts(Snapshot state, Instant now, List<ManagerHealth> checked) {
    List<NodeHealth> nodes = NodeHealth.of(state, heartbeats.orElse(Map.of()));
    return HealthFacts.of(now, state, checked, nodes, setAside, heartbeats.isPresent());
  }
}
