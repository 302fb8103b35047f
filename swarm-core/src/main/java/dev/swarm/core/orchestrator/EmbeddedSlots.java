package dev.swarm.core.orchestrator;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.plan.Plan;
import dev.swarm.core.spec.EmbeddedService;
import dev.swarm.core.store.ReplacementPolicy;
import dev.swarm.core.store.ServiceTasks;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * Keeps an embedded service's slots at 1 to N. If N changes for a sharded service, all its tasks
 * stop before the new ones are created, whose fencing tokens are then above all earlier ones.
 */
final class EmbeddedSlots {
  private EmbeddedSlots() {}

  /** Plans the removals, and returns whether the vacant slots may be filled now. */
  static boolean areReady(
      Snapshot snapshot, Service service, int wanted, Instant now, Plan.Builder plan) {
    ServiceTasks tasks = snapshot.tasksOf(service.id());
    List<Slot> slots = tasks.slots().keys().stream().sorted().toList();
    int shards =
        snapshot.featureLevel() < FeatureLevel.DECLARATIONS
            ? 0
            : EmbeddedService.shards(service.spec());
    List<Task> stale =
        slots.stream()
            .flatMap(slot -> snapshot.tasksIn(service.id(), slot).stream())
            .filter(
                task ->
                    shardsOf(snapshot, task) != shards
                        || (shards > 0 && task.desired() == TaskState.REMOVE))
            .toList();
    boolean reshards = stale.stream().anyMatch(Task::isRunnable);
    Cause cause = reshards ? Cause.Plain.ASKED_FOR : new Cause.ScaledDown(wanted);
    for (Slot slot : slots) {
      boolean surplus =
          slot instanceof Slot.Replica(int number) && number > wanted && !service.isCanary(slot);
      if (reshards || surplus) {
        ServiceReconciler.retire(snapshot, service, slot, cause, plan);
      }
    }
    if (!plan.isEmpty()) {
      plan.more();
      return false;
    }
    Instant stopped =
        stale.stream()
            .filter(task -> task.occupiesNode() && !snapshot.down().contains(task.node()))
            .map(task -> task.meta().updatedAt().plus(ReplacementPolicy.OLD_TASK_TIMEOUT))
            .max(Comparator.naturalOrder())
            .orElse(now);
    if (stopped.isAfter(now)) {
      plan.wakeAt(stopped);
    }
    return !stopped.isAfter(now);
  }

  private static int shardsOf(Snapshot snapshot, Task task) {
    return snapshot
        .table(StoredKinds.TASK_INSTANCES)
        .find(task.id().value())
        .map(instance -> instance.info().getShards())
        .orElse(0);
  }
}
