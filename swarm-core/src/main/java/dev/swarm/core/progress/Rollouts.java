package dev.swarm.core.progress;

import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.RolloutHistory;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.RestartPolicy;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.placement.job.RestoredJobs;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.ServiceTasks;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.UpdateRules;
import dev.swarm.log.v1.Resubmission;
import dev.swarm.v1.ServiceRollout;
import dev.swarm.v1.ServiceRollout.Outcome;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rollouts of one service. An outcome is stored, and final, when the rolling update ends
 * without a failure or when the service changes again. Until then, it follows from the tasks.
 */
public record Rollouts(Snapshot state, Service service, Instant now) {
  private static final int ENDED_MAX = 16;

  /** Returns the ID of the service's current rollout. */
  public static long idOf(Service service) {
    return JobRuns.editedVersion(service);
  }

  /** Returns a rollout. One that was replaced and is not stored counts as superseded. */
  public ServiceRollout find(long id) {
    return stored(id)
        .orElseGet(() ->
            rollout(
                id,
                id != idOf(service)
                    ? Outcome.SUPERSEDED
                    : hasTakenOver() ? Outcome.COMPLETED : Outcome.OPEN));
  }

  /**
   * Returns the last completed spec, if the current one has not completed and must not be restored.
   */
  public Optional<ServiceSpec> fallback() {
    if (service.previous().isEmpty() || (service.stable().isEmpty() && isRestorable())) {
      return Optional.empty();
    }
    ServiceSpec.Builder spec = behindCanaries().or(service::previous).orElseThrow().toBuilder();
    // Scaling is no part of a version.
    if (service.spec().hasReplicated()) {
      spec.setReplicated(service.spec().getReplicated());
    }
    return Optional.of(spec.build());
  }

  /**
   * Returns the last completed spec, if the replicas beside the canaries have an unfinished one.
   */
  public Optional<ServiceSpec> behindCanaries() {
    return history().completed().filter(spec -> service.stable().isPresent());
  }

  /** Returns empty unless Docker's clients see the current spec as the previous one too. */
  public Optional<Resubmission> resubmission() {
    return history().resubmission();
  }

  /**
   * Whether the current rollout is a rollback that undoes the version which the service had at a
   * Raft index, before that version or a later one completed.
   */
  public boolean undoesUnfinished(long index) {
    return UpdateRules.isRollback(service) && index < idOf(service) && noneCompletedSince(index);
  }

  /** Whether neither the version that the service had at a Raft index nor a later one completed. */
  public boolean isUnfinishedSince(long index) {
    return find(idOf(service)).getOutcome() != Outcome.COMPLETED
        && (idOf(service) <= highestIdAt(index) || noneCompletedSince(index));
  }

  /** Ignores the current rollout, and the first, behind which no rollback goes. */
  private boolean noneCompletedSince(long index) {
    long id = highestIdAt(index);
    return history().ended().stream().skip(1).toList().reversed().stream()
        .dropWhile(each -> each.getId() == idOf(service))
        .takeWhile(each -> each.getOutcome() != Outcome.COMPLETED)
        .anyMatch(each -> each.getId() <= id);
  }

  /** An ID is the index of its Raft entry, unless an earlier rollout has taken that number. */
  private long highestIdAt(long index) {
    long id = index;
    while (stored(id).isPresent()) {
      id++;
    }
    return id;
  }

  /** Whether tasks of the current version have failed. */
  public boolean hasFailures() {
    return tasks()
        .filter(service.template()::isCurrent)
        .anyMatch(task -> task.attempt().failures() > 0 || UpdateRules.failed(service, task));
  }

  /**
   * Returns the change that stores the current rollout's outcome, unless that changes nothing.
   *
   * @param outcome ignored if it is OPEN, or if the rollout has ended before
   * @param behindCanaries the next value of {@link #behindCanaries()}
   */
  public Optional<Change> store(Outcome outcome, Optional<ServiceSpec> behindCanaries) {
    return store(outcome, behindCanaries, resubmission());
  }

  /** Like {@link #store(Outcome, Optional)}, with the next value of {@link #resubmission()}. */
  public Optional<Change> store(
      Outcome outcome, Optional<ServiceSpec> behindCanaries, Optional<Resubmission> resubmission) {
    RolloutHistory old = history();
    List<ServiceRollout> ended = new ArrayList<>(old.ended());
    if (outcome != Outcome.OPEN && stored(idOf(service)).isEmpty()) {
      ended.add(rollout(idOf(service), outcome));
    }
    if (ended.size() > ENDED_MAX) {
      ended.removeFirst();
    }
    RolloutHistory next =
        new RolloutHistory(old.id(), old.meta(), List.copyOf(ended), behindCanaries, resubmission);
    return next.equals(old)
        ? Optional.empty()
        : Optional.of(new Change.Put<>(StoredKinds.ROLLOUTS, next));
  }

  private boolean isRestorable() {
    return find(idOf(service)).getOutcome() == Outcome.COMPLETED
        || UpdateRules.state(service) == UpdateState.ROLLBACK_STARTED
        || onlyReleasesPorts()
        || hasNeverStarted()
        || isFirstToWork();
  }

  /** An unfinished version that runs is better than earlier ones that have all failed. */
  private boolean isFirstToWork() {
    List<ServiceRollout> ended = history().ended();
    return !ended.isEmpty()
        && ended.size() < ENDED_MAX
        && ended.stream().allMatch(each -> each.getOutcome() == Outcome.FAILED)
        && !hasFailures()
        && tasks().filter(service.template()::isCurrent).anyMatch(this::hasPassedMonitoring);
  }

  /** Another service takes these ports, so a rollback must not ask for them again. */
  private boolean onlyReleasesPorts() {
    ServiceSpec previous = service.previous().orElseThrow();
    return previous.getTask().equals(service.spec().getTask())
        && previous.getEndpoint().getPortsCount() > service.spec().getEndpoint().getPortsCount();
  }

  /** No version of such a service is better than another. */
  private boolean hasNeverStarted() {
    return history().ended().stream().noneMatch(each -> each.getOutcome() == Outcome.COMPLETED)
        && tasks().allMatch(task -> task.state().isBefore(TaskState.ACCEPTED));
  }

  /** Whether the version has replaced all older tasks, and has shown that it can run. */
  private boolean hasTakenOver() {
    ServiceTasks index = state.tasksOf(service.id());
    if (Volumes.awaitedBy(state, service).isPresent()) {
      return false;
    }
    if (JobRuns.of(service).isPresent() && RestoredJobs.interruptedRun(service).isEmpty()) {
      return true;
    }
    if (service.stable().isPresent() || UpdateRules.hasSlotsToUpdate(state, service)) {
      return false;
    }
    if (service.mode().isJob()) {
      return index.completed()
          >= (service.mode() instanceof ServiceMode.ReplicatedJob job
              ? job.completions()
              : Math.max(1, index.runnable().size()));
    }
    UpdateState update = UpdateRules.state(service);
    if ((update == UpdateState.COMPLETED || update == UpdateState.ROLLBACK_COMPLETED)
        && !UpdateRules.toleratesFailures(service)) {
      return true;
    }
    // An update never ends while a replica fits on no node, although its version may serve for
    // months.
    boolean started =
        update == UpdateState.UNKNOWN
            || (index.running() + index.unscheduled().size() >= index.runnable().size()
                && index.update().nextDeadline(now).equals(Instant.MAX));
    return started
        && (tasks().allMatch(task -> task.desired() == TaskState.REMOVE)
            || tasks().filter(service.template()::isCurrent).anyMatch(this::hasPassedMonitoring));
  }

  private boolean hasPassedMonitoring(Task task) {
    if (task.state() == TaskState.COMPLETE
        && service.template().policy().restart().condition() != RestartPolicy.Condition.ANY) {
      return true;
    }
    Duration ran =
        task.state() == TaskState.RUNNING
            ? Duration.between(task.runningSince(), now)
            : task.attempt().ranFor();
    return task.attempt().hasRun() && ran.compareTo(UpdateRules.policy(service).monitor()) >= 0;
  }

  private Stream<Task> tasks() {
    return state.tasksOf(service.id()).slots().keys().stream()
        .flatMap(slot -> state.tasksIn(service.id(), slot).stream());
  }

  private Optional<ServiceRollout> stored(long id) {
    return history().ended().stream().filter(each -> each.getId() == id).findAny();
  }

  private RolloutHistory history() {
    String id = service.id().value();
    return state
        .table(StoredKinds.ROLLOUTS)
        .find(id)
        .orElseGet(() -> new RolloutHistory(id, Meta.NONE, List.of(), Optional.empty()));
  }

  private static ServiceRollout rollout(long id, Outcome outcome) {
    return ServiceRollout.newBuilder().setId(id).setOutcome(outcome).build();
  }
}
