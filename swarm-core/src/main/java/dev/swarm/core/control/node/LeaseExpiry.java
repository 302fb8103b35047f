package dev.swarm.core.control.node;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.StopGrace;
import dev.swarm.core.model.spec.TaskLease;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.core.store.plan.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Ends the tasks of an absent node whose {@linkplain TaskLease leases} have certainly ended. */
public final class LeaseExpiry {
  private LeaseExpiry() {}

  /** Whether the leader may end leases. A restore marks nodes absent that it has not yet seen. */
  public static boolean isEnabled(Snapshot state) {
    return state.has(ClusterFeature.TASK_LEASES) && !state.holdsStill();
  }

  /** Returns after how long without a heartbeat the node's next task is due, if any is. */
  public static Optional<Duration> nextAfter(Snapshot state, NodeId node) {
    return candidates(state, node)
        .flatMap(task -> dueAfter(state, task).stream())
        .min(Comparator.naturalOrder());
  }

  /**
   * Returns when the leader ends a task of an absent node at the latest, if the task has a lease.
   * The node's last heartbeat is not stored, but preceded its absence.
   */
  public static Optional<Instant> latestEnd(Snapshot state, Task task) {
    Node node = state.nodes().get(task.node());
    if (node == null || !appliesTo(state, node)) {
      return Optional.empty();
    }
    return dueAfter(state, task).map(node.status().since()::plus);
  }

  /**
   * Ends the tasks that are due, so that they are replaced without a delay.
   *
   * @param unrenewed for how long no leader has renewed the node's leases
   * @return a decision that replies with the number of ended tasks
   */
  public static Decision<Integer> expire(NodeId node, Duration unrenewed) {
    return (draft, context) -> {
      TaskStatus ended =
          TaskStatus.of(TaskState.SHUTDOWN, context.now(), "shutdown")
              .withErr(TaskReason.LEASE_ENDED_ERROR);
      List<Change> changes =
          candidates(draft, node)
              .filter(task ->
                  dueAfter(draft, task).filter(due -> due.compareTo(unrenewed) <= 0).isPresent())
              .limit(Plan.COMMANDS_MAX)
              .<Change>map(task -> Change.AdvanceTask.report(task.id(), ended))
              .toList();
      return Verdict.accept(changes, _ -> changes.size());
    };
  }

  private static Stream<Task> candidates(Snapshot state, NodeId id) {
    Node node = state.nodes().get(id);
    boolean applies = node != null && appliesTo(state, node);
    return applies ? state.tasksOnInOrder(id).filter(Task::occupiesNode) : Stream.empty();
  }

  /**
   * An absent node must register before it renews a lease, and then learns which tasks have ended.
   * An older node ignores leases.
   */
  private static boolean appliesTo(Snapshot state, Node node) {
    return (node.isDown() || node.isOnBreak())
        && ClusterFeature.TASK_LEASES.isIn(node.description().getFeatureLevel())
        && isEnabled(state);
  }

  /**
   * A node that stops gracefully waits for its tasks, so they get their grace period. A longer
   * {@code --reschedule-after} still applies.
   */
  private static Optional<Duration> dueAfter(Snapshot state, Task task) {
    boolean stopping = state.nodes().find(task.node()).filter(Node::isOnBreak).isPresent();
    Duration grace = stopping ? StopGrace.of(task.template().spec()) : Duration.ZERO;
    Optional<Duration> leased =
        TaskLease.of(task.template().service(), task.template().spec())
            .map(lease -> lease.replaceAfter().plus(grace));
    Optional<RescheduleDelay> delay =
        state
            .services()
            .find(task.serviceId())
            .flatMap(service -> RescheduleDelay.configured(service.spec().getAnnotations()));
    if (leased.isEmpty() || delay.isEmpty()) {
      return leased;
    }
    return delay.get().limit().map(limit -> Collections.max(List.of(limit, leased.get())));
  }
}
