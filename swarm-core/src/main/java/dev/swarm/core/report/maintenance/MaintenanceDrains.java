package dev.swarm.core.report.maintenance;

import dev.swarm.core.loop.Backlog;
import dev.swarm.core.loop.whatif.WhatIf;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.orchestration.drain.DrainControl;
import dev.swarm.core.orchestration.drain.DrainReport;
import dev.swarm.core.orchestration.drain.DrainRisks;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.DrainedTask;
import dev.swarm.v1.MaintenanceRun;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The drain of a run's current node. Pinned tasks stop, and start there again afterwards. */
final class MaintenanceDrains {
  private MaintenanceDrains() {}

  static DrainNodeRequest request(MaintenanceRun run) {
    return DrainNodeRequest.newBuilder()
        .setNodeId(run.getCurrent().getNodeId())
        .setDeadline(run.getOptions().getDrainDeadline())
        .setAllowPending(run.getOptions().getAllowPending())
        .setStopPinned(true)
        .build();
  }

  /** Returns why the node must not be drained. Simulates the drain, which is expensive. */
  static Optional<String> refusal(Snapshot state, MaintenanceRun run, Instant now) {
    DrainNodeRequest request = request(run);
    Optional<Rejection> refusal = DrainControl.check(state, request);
    if (refusal.isEmpty() && !DrainRisks.areAccepted(request)) {

      refusal =
          DrainRisks.refusal(
              state, request, WhatIf.drain(Backlog.unknown(state), request, now, () -> false));
    }
    return refusal.map(Rejection::message);
  }

  /** Covers the queued nodes too, so that the operator is warned before the first drain. */
  static List<String> warnings(Snapshot state, MaintenanceRun run) {
    return Stream.concat(
            Stream.of(run.getCurrent().getNodeId()), run.getQueuedNodeIdsList().stream())
        .filter(id -> !id.isEmpty())
        .flatMap(id -> DrainRisks.warnings(state, new NodeId(id), /* stopPinned= */ true).stream())
        .distinct()
        .toList();
  }

  /** Returns the tasks that had neither finished nor a running replacement at the deadline. */
  static List<String> forced(Snapshot state, Node node, Instant now) {
    return DrainReport.of(state, node, now).getTasksList().stream()
        .filter(DrainedTask::getForced)
        .map(DrainedTask::getName)
        .toList();
  }

  /** Returns what the drain is waiting for; empty once the host can be shut down. */
  static Optional<String> obstacle(Snapshot state, Node node, Instant now) {
    return runningJob(state, node)
        .or(() -> movingTask(state, node, now))
        .or(() -> stoppingTask(state, node));
  }

  private static Optional<String> runningJob(Snapshot state, Node node) {
    return DrainReport.runningJob(state, node)
        .map(task -> "job " + task.template().service().getName() + " has not finished");
  }

  private static Optional<String> movingTask(Snapshot state, Node node, Instant now) {
    return DrainReport.of(state, node, now).getTasksList().stream()
        .filter(task -> !task.getDone())
        // Pinned tasks stay pending until the others have moved, so name the most advanced task.
        .max(Comparator.comparing(DrainedTask::getState))
        .map(task -> task.getName() + ": " + task.getMessage());
  }

  /** A drain does not wait for global tasks, but they too should get their grace period. */
  private static Optional<String> stoppingTask(Snapshot state, Node node) {
    return state
        .tasksOnInOrder(node.id())
        .filter(task -> !node.isDown() && !task.isRunnable() && task.occupiesNode())
        .findFirst()
        .map(task -> "a task of " + task.template().service().getName() + " is stopping");
  }
}
