package dev.swarm.cli.sim;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.operation.image.ImageCopies;
import dev.swarm.core.report.health.Advice;
import dev.swarm.core.report.health.HealthFacts;
import dev.swarm.core.report.health.HealthProbes;
import dev.swarm.core.report.health.HealthRules;
import dev.swarm.core.report.health.ManagerHealth;
import dev.swarm.core.report.health.NodeHealth;
import dev.swarm.core.report.health.RaftObservations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.Problem;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Gathers a health report like a manager. The simulation has no Raft disks or image blobs, so a
 * test sets what the managers measure of them.
 */
final class SimHealthCheck {
  private final Simulation simulation;

  /** The time by which the calendar has advanced, although only on the managers' clocks. */
  Duration leaped = Duration.ZERO;

  Duration commitTime = Duration.ZERO;
  ManagerHealth.Disk raftDisk = ManagerHealth.Disk.NONE;
  Function<Snapshot, ImageCopies> images = _ -> ImageCopies.NONE;

  SimHealthCheck(Simulation simulation) {
    this.simulation = simulation;
  }

  /** Returns the problems and the advice, from the leader or else from any running manager. */
  List<Problem> problems() {
    SimManager asked =
        simulation.managers().stream()
            .filter(manager -> manager.process().isPresent())
            .min(Comparator.comparing(manager -> !simulation.raft().leads(manager.index())))
            .orElseThrow();
    SimManager.Process process = asked.process().orElseThrow();
    Snapshot state = process.control().snapshot();
    List<ManagerHealth> managers =
        simulation.managers().stream()
            .filter(manager -> simulation.raft().votes(manager.index()))
            .map(this::check)
            .toList();
    HealthFacts facts =
        HealthFacts.of(
            asked.now(),
            state,
            managers,
            NodeHealth.of(state, heartbeats(process)),
            process.control().setAside(),
            process.leads());
    return Stream.concat(
            HealthRules.diagnose(
                facts,
                state,
                new HealthProbes(
                    facts.at(),
                    facts.managers(),
                    Optional.empty(),
                    List.of(),
                    images.apply(state),
                    List.of(),
                    RaftObservations.NONE,
                    process.dispatcher().heard().hosts()),
                Optional.empty())
                .problems()
                .stream(),
            Advice.of(state).stream())
        .toList();
  }

  private ManagerHealth check(SimManager manager) {
    ManagerHealth.Trial trial =
        new ManagerHealth.Trial(
            commitTime, simulation.raft().reachesLeader(manager.index()) ? "" : "no leader");
    return new ManagerHealth(
        manager.nodeId().value(),
        simulation.host(manager.nodeId()).map(Object::toString).orElse(manager.name()),
        Simulation.address(manager.index()),
        simulation.raft().leads(manager.index()),
        manager.process().map(_ -> new ManagerHealth.Answer(trial, trial, raftDisk)),
        "no answer");
  }

  private Map<NodeId, NodeHealth.Beat> heartbeats(SimManager.Process process) {
    Map<NodeId, NodeHealth.Beat> heartbeats = new HashMap<>(process.dispatcher().heard().all());
    heartbeats.replaceAll((_, last) ->
        new NodeHealth.Beat(last.ago(), last.clockAhead().map(leaped::plus), last.copies()));
    return heartbeats;
  }
}
