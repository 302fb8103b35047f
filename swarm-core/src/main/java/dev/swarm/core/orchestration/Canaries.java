package dev.swarm.core.orchestration;

import dev.swarm.core.control.service.ServiceAdmission;
import dev.swarm.core.data.volume.AnonymousVolumeRule;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.EngineOutage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.UpdateRules;
import docker.swarmkit.v1.UpdateStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The canaries of a service whose update has not been promoted yet. */
public record Canaries(Snapshot snapshot, Service service) {

  /** Returns the canaries' slots. */
  public Stream<Slot> slots() {
    return service.canaries().stream().map(Slot.Replica::new);
  }

  /**
   * Returns a slot whose canary is not running. A task runs once it has passed its health check.
   */
  public Optional<Slot> unhealthy() {
    return slots().filter(slot -> running(slot).isEmpty()).findFirst();
  }

  /** Returns since when all canaries have been running; empty if there is none, or one is not. */
  Optional<Instant> healthySince() {
    return unhealthy().isPresent()
        ? Optional.empty()
        : slots()
            .flatMap(slot -> running(slot).stream())
            .map(Task::runningSince)
            .max(Comparator.naturalOrder());
  }

  private Optional<Task> running(Slot slot) {
    return snapshot.tasksIn(service.id(), slot).stream()
        .filter(task -> task.isRunnable() && task.state() == TaskState.RUNNING)
        .filter(task -> !EngineOutage.isDownOrHidden(snapshot, task))
        .findFirst();
  }

  /** Returns one failed task of each slot that has had a failure since the trial began. */
  List<Task> failures() {
    Instant since = Durations.toJava(UpdateRules.status(service).getStartedAt());
    return slots()
        .flatMap(slot ->
            snapshot.tasksIn(service.id(), slot).reversed().stream()
                .filter(task -> hasFailed(task) && !task.endedAt().isBefore(since))
                .limit(1))
        .toList();
  }

  /** Whether the restart policy has left the failed task's slot without a task. */
  boolean isAbandoned(Task failed) {
    return snapshot.tasksIn(service.id(), failed.slot()).stream().noneMatch(Task::isRunnable);
  }

  /** Whether the task ended by itself. A failure of its node says nothing about the new version. */
  private boolean hasFailed(Task task) {
    boolean ended =
        switch (task.state()) {
          case FAILED, REJECTED, COMPLETE -> true;
          default -> false;
        };
    Cause end = TaskReplacementVerdict.end(task);
    return ended
        && service.template().isCurrent(task)
        && (task.isRunnable() || task.attempt().cause().equals(end))
        && !wasInterrupted(task);
  }

  /** Such a canary is replaced whatever its restart policy, or it would block the promotion. */
  static boolean wasInterrupted(Task task) {
    TaskReason reason = TaskReason.of(task);
    return reason == TaskReason.Plain.NODE_STOPPED || reason == TaskReason.Plain.HANDED_OVER;
  }

  /** Returns the changes by which the canaries replace old tasks and the rolling update starts. */
  public List<Change> promotion(Instant now) {
    UpdateStatus rolling =
        UpdateStatus.newBuilder()
            .setState(UpdateStatus.UpdateState.UPDATING)
            .setMessage("update in progress")
            .setStartedAt(Durations.toWire(now))
            .build();
    List<Slot> old = ServiceReconciler.surplusFirst(snapshot, service);
    int replicas = service.mode() instanceof ServiceMode.Replicated(int count) ? count : 0;
    // An embedded service keeps its slots 1 to N, so its canaries are the surplus.
    int surplus =
        EmbeddedService.isReplicated(service.spec())
            ? 0
            : Math.max(0, old.size() + service.canaries().size() - replicas);
    List<Change> changes = new ArrayList<>();
    changes.add(
        new Change.PutService(
            ServiceAdmission.promoted(snapshot, service, now).withUpdateStatus(rolling)));
    Optional<Slot> owner =
        AnonymousVolumeRule.owner(snapshot, service)
            .filter(_ -> AnonymousVolumeRule.hasKeptVolumes(service));
    Stream<Slot> replaced = old.stream().filter(slot -> owner.filter(slot::equals).isEmpty());
    changes.addAll(UpdateRules.removals(snapshot, service, replaced.limit(surplus)));
    return changes;
  }
}
