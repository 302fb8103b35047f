package dev.swarm.core.orchestration;

import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.SlotAttempts;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import java.util.stream.Stream;

/**
 * Decides when a task is back from its node's outage. A node registers before it reports its tasks,
 * so their stored statuses are old at first. An error marks each task that has a stand-in, until
 * the node's next report replaces the status.
 */
public final class NodeReturn {
  private NodeReturn() {}

  /** Extends a node's registration, so that the same Raft entry marks the node's tasks. */
  public static <R> Decision<R> awaitingReports(NodeId node, Decision<R> registration) {
    return (draft, context) ->
        switch (registration.decide(draft, context)) {
          case Verdict.Rejected<R> rejected -> rejected;
          case Verdict.Accepted<R> accepted ->
              Verdict.accept(
                  Stream.concat(marks(draft, node), accepted.changes().stream()).toList(),
                  accepted.reply());
        };
  }

  private static Stream<Change> marks(Snapshot snapshot, NodeId node) {
    return snapshot
        .tasksOnInOrder(node)
        .filter(task -> task.isRunnable() && task.occupiesNode() && hasStandIn(snapshot, task))
        .filter(task -> !isMarked(task) && TaskReason.of(task) != TaskReason.Plain.CONVERTING)
        // Even if such a task has crashed, its node has the data, which the stand-in lacks.
        .filter(task -> VolumeRule.storage(snapshot, task) != Storage.LOCAL)
        .map(task ->
            Change.AdvanceTask.report(
                task.id(), task.status().withErr(TaskReason.UNCONFIRMED_ERROR)));
  }

  private static boolean hasStandIn(Snapshot snapshot, Task task) {
    Task newest = snapshot.tasksIn(task.serviceId(), task.slot()).getLast();
    return !newest.id().equals(task.id()) && SlotAttempts.isStandIn(newest);
  }

  /** Whether the task's status waits for its node's next report. */
  static boolean isMarked(Task task) {
    TaskReason reason = TaskReason.of(task);
    return reason == TaskReason.Plain.UNCONFIRMED || reason == TaskReason.Plain.REBOOTED;
  }

  /** A node that is not Down may still be away: a restore makes every node Unknown. */
  static boolean isBack(Snapshot snapshot, Task task) {
    return !isMarked(task) && snapshot.nodes().find(task.node()).filter(Node::isReady).isPresent();
  }
}
