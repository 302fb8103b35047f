package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.RunHistory;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.NetworkStates;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.EntryCodec;
import dev.swarm.core.store.codec.ImageReader;
import docker.swarmkit.v1.NodeRole;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks all invariants after each Raft entry, when the first manager applies it, and verifies that
 * all managers reach the same state.
 */
final class InvariantChecker {
  private static final int COMPARE_EVERY = 16;

  /** The number of past snapshots kept. No agent receives an older state. */
  private static final int HISTORY_MAX = 5000;

  interface Invariant {
    void check(Snapshot before, Snapshot after);
  }

  private final Simulation simulation;
  private final List<Invariant> invariants;
  private final TaskLifecycleInvariant lifecycles;
  private final ContainerOverlapInvariant overlaps;
  private final PlacementInvariant placement;
  private final VolumeAffinityInvariant volumes;
  private final HostPathInvariant hostPaths;
  private final ScheduleInvariant schedules;
  private final Map<Integer, Snapshot> checkpoints = new HashMap<>();
  private final ClusterSnapshotDiffer differ = new ClusterSnapshotDiffer();
  private final Map<Long, Snapshot> history;
  private Snapshot newest;
  private NetworkStates networks = NetworkStates.of(Snapshot.EMPTY);
  private long networksIndex;
  private int positions;
  private long lastEntryNanos;

  InvariantChecker(Simulation simulation, Snapshot first, Map<Long, Snapshot> history) {
    this.history = history;
    history.put(first.index(), first);
    newest = first;
    lastEntryNanos = simulation.time().nanoTime();
    this.simulation = simulation;
    lifecycles = new TaskLifecycleInvariant(simulation);
    overlaps = new ContainerOverlapInvariant(simulation);
    placement = new PlacementInvariant(simulation);
    volumes = new VolumeAffinityInvariant(simulation);
    hostPaths = new HostPathInvariant(simulation);
    schedules = new ScheduleInvariant(simulation, first);
    invariants =
        new ArrayList<>(
            List.of(
                lifecycles,
                new TasksPerSlotInvariant(simulation),
                new NodeCapacityInvariant(simulation),
                placement,
                new UniqueAddressInvariant(simulation),
                new HealthyNodeStaysUpInvariant(simulation),
                new RootCaRotationInvariant(simulation),
                overlaps,
                new DrainInvariant(simulation),
                new ReadinessInvariant(simulation),
                new RescheduleInvariant(simulation),
                volumes,
                new VolumeConflictInvariant(simulation),
                hostPaths,
                new UpdateStartInvariant(simulation),
                new CanaryInvariant(simulation),
                new DeployInvariant(simulation),
                new PushedImageInvariant(simulation),
                new SidecarInvariant(simulation),
                new FencingTokenInvariant(simulation),
                schedules));
    if (simulation.has(Feature.CLUSTER_VOLUMES)) {
      invariants.add(simulation.disks().invariant());
    }
  }

  /** Returns the checker for a swarm that was restored with this state. */
  InvariantChecker restartedFrom(Snapshot state) {
    InvariantChecker next = new InvariantChecker(simulation, state, history);
    next.overlaps.continueAfter(overlaps);
    next.hostPaths.continueAfter(hostPaths);
    next.lifecycles.continueAfter(lifecycles);
    next.placement.continueAfter(placement);
    return next;
  }

  TaskLifecycleInvariant lifecycles() {
    return lifecycles;
  }

  HostPathInvariant hostPaths() {
    return hostPaths;
  }

  ScheduleInvariant schedules() {
    return schedules;
  }

  ContainerOverlapInvariant overlaps() {
    return overlaps;
  }

  VolumeAffinityInvariant volumes() {
    return volumes;
  }

  void whileChecking(Invariant invariant, Runnable action) {
    invariants.add(invariant);
    action.run();
    invariants.removeLast();
  }

  Snapshot newest() {
    return newest;
  }

  NetworkView networksOf(NodeId node, long index) {
    Snapshot at = history.getOrDefault(index, Snapshot.EMPTY);
    if (networksIndex != at.index()) {
      networks = NetworkStates.of(at);
      networksIndex = at.index();
    }
    return networks.view(node, NetworkStates.partsOf(at, node));
  }

  long lastEntryNanos() {
    return lastEntryNanos;
  }

  /** Runs the checks after {@code manager} applied the entry at the 1-based {@code position}. */
  void applied(int manager, int position) {
    SimManager.Process process = simulation.manager(manager).process().orElseThrow();
    Snapshot snapshot = process.control().snapshot();
    if (position % COMPARE_EVERY == 0) {
      compare(manager, position, snapshot);
    }
    if (position > positions) {
      positions = position;
      lastEntryNanos = simulation.time().nanoTime();
      byte[] entry = simulation.raft().entry(position - 1);
      simulation
          .trace()
          .note(
              lastEntryNanos,
              Arrays.hashCode(entry),
              () -> "m%d applies %d: %s".formatted(manager, position, text(entry)));
      Snapshot before = newest;
      newest = snapshot;
      if (simulation.has(Feature.NETWORKS)) {
        history.put(snapshot.index(), snapshot);
        history.remove(snapshot.index() - HISTORY_MAX);
      }
      show(snapshot);
      invariants.forEach(invariant -> invariant.check(before, snapshot));
      votersAreManagers();
      simulation.acknowledged().check(snapshot);
    } else if (process.leads() && simulation.raft().leads(manager)) {
      simulation.acknowledged().check(snapshot); // a deposed leader may lag before it notices
    }
  }

  /** Gives the outcome rules what a user can see of the services, the nodes and the swarm. */
  private void show(Snapshot state) {
    RunHistory seen = simulation.history();
    Duration now = simulation.elapsed();
    state.services().stream().forEach(service -> seen.showedSpec(service.spec(), now));
    state.nodes().stream().forEach(node -> seen.showedNode(node.idText(), node.isDown(), now));
    state.cluster().ifPresent(_ -> seen.showedLevel(state.featureLevel(), now));
  }

  private void votersAreManagers() {
    for (SimManager manager : simulation.managers()) {
      Node node = newest.nodes().get(manager.nodeId());
      if (node != null
          && node.role() != NodeRole.MANAGER
          && simulation.raft().votes(manager.index())) {
        simulation.reportViolation("m" + manager.index() + " votes and is a worker");
      }
    }
  }

  private static String text(byte[] entry) {
    EntryCodec.Decoded decoded = EntryCodec.decode(entry);
    StringBuilder out = new StringBuilder("#" + decoded.sequence());
    decoded
        .changes()
        .forEach(change -> out.append("\n               ").append(StateChangeFormatter.of(change)));
    return out.toString();
  }

  private void compare(int manager, int position, Snapshot state) {
    Snapshot known = checkpoints.putIfAbsent(position, state);
    if (known != null && !differ.same(state, known)) {
      simulation.reportViolation(
          "m%d has another state than others after entry %d: %s"
              .formatted(
                  manager,
                  position,
                  ClusterSnapshotDiffer.difference(
                      ClusterSnapshotDiffer.of(state), ClusterSnapshotDiffer.of(known))));
    }
  }

  void checkFinalState() {
    byte[] first = {};
    for (SimManager manager : simulation.managers()) {
      if (manager.process().isEmpty()) {
        continue; // demoted to a worker
      }
      SimManager.Process process = manager.process().get();
      try {
        byte[] image = SimReplicatedLog.bytesOf(process.control().stateMachine().image());
        if (first.length > 0 && !Arrays.equals(first, image)) {
          throw new AssertionError("m" + manager.index() + " differs from the others at rest");
        }
        first = image;
        Snapshot read = ImageReader.read(new ByteArrayInputStream(image));
        if (!differ.same(read, process.control().snapshot())) {
          throw new AssertionError(
              "an image of m%d reads back as something else: %s"
                  .formatted(
                      manager.index(),
                      ClusterSnapshotDiffer.difference(
                          ClusterSnapshotDiffer.of(process.control().snapshot()),
                          ClusterSnapshotDiffer.of(read))));
        }
      } catch (IOException e) {
        throw new AssertionError(e);
      }
    }
  }
}
