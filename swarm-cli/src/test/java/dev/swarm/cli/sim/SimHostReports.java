package dev.swarm.cli.sim;

import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.operation.image.ImageCopies;
import dev.swarm.core.report.health.HealthFacts;
import dev.swarm.core.report.health.HealthProbes;
import dev.swarm.core.report.health.HealthRules;
import dev.swarm.core.report.health.NodeHealth;
import dev.swarm.core.report.health.RaftObservations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.dispatcher.HeardBeats;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Adds what the hosts report in their heartbeats to a simulated manager's health check. */
final class SimHostReports {
  private SimHostReports() {}

  /** Ignores the heartbeats' clock offsets and copies. */
  static Diagnosis diagnose(HealthFacts facts, SimManager.Process manager) {
    Snapshot state = manager.control().snapshot();
    HeardBeats heard = manager.dispatcher().heard();
    Map<NodeId, NodeHealth.Beat> heartbeats = new HashMap<>();
    heard
        .all()
        .forEach((node, beat) ->
            heartbeats.put(node, new NodeHealth.Beat(beat.ago(), Optional.empty(), List.of())));
    Set<NodeId> known = facts.nodes().stream().map(NodeHealth::id).collect(Collectors.toSet());
    List<NodeHealth> nodes =
        NodeHealth.of(state, heartbeats).stream()
            .filter(node -> known.contains(node.id()))
            .toList();
    return HealthRules.diagnose(
        HealthFacts.of(
            facts.at(), state, facts.managers(), nodes, facts.setAside(), facts.leaderHeard()),
        state,
        new HealthProbes(
            facts.at(),
            facts.managers(),
            Optional.empty(),
            List.of(),
            ImageCopies.NONE,
            List.of(),
            RaftObservations.NONE,
            heard.hosts()),
        Optional.empty());
  }
}
