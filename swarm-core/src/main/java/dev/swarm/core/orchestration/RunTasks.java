package dev.swarm.core.orchestration;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.placement.job.RunEditor;
import dev.swarm.core.store.ReplacementPolicy;
import dev.swarm.core.store.ServiceTasks;
import dev.swarm.core.store.SlotAttempts;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoppingTasks;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.v1.JobRun.State;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The tasks of a scheduled job, from which the result of its run follows. */
record RunTasks(Snapshot snapshot, Service job) {
  private static final int ERROR_LENGTH_MAX = 200;
  private static final Duration STUCK_CHECK_INTERVAL = Duration.ofSeconds(5);

  /** Ends the running run if no task is unfinished, and none would be created. */
  void endIfFinished(RunEditor runs, Instant now) {
    ServiceTasks index = snapshot.tasksOf(job.id());
    if (hasUnfinished()
        || !index.outdated().isEmpty()
        || ServiceReconciler.reconcile(snapshot, job.id(), now).commands().stream()
            .anyMatch(Command.Create.class::isInstance)) {
      return;
    }
    Optional<Task> failed =
        slots()
            .map(tasks -> SlotAttempts.withoutAbandoned(tasks).getLast())
            .filter(task -> job.template().isCurrent(task) && task.state() != TaskState.COMPLETE)
            .findFirst();
    boolean succeeded =
        job.mode() instanceof ServiceMode.ReplicatedJob replicated
            ? index.completed() >= replicated.completions()
            : index.completed() > 0 && failed.isEmpty();
    if (succeeded) {
      runs.end(State.SUCCEEDED, "");
    } else if (JobRuns.isIdle(snapshot, job)) {
      runs.end(State.FAILED, "the swarm was restored from a backup made during the run");
    } else {
      runs.end(State.FAILED, failed.map(RunTasks::describe).orElse("no node is eligible"));
    }
  }

  private static String describe(Task task) {
    String error = task.maskedError();
    return error.isEmpty()
        ? "task %s did not complete".formatted(task.id())
        : "task %s: %s"
            .formatted(
                task.id(),
                error
                    .codePoints()
                    .limit(ERROR_LENGTH_MAX)
                    .collect(
                        StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append));
  }

  private boolean hasUnfinished() {
    ServiceTasks index = snapshot.tasksOf(job.id());
    return index.runnable().size() > index.completed();
  }

  /** Shuts down the unfinished tasks. They stay in the history, with their logs. */
  void stop(Plan.Builder plan) {
    if (hasUnfinished()) {
      slots()
          .flatMap(List::stream)
          .filter(task -> task.isRunnable() && task.state() != TaskState.COMPLETE)
          .limit(Plan.COMMANDS_MAX)
          .map(task -> Command.callOff(task.id(), TaskState.SHUTDOWN, Cause.Plain.RUN_ENDED))
          .forEach(plan::add);
    }
  }

  /**
   * Lets a global job's run end without the tasks on Down nodes, once their reschedule delay has
   * passed and all other tasks have finished. Until then, a late result counts.
   */
  void abandonDownNodes(Instant now, Plan.Builder plan) {
    List<Command> shutdowns = new ArrayList<>();
    for (NodeId node : snapshot.down().keys().stream().sorted().toList()) {
      for (Task task : snapshot.tasksIn(job.id(), new Slot.OnNode(node))) {
        if (!task.isRunnable()) {
          continue;
        }
        TaskReplacementVerdict verdict = TaskReplacementVerdict.of(snapshot, task, job, now);
        if (verdict instanceof TaskReplacementVerdict.Held(Instant until)) {
          plan.wakeAt(until);
        } else if (verdict instanceof TaskReplacementVerdict.StrandedOnDownNode(Cause why)) {
          shutdowns.add(Command.callOff(task.id(), TaskState.SHUTDOWN, why));
        }
      }
    }
    ServiceTasks index = snapshot.tasksOf(job.id());
    if (shutdowns.size() == index.runnable().size() - index.completed()) {
      shutdowns.forEach(plan::add);
    }
  }

  /**
   * Removes the embedded tasks that have long outlived their stop. A thread cannot be killed, so
   * one that ignores its interrupt would hold up all later runs.
   */
  void abandonStuckThreads(Instant now, Plan.Builder plan) {
    if (!EmbeddedService.isEmbedded(job.spec())) {
      return;
    }
    for (Task task : slots().flatMap(List::stream).filter(StoppingTasks::isStopping).toList()) {
      Node node = snapshot.nodes().get(task.node());
      if (node != null && StoppingTasks.isStuck(task, node, now) && !plan.isFull()) {
        plan.add(Command.remove(task.id(), Cause.Plain.RUN_ENDED));
      } else {
        plan.wakeAt(now.plus(STUCK_CHECK_INTERVAL));
      }
    }
  }

  /**
   * Returns from when a new run would overlap no task, except on nodes that stay Down. An
   * at-most-one task has no such exception.
   */
  Instant stoppedAt() {
    return slots()
        .flatMap(List::stream)
        .filter(Task::occupiesNode)
        .flatMap(
            task -> snapshot.nodes().find(task.node()).map(node -> givenUpAt(task, node)).stream())
        .max(Instant::compareTo)
        .orElse(Instant.MIN);
  }

  private Instant givenUpAt(Task task, Node node) {
    if (!node.isDown()) {
      return Instant.MAX;
    }
    Instant down = node.status().since();
    Optional<Instant> fenced = ReplacementPolicy.fencedUntil(task, node);
    if (fenced.isPresent()) {
      return fenced.get();
    }
    Instant configured = RescheduleDelay.ofSingleRun(job.spec().getAnnotations()).endsAt(down);
    return Collections.min(List.of(configured, down.plus(RescheduleDelay.BRIEF_OUTAGE)));
  }

  private Stream<List<Task>> slots() {
    return snapshot.tasksOf(job.id()).slots().keys().stream()
        .sorted()
        .map(slot -> snapshot.tasksIn(job.id(), slot));
  }
}
