package dev.swarm.core.orchestration;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.store.ReplacementPolicy;
import dev.swarm.core.store.ServiceTasks;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Plan;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps an embedded service's slots at 1 to N. If N changes for a sharded service, all its tasks
 * stop before the new ones are created, whose fencing tokens are then above all earlier ones.
 */
final class EmbeddedSlots {
  /** No event wakes the service when a stopping task's node goes Down. */
  private static final Duration FENCE_POLL = Duration.ofSeconds(10);

  private EmbeddedSlots() {}

  /** Plans the removals, and returns whether the vacant slots may be filled now. */
  static boolean areReady(
      Snapshot snapshot, Service service, int wanted, Instant now, Plan.Builder plan) {
    ServiceTasks tasks = snapshot.tasksOf(service.id());
    List<Slot> slots = tasks.slots().keys().stream().sorted().toList();
    int shards = EmbeddedService.shards(service.spec());
    List<Task> stale =
        slots.stream()
            .flatMap(slot -> snapshot.tasksIn(service.id(), slot).stream())
            .filter(task ->
                shardsOf(snapshot, task) != shards
                    || (shards > 0 && task.desired() == TaskState.REMOVE))
            .toList();
    if (stale.stream().anyMatch(Task::isRunnable)) {
      reshard(snapshot, service, slots, now, plan);
    } else {
      Cause cause = new Cause.ScaledDown(wanted);
      slots.stream()
          .filter(slot -> isSurplus(service, slot, wanted))
          .forEach(slot -> ServiceReconciler.retire(snapshot, service, slot, cause, plan));
    }
    if (!plan.isEmpty()) {
      plan.more();
      return false;
    }
    // A vacant slot may take over a surplus slot's work, which that slot's own fence does not
    // cover.
    boolean hasFreeSlot = tasks.runnable().size() < wanted;
    Stream<Task> renumbered =
        slots.stream()
            .filter(slot -> hasFreeSlot && isSurplus(service, slot, wanted))
            .flatMap(slot -> snapshot.tasksIn(service.id(), slot).stream())
            .filter(task -> ReplacementPolicy.fence(task).isPresent());
    Instant stopped =
        Stream.concat(stale.stream(), renumbered)
            .filter(Task::occupiesNode)
            .flatMap(task ->
                snapshot.nodes().find(task.node()).map(node -> stoppedBy(task, node)).stream())
            .max(Comparator.naturalOrder())
            .orElse(now);
    if (stopped.isAfter(now)) {
      plan.wakeAt(stopped.equals(Instant.MAX) ? now.plus(FENCE_POLL) : stopped);
    }
    return !stopped.isAfter(now);
  }

  private static void reshard(
      Snapshot snapshot, Service service, List<Slot> slots, Instant now, Plan.Builder plan) {
    TaskReplacer replacer = new TaskReplacer(snapshot, service.id(), now, plan);
    for (Slot slot : slots) {
      if (plan.isFull()) {
        return;
      }
      replacer.replace(
          slot,
          snapshot.tasksIn(service.id(), slot).stream()
              .map(task -> TaskRemovalPlanner.nextStep(snapshot, task, Cause.Plain.ASKED_FOR))
              .flatMap(Optional::stream)
              .toList());
    }
  }

  private static boolean isSurplus(Service service, Slot slot, int wanted) {
    return slot instanceof Slot.Replica(int number) && number > wanted && !service.isCanary(slot);
  }

  private static Instant stoppedBy(Task task, Node node) {
    return ReplacementPolicy.fencedUntil(task, node)
        .orElse(
            node.isDown()
                ? Instant.MIN
                : task.meta().updatedAt().plus(ReplacementPolicy.OLD_TASK_TIMEOUT));
  }

  private static int shardsOf(Snapshot snapshot, Task task) {
    return snapshot
        .table(StoredKinds.TASK_INSTANCES)
        .find(task.id().value())
        .map(instance -> instance.info().getShards())
        .orElse(0);
  }
}
