package dev.swarm.cli.sim;

import dev.swarm.core.control.task.TaskViews;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.CanaryPolicy;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.RemoveTaskRequest;
import docker.swarmkit.v1.UpdateStatus;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that until a promotion each new task has its slot's version and the update stops no old
 * task, that a rollback leaves no canary, and that only a user or the timer promotes.
 */
final class CanaryInvariant implements InvariantChecker.Invariant {
  static final String WRONG_VERSION = "breaks the split between versions";
  static final String OLD_TASK_STOPPED = "is stopped by an update that was not promoted";
  static final String UNASKED_PROMOTION = "is promoted without a request";

  private final Simulation simulation;

  CanaryInvariant(Simulation simulation) {
    this.simulation = simulation;
  }

  static String image(Service service) {
    return service.spec().getTask().getContainer().getImage();
  }

  private static String image(Task task) {
    return task.template().spec().getContainer().getImage();
  }

  /** Returns the image that the replicas must run, without the production code's view of them. */
  private static String stableImage(Service service) {
    return status(service).hasCanary()
        ? service.previous().orElseThrow().getTask().getContainer().getImage()
        : image(service);
  }

  private static UpdateStatus status(Service service) {
    return service.updateStatus().orElse(UpdateStatus.getDefaultInstance());
  }

  private static boolean isCanary(Service service, Task task) {
    return status(service)
        .getCanary()
        .getSlotsList()
        .contains(((Slot.Replica) task.slot()).number());
  }

  @Override
  public void check(Snapshot before, Snapshot after) {
    for (Service was : before.services().values()) {
      if (status(was).hasCanary()) {
        after.services().find(was.id()).ifPresent(is -> check(before, was, after, is));
      }
    }
  }

  private void check(Snapshot before, Service was, Snapshot after, Service is) {
    var stable = was.previous().orElseThrow();
    boolean promoted = !status(is).hasCanary() && is.spec().equals(was.spec());
    if (promoted || !stableImage(is).equals(stableImage(was))) {
      if (!mayPromote(was, is)) {
        simulation.reportViolation(stableImage(is) + " " + UNASKED_PROMOTION);
      }
      return;
    }
    if (!status(is).hasCanary()
        && !(is.spec().getTask().equals(stable.getTask())
            && is.spec().getEndpoint().equals(stable.getEndpoint()))
        && mayPromote(was, is)) {
      return; // another version with the same image
    }
    if (!is.spec().equals(was.spec())
        && (isPromotionDue(before, was, after) || isBeingPromoted(was))) {
      return; // one Raft entry can hold a promotion and the next update
    }
    TaskViews.of(after, is.id())
        .forEach(task -> check(was, is, before.tasks().find(task.id()), task));
  }

  private void check(Service was, Service is, Optional<Task> earlier, Task task) {
    String wanted = isCanary(is, task) ? image(is) : stableImage(is);
    // Tasks of an earlier, unfinished update may remain in the other slots.
    boolean judged = earlier.isEmpty() || isCanary(was, task) || isCanary(is, task);
    if (task.isRunnable() && judged && !image(task).equals(wanted)) {
      simulation.reportViolation(
          "task %s with %s %s".formatted(task.id(), image(task), WRONG_VERSION));
    }
    Cause cause = task.attempt().cause();
    if (!task.isRunnable()
        && !isCanary(was, task)
        && !wasRemovedByClient(task)
        && earlier.filter(Task::isRunnable).isPresent()
        && ConvergenceChecker.hasCurrentSpec(was.stable().orElseThrow(), task)
        && (cause instanceof Cause.SpecChanged || cause instanceof Cause.RolledBack)) {
      simulation.reportViolation("task %s %s".formatted(task.id(), OLD_TASK_STOPPED));
    }
  }

  /** A removal keeps the cause for which the task was created. */
  private boolean wasRemovedByClient(Task task) {
    return simulation
        .history()
        .operations()
        .flatMap(one -> one.messages(RemoveTaskRequest.class))
        .anyMatch(request -> request.getTaskId().equals(task.id().value()));
  }

  private boolean isBeingPromoted(Service service) {
    return simulation
        .commandsSince(simulation.elapsed())
        .anyMatch(one ->
            one.is("swarm service promote", "swarm stack promote")
                && one.concerns(service.name())
                && !one.hasEnded());
  }

  private static boolean isPromotionDue(Snapshot before, Service was, Snapshot after) {
    return !status(was).getPausedOnRequest()
        && CanaryPolicy.of(was.spec())
            .promoteAfter()
            .map(after.at()::minus)
            .filter(since ->
                was.canaries().stream()
                    .allMatch(slot ->
                        before.tasksIn(was.id(), new Slot.Replica(slot)).stream()
                            .anyMatch(task ->
                                task.isRunnable()
                                    && task.attempt().hasRun()
                                    && !task.runningSince().isAfter(since))))
            .isPresent();
  }

  /** An update without canaries and a stack's rollback need no promotion. */
  private boolean mayPromote(Service was, Service is) {
    return Stream.of(was, is)
            .anyMatch(one -> CanaryPolicy.of(one.spec()).promoteAfter().isPresent())
        || is.spec().getAnnotations().getLabelsOrDefault(CanaryPolicy.COUNT_LABEL, "0").equals("0")
        || simulation
            .commandsSince(simulation.elapsed())
            .anyMatch(one ->
                one.concerns(is.name())
                    && (one.is("swarm service promote", "swarm stack promote")
                        || (!is.spec().equals(was.spec())
                            && (one.is("swarm stack rollback")
                                || one.line().has("rollback")
                                || one.line().has("rollback-on-failure")))));
  }
}
