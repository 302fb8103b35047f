package dev.swarm.core.orchestration;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.NodeLoad;
import dev.swarm.core.store.NodeTaskLimit;
import dev.swarm.core.store.ReplacementPolicy;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.SoleWriters;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import docker.swarmkit.v1.Resources;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Reconciles the tasks of one node. It marks tasks ORPHANED if the node was removed or has been
 * Down for 24 hours. It also evicts tasks if their CPU or memory reservations exceed the node's
 * capacity, and deletes the assignments beyond its {@link NodeTaskLimit}.
 */
public final class NodeReconciler {
  /**
   * How long a node is Down before its tasks are marked ORPHANED. Service tasks that should still
   * run are exempt.
   */
  static final Duration ORPHANED_AFTER = Duration.ofHours(24);

  private NodeReconciler() {}

  public static Plan reconcile(Snapshot snapshot, NodeId id, Instant now) {
    Plan.Builder plan = Plan.builder();
    Node node = snapshot.nodes().get(id);
    List<TaskId> surplus =
        node == null ? List.of() : NodeTaskLimit.surplus(snapshot, node, Plan.COMMANDS_MAX);
    if (!surplus.isEmpty()) {
      surplus.forEach(task -> plan.add(Command.remove(task, Cause.Plain.CALLED_OFF)));
      return plan.more().build();
    }
    if (node == null) {
      orphan(snapshot, id, new Cause.NodeRemoved(id), now, plan);
    } else if (node.isDown()) {
      MassFailure.withStoredHold(snapshot, node, now)
          .ifPresent(held ->
              plan.add(
                  new Command.Make(
                      new Change.PutNode(held), new Cause.NodeDown(id, node.status().since()))));
      Instant at = node.status().since().plus(ORPHANED_AFTER);
      if (at.isAfter(now)) {
        plan.wakeAt(at);
      } else {
        orphan(snapshot, id, new Cause.NodeDown(id, node.status().since()), now, plan);
      }
    } else {
      evictOverload(snapshot, node, now, plan);
    }
    return plan.build();
  }

  private static void orphan(
      Snapshot snapshot, NodeId id, Cause cause, Instant now, Plan.Builder plan) {
    Optional<Node> down = snapshot.nodes().find(id);
    snapshot
        .tasksOnInOrder(id)
        .filter(task -> !task.state().isTerminal())
        .filter(task -> down.isEmpty() || !task.isRunnable() || task.serviceId().isNone())
        .filter(task -> down.isEmpty() || isFenceOver(snapshot, task, down.get(), now, plan))
        .limit(Plan.COMMANDS_MAX)
        .forEach(task ->
            plan.add(
                Command.report(
                    task.id(),
                    TaskStatus.of(TaskState.ORPHANED, now, "the task's node is gone"),
                    cause)));
  }

  /**
   * An orphaned task no longer delays its replacement, so an at-most-one task must have stopped,
   * and a sole writer must have been given up.
   */
  private static boolean isFenceOver(
      Snapshot snapshot, Task task, Node down, Instant now, Plan.Builder plan) {
    Instant free =
        snapshot
            .serviceNamed(task.template().service().getName())
            .map(service -> SoleWriters.freeAt(snapshot, service, task))
            .orElse(now);
    Instant end =
        Collections.max(List.of(free, ReplacementPolicy.fencedUntil(task, down).orElse(now)));
    if (end.isAfter(now)) {
      plan.wakeAt(end);
    }
    return !end.isAfter(now);
  }

  private static boolean isSystem(Snapshot snapshot, Task task) {
    return snapshot.services().find(task.serviceId()).filter(Service::isSystem).isPresent();
  }

  /** Evicts tasks from a node whose capacity shrank, newest first and system tasks last. */
  private static void evictOverload(Snapshot snapshot, Node node, Instant now, Plan.Builder plan) {
    NodeLoad load = snapshot.tasksOn(node.id()).load();
    Resources total = node.description().getResources();
    long nanoCpusOver = load.nanoCpus() - total.getNanoCpus();
    long memoryBytesOver = load.memoryBytes() - total.getMemoryBytes();
    if (nanoCpusOver <= 0 && memoryBytesOver <= 0) {
      return;
    }
    List<Task> newestFirst =
        snapshot
            .tasksOnInOrder(node.id())
            .filter(task -> task.occupiesNode() && task.isRunnable())
            .sorted(
                Comparator.comparing((Task task) -> isSystem(snapshot, task))
                    .thenComparing(
                        task -> task.meta().createdAtMillis(), Comparator.reverseOrder()))
            .toList();
    for (Task task : newestFirst) {
      long nanoCpus = task.template().policy().nanoCpus();
      long memoryBytes = task.template().policy().memoryBytes();
      boolean helps =
          (nanoCpusOver > 0 && nanoCpus > 0) || (memoryBytesOver > 0 && memoryBytes > 0);
      if (helps) {
        plan.add(
            Command.report(
                task.id(),
                TaskStatus.of(TaskState.REJECTED, now, task.status().message())
                    .withErr(TaskPhrase.OUTGROWN.text()),
                Cause.Plain.OUTGROWN));
        nanoCpusOver -= nanoCpus;
        memoryBytesOver -= memoryBytes;
      }
    }
  }
}
