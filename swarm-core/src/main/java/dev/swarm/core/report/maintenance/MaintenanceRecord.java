package dev.swarm.core.report.maintenance;

import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.orchestration.drain.DrainControl;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.MaintenanceRun;
import dev.swarm.v1.MaintenanceStatus;
import dev.swarm.v1.NodeMaintenance;
import dev.swarm.v1.NodeMaintenance.Phase;
import docker.swarmkit.v1.NodeSpec.Availability;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads and writes the progress of maintenance, which is stored in the cluster object. */
public final class MaintenanceRecord {
  private MaintenanceRecord() {}

  /** Returns the latest run; its state is NONE if there has been none. */
  public static MaintenanceRun of(Snapshot state) {
    return state
        .cluster()
        .map(cluster -> cluster.object().getMaintenance())
        .orElse(MaintenanceRun.getDefaultInstance());
  }

  /**
   * Commits a step and its effect in one Raft entry. Replies false, and changes nothing, if the
   * stored run is no longer {@code before}.
   */
  public static Decision<Boolean> commit(MaintenanceRun before, MaintenanceStep step) {
    return (draft, context) -> {
      if (!of(draft).equals(before)) {
        return Verdict.accept(List.of(), snapshot -> false);
      }
      List<Change> changes = new ArrayList<>();
      Optional<Node> node = draft.nodes().find(new NodeId(before.getCurrent().getNodeId()));
      switch (step.effect()) {
        case NONE -> {}
        case ACTIVATE -> node.ifPresent(found -> changes.add(put(found, Availability.ACTIVE)));
        case RESTORE_AVAILABILITY ->
            node.flatMap(found -> restore(found, before.getCurrent())).ifPresent(changes::add);
        case DRAIN -> {
          switch (DrainControl.start(MaintenanceDrains.request(step.run()))
              .decide(draft, context)) {
            case Verdict.Accepted<?> accepted -> changes.addAll(accepted.changes());
            case Verdict.Rejected<?> rejected -> {
              return Verdict.reject(rejected.rejection());
            }
          }
        }
      }
      changes.add(put(draft, step.run()));
      return Verdict.accept(changes, snapshot -> true);
    };
  }

  /** Keeps an availability that an operator has set in the meantime. */
  private static Optional<Change> restore(Node node, NodeMaintenance step) {
    return node.isDrained() || (step.getActivated() && node.isActive())
        ? Optional.of(put(node, step.getAvailabilityBefore()))
        : Optional.empty();
  }

  private static Change put(Node node, Availability availability) {
    return new Change.PutNode(
        node.withSpec(node.spec().toBuilder().setAvailability(availability).build()));
  }

  /** Whether a start of this node's agent must be recorded with {@link #agentStarted}. */
  public static boolean watches(Snapshot state, NodeId node) {
    MaintenanceRun run = of(state);
    return MaintenanceRules.isUnfinished(run)
        && run.getCurrent().getCommandStarted()
        && run.getCurrent().getNodeId().equals(node.value());
  }

  /**
   * Records that the node's agent registered without naming an earlier session. Docker Engine does
   * that only after a restart, not after a lost connection or a leader change.
   */
  public static Decision<Boolean> agentStarted(NodeId node) {
    return (draft, context) -> {
      if (!watches(draft, node)) {
        return Verdict.accept(List.of(), snapshot -> false);
      }
      MaintenanceRun.Builder run = of(draft).toBuilder();
      NodeMaintenance.Builder step = run.getCurrentBuilder().setRestarted(true);
      if (step.getCommandEnded()) {
        step.setRestartedAfterCommand(true);
      }
      MaintenanceRun next = run.build();
      return Verdict.accept(
          next.equals(of(draft)) ? List.of() : List.of(put(draft, next)), snapshot -> true);
    };
  }

  private static Change put(Snapshot draft, MaintenanceRun run) {
    Cluster cluster = draft.cluster().orElseThrow();
    return new Change.PutCluster(
        cluster.withObject(cluster.object().toBuilder().setMaintenance(run).build()));
  }

  /** Describes a run for any caller, so without its client ID. */
  public static MaintenanceStatus status(Snapshot state, MaintenanceRun run, NodeId leader) {
    if (run.getState() == MaintenanceRun.State.NONE) {
      return MaintenanceStatus.getDefaultInstance();
    }
    MaintenanceStatus.Builder status =
        MaintenanceStatus.newBuilder()
            .setState(run.getState())
            .setStartedAt(run.getStartedAt())
            .setOptions(run.getOptions())
            .setMessage(run.getMessage());
    run.getDoneNodeIdsList().forEach(id -> status.addNodes(entry(state, id, Phase.DONE)));
    run.getSkippedNodeIdsList().forEach(id -> status.addNodes(entry(state, id, Phase.SKIPPED)));
    if (run.hasCurrent()) {
      NodeMaintenance step = run.getCurrent();
      MaintenanceStatus.Entry current = entry(state, step.getNodeId(), step.getPhase());
      status.addNodes(current).setCurrent(current).setWantsBootId(RebootDetector.wantsBootId(step));
    }
    for (Node node : MaintenanceQueue.ordered(state, run.getQueuedNodeIdsList(), leader)) {
      status.addNodes(entry(state, node.id().value(), Phase.QUEUED));
    }
    if (MaintenanceRules.isUnfinished(run)) {
      status.addAllWarnings(MaintenanceDrains.warnings(state, run));
    }
    return status.build();
  }

  private static MaintenanceStatus.Entry entry(Snapshot state, String id, Phase phase) {
    return MaintenanceStatus.Entry.newBuilder()
        .setId(id)
        .setName(state.nodeName(new NodeId(id)))
        .setPhase(phase)
        .build();
  }
}
