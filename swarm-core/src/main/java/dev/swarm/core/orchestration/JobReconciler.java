package dev.swarm.core.orchestration;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.store.ServiceTasks;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.TaskLimit;
import dev.swarm.core.store.plan.Plan;
import java.time.Instant;
import java.util.List;

/**
 * Creates and stops the tasks of job services, which run to completion. Each required completion
 * has its own replica number. Updating a job starts a new run and stops the remaining tasks of the
 * previous run.
 */
final class JobReconciler {
  private JobReconciler() {}

  static boolean isOfEarlierRun(Service service, Task task) {
    return service.mode().isJob()
        && !task.template().jobIteration().equals(service.template().jobIteration());
  }

  /** Plans the shutdown of tasks from a job's earlier runs. Returns true if none are left. */
  static boolean earlierRunsEnded(
      Snapshot snapshot, Service service, Instant now, Plan.Builder plan) {
    List<Slot> outdated =
        snapshot.tasksOf(service.id()).outdated().keys().stream().sorted().toList();
    for (Slot slot : outdated) {
      if (!plan.isFull()) {
        SlotReconciler.reconcile(snapshot, service.id(), slot, now).commands().forEach(plan::add);
      }
    }
    if (!outdated.isEmpty()) {
      plan.more();
    }
    return outdated.isEmpty();
  }

  /**
   * Creates a replicated job's tasks, within its concurrency limit, until there is one for every
   * required completion.
   */
  static void fillSlots(
      Snapshot snapshot, Service service, ServiceMode.ReplicatedJob job, Plan.Builder plan) {
    ServiceTasks tasks = snapshot.tasksOf(service.id());
    if (tasks.numbers().last() > job.completions()) {
      List<Slot> slots = tasks.slots().keys().stream().sorted().toList();
      ServiceReconciler.retireBeyond(job.completions(), slots, snapshot, service, plan);
    }
    int running = tasks.runnable().size() - tasks.completed();
    int freeSlots =
        Math.clamp((long) job.concurrent() - running, 0, ServiceReconciler.SLOTS_PER_PASS);
    int allowed = Math.min(job.completions(), TaskLimit.slotsPerService(snapshot));
    List<Slot> failed =
        tasks.resting().keys().stream()
            .filter(slot -> !SlotReconciler.isFinished(snapshot, service, slot))
            .toList();
    for (Slot slot : tasks.numbers().free(freeSlots, allowed, failed)) {
      ServiceReconciler.create(snapshot, service, slot, plan);
    }
  }
}
