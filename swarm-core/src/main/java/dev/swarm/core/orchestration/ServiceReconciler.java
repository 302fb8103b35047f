package dev.swarm.core.orchestration;

import dev.swarm.core.data.volume.AnonymousVolumeRule;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.store.ReplacementPolicy;
import dev.swarm.core.store.ServiceTasks;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.SlotAttempts;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.TaskLimit;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans the task changes that make a service match its spec: adds missing replicas, removes surplus
 * ones and advances moves and rolling updates.
 */
public final class ServiceReconciler {
  /** One more than a plan holds, so that {@link #create} asks for another pass. */
  static final int SLOTS_PER_PASS = Plan.COMMANDS_MAX + 1;

  private ServiceReconciler() {}

  /**
   * Plans the service's next changes. Several passes may be needed; a service that matches its spec
   * yields no commands.
   */
  public static Plan reconcile(Snapshot snapshot, ServiceId id, Instant now) {
    if (id.isNone()) {
      return Plan.NOTHING; // attachment tasks are reconciled per slot
    }
    Optional<Service> found = snapshot.services().find(id);
    ServiceTasks tasks = snapshot.tasksOf(id);
    Plan.Builder plan = Plan.builder();
    if (found.isEmpty()) {
      retireAll(snapshot, tasks, plan);
      return plan.build();
    }
    Service service = found.get();
    if (JobRuns.isIdle(snapshot, service)) {
      return Plan.NOTHING;
    }
    OversizedServices.removePending(snapshot, service, plan);
    if (!plan.isEmpty()) {
      return plan.more().build();
    }
    switch (service.mode()) {
      case ServiceMode.Replicated(int replicas) -> {
        if (Sidecars.isSidecar(service)) {
          SidecarSlots.fill(snapshot, service, plan);
          update(snapshot, service, now, plan);
        } else if (!EmbeddedService.isReplicated(service.spec())
            || EmbeddedSlots.areReady(snapshot, service, replicas, now, plan)) {
          fillSlots(snapshot, service, replicas, plan);
          update(snapshot, service, now, plan);
        }
      }
      case ServiceMode.Global() -> {
        coverNodes(snapshot, service, now, plan);
        update(snapshot, service, now, plan);
      }
      // Updating a job runs it again.
      case ServiceMode.ReplicatedJob job -> {
        if (JobReconciler.earlierRunsEnded(snapshot, service, now, plan)) {
          JobReconciler.fillSlots(snapshot, service, job, plan);
        }
      }
      case ServiceMode.GlobalJob() -> {
        if (JobReconciler.earlierRunsEnded(snapshot, service, now, plan)) {
          coverNodes(snapshot, service, now, plan);
        }
      }
    }
    return plan.build();
  }

  private static void update(Snapshot snapshot, Service service, Instant now, Plan.Builder plan) {
    ServiceTasks tasks = snapshot.tasksOf(service.id());
    if (plan.isEmpty() && !tasks.moves().isEmpty()) {
      TaskMover.advance(snapshot, service, now, plan);
    }
    if (plan.isEmpty()) {
      RollingUpdater.advance(snapshot, service, now, plan);
    } else if (!tasks.outdated().isEmpty() || !tasks.moves().isEmpty()) {
      plan.more(); // moves and updates continue once the slots are reconciled
    }
  }

  private static void retireAll(Snapshot snapshot, ServiceTasks tasks, Plan.Builder plan) {
    for (var slot : tasks.slots().values()) {
      for (TaskId id : slot.tasks()) {
        if (plan.isFull()) {
          plan.more();
          return;
        }
        snapshot
            .tasks()
            .find(id)
            .ifPresent(
                task -> TaskRemovalPlanner.add(snapshot, task, Cause.Plain.SERVICE_REMOVED, plan));
      }
    }
  }

  /**
   * Reconciles a global service on each node that has no runnable task of it, such as a new node.
   */
  private static void coverNodes(
      Snapshot snapshot, Service service, Instant now, Plan.Builder plan) {
    ServiceTasks tasks = snapshot.tasksOf(service.id());
    int nodes = snapshot.nodes().size();
    boolean tasksOnRemovedNodes = snapshot.tasksOn().size() > nodes;
    if (tasks.runnable().size() == nodes && !tasksOnRemovedNodes) {
      return;
    }
    List<Slot> vacant = new ArrayList<>();
    for (NodeId node : snapshot.nodes().keys()) {
      Slot slot = new Slot.OnNode(node);
      if (!tasks.runnable().contains(slot)) {
        vacant.add(slot);
      }
    }
    vacant.sort(null);
    for (Slot slot : vacant) {
      if (plan.isFull()) {
        plan.more();
        return;
      }
      SlotReconciler.reconcile(snapshot, service.id(), slot, now).commands().forEach(plan::add);
    }
  }

  private static void fillSlots(Snapshot snapshot, Service service, int wanted, Plan.Builder plan) {
    ServiceTasks tasks = snapshot.tasksOf(service.id());
    List<Slot> finished = new ArrayList<>();
    List<Slot> dead = new ArrayList<>();
    for (Slot slot : tasks.resting().keys().stream().sorted(Comparator.reverseOrder()).toList()) {
      if (!service.isCanary(slot)) {
        (SlotReconciler.isFinished(snapshot, service, slot) ? finished : dead).add(slot);
      }
    }
    int filled = tasks.runnable().size() + finished.size();
    // Canaries are in addition to the wanted replicas.
    for (int number : service.canaries()) {
      Slot slot = new Slot.Replica(number);
      if (tasks.runnable().contains(slot)) {
        filled--;
      } else if (!SlotReconciler.isFinished(snapshot, service, slot)
          || Canaries.wasInterrupted(
              SlotAttempts.withoutAbandoned(snapshot.tasksIn(service.id(), slot)).getLast())) {
        create(snapshot, service, slot, plan);
      }
    }
    int canaries = service.canaries().size();
    int missing = Math.min(wanted, TaskLimit.slotsPerService(snapshot)) - filled;
    if (missing > 0) {
      int batch = Math.min(missing, SLOTS_PER_PASS);
      Optional<Slot> owner =
          AnonymousVolumeRule.owner(snapshot, service)
              .filter(slot -> !tasks.runnable().contains(slot) && !finished.contains(slot));
      List<Slot> free = tasks.numbers().free(batch + canaries, wanted + canaries, dead);
      owner.ifPresent(dead::remove);
      Stream.concat(owner.stream(), free.stream())
          .distinct()
          .filter(slot -> !service.isCanary(slot))
          .limit(batch)
          .forEach(slot -> create(snapshot, service, slot, plan));
    } else if (filled > wanted) {
      List<Slot> surplus = new ArrayList<>(finished);
      surplus.addAll(surplusFirst(snapshot, service));
      AnonymousVolumeRule.owner(snapshot, service)
          .ifPresent(owner -> surplus.sort(Comparator.comparing(owner::equals)));
      Cause cause = new Cause.ScaledDown(wanted);
      surplus
          .subList(0, filled - wanted)
          .forEach(slot -> retire(snapshot, service, slot, cause, plan));
    }
    retireBeyond(wanted, dead, snapshot, service, plan);
  }

  /** Creates a task that starts without a restart delay. */
  static void create(Snapshot snapshot, Service service, Slot slot, Plan.Builder plan) {
    if (plan.isFull()) {
      plan.more();
    } else {
      plan.add(
          new Command.Create(
              service.id(),
              slot,
              NodeId.NONE,
              ReplacementPolicy.whenVacant(snapshot, service, slot),
              Cause.Plain.ASKED_FOR));
    }
  }

  /** Removes the tasks of the replicas in {@code slots} that are numbered above {@code max}. */
  static void retireBeyond(
      int max, Collection<Slot> slots, Snapshot snapshot, Service service, Plan.Builder plan) {
    Cause cause = new Cause.ScaledDown(max);
    for (Slot slot : slots) {
      if (slot instanceof Slot.Replica replica && replica.number() > max) {
        retire(snapshot, service, slot, cause, plan);
      }
    }
  }

  static void retire(
      Snapshot snapshot, Service service, Slot slot, Cause cause, Plan.Builder plan) {
    if (plan.isFull()) {
      plan.more();
      return;
    }
    snapshot
        .tasksIn(service.id(), slot)
        .forEach(task -> TaskRemovalPlanner.add(snapshot, task, cause, plan));
  }

  private static boolean isLeaving(Snapshot snapshot, Task task) {
    Node node = snapshot.nodes().get(task.node());
    return node != null && (node.isDown() || node.isDrained());
  }

  /**
   * Sorts replicas in the order that a scale-down removes them: first those not running or on a
   * Down or draining node, then those on nodes with the most tasks of the service, then the highest
   * numbers. Omits canaries.
   */
  static List<Slot> surplusFirst(Snapshot snapshot, Service service) {
    record Ranked(Slot slot, boolean running, int rankOnNode) {}
    List<Slot> ordered =
        snapshot.tasksOf(service.id()).runnable().keys().stream()
            .filter(slot -> !service.isCanary(slot))
            .sorted()
            .toList();
    // A later scale-up fills the lowest numbers, which must find their anonymous volumes and
    // their sidecars' data.
    boolean ownData =
        service.spec().getTask().getContainer().getMountsList().stream()
                .anyMatch(ProjectLabels::isAnonymous)
            || Sidecars.hasExclusive(snapshot, service);
    Map<NodeId, Integer> seen = new HashMap<>();
    List<Ranked> ranked = new ArrayList<>();
    for (Slot slot : ordered) {
      List<Task> tasks =
          snapshot.tasksIn(service.id(), slot).stream().filter(Task::isRunnable).toList();
      boolean running =
          tasks.stream()
              .anyMatch(task -> task.state() == TaskState.RUNNING && !isLeaving(snapshot, task));
      NodeId node = tasks.isEmpty() ? NodeId.NONE : tasks.getLast().node();
      ranked.add(
          ownData
              ? new Ranked(slot, true, 0)
              : new Ranked(slot, running, seen.merge(node, 1, Integer::sum)));
    }
    return ranked.stream()
        .sorted(
            Comparator.comparing(Ranked::running)
                .thenComparing(Ranked::rankOnNode, Comparator.reverseOrder())
                .thenComparing(Ranked::slot, Comparator.reverseOrder()))
        .map(Ranked::slot)
        .toList();
  }
}
