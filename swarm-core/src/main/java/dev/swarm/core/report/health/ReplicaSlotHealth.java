package dev.swarm.core.report.health;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.EngineOutage;
import dev.swarm.core.store.SlotAttempts;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoppingTasks;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Determines from its task history whether one replica of a service, such as {@code web.2}, is
 * running, missing or crash-looping.
 */
final class ReplicaSlotHealth {
  /** How long a slot may lack a running task: enough for a pull and a first health check. */
  private static final Duration START_GRACE = Duration.ofMinutes(1);

  private static final int CRASH_LOOP_FAILURES = 3;
  private static final Duration CRASH_LOOP_WINDOW = Duration.ofMinutes(10);

  private final Snapshot state;
  private final Service service;
  private final Slot slot;
  private final Instant now;

  /** The slot's tasks, oldest first. */
  private final List<Task> tasks;

  /** The newest task that should run, now or after a delay. */
  private final Optional<Task> current;

  ReplicaSlotHealth(Snapshot state, Service service, Slot slot, Instant now) {
    this.state = state;
    this.service = service;
    this.slot = slot;
    this.now = now;
    tasks = state.tasksIn(service.id(), slot);
    current = newestRunnable(tasks);
  }

  private static Optional<Task> newestRunnable(List<Task> tasks) {
    for (int i = tasks.size() - 1; i >= 0; i--) {
      if (tasks.get(i).isRunnable()) {
        return Optional.of(tasks.get(i));
      }
    }
    return Optional.empty();
  }

  Slot slot() {
    return slot;
  }

  /**
   * Whether this replica should have a running task. False if its task completed and needs no
   * restart, or if the service is global and the node is removed, Down or drained.
   */
  boolean isDesired() {
    if (slot instanceof Slot.OnNode onNode) {
      // A global service is not short of replicas because a node is unavailable.
      Node node = state.nodes().get(onNode.node());
      if (node == null || node.isDown() || (node.isDrained() && !service.isSystem())) {
        return false;
      }
    }
    return current.isPresent() || hasGivenUp();
  }

  boolean isRunning() {
    for (Task task : tasks) {
      if (task.isRunnable()
          && task.state() == TaskState.RUNNING
          && !EngineOutage.isDownOrHidden(state, task)) {
        return true;
      }
    }
    return false;
  }

  /** Whether the replica should have a running task now, but has none. */
  boolean isMissing() {
    return isDesired() && !isRunning() && !isBetweenRuns();
  }

  /** Whether the slot holds a periodic task that succeeded and waits for its next run. */
  private boolean isBetweenRuns() {
    Task newest = tasks.getLast();
    return newest.isHeld() && newest.attempt().restart() && newest.attempt().failures() == 0;
  }

  /** Whether the replica is new, and its task is starting without trouble. */
  boolean isFirstStart() {
    return isStarting()
        && tasks.size() == 1
        && (tasks.getFirst().attempt().cause() == Cause.Plain.NONE
            || tasks.getFirst().attempt().cause() == Cause.Plain.ASKED_FOR);
  }

  /** Whether the replica's task is starting without trouble, in place of one that had none. */
  boolean isReplacedGracefully() {
    return isStarting() && !current.orElseThrow().attempt().cause().isTrouble();
  }

  private boolean isStarting() {
    return current
            .filter(task -> !task.attempt().hasRun() && !task.attempt().restart())
            .filter(task -> !hasFailed(task) && downSince(task).isEmpty())
            .isPresent()
        && !isOverdue();
  }

  boolean isOverdue() {
    if (isRunning()) {
      return false;
    }
    // A clock that was set back cannot measure the grace period, and would hide the replica.
    Instant limit = state.at().isAfter(now.plus(START_GRACE)) ? state.at() : now.minus(START_GRACE);
    return current.isPresent() ? !vacantSince(current.get()).isAfter(limit) : hasGivenUp();
  }

  /** Names this replica's tasks that should have stopped long ago, each with its node. */
  Stream<String> stuckTasks() {
    return tasks.stream()
        .filter(StoppingTasks::isStopping)
        .filter(task ->
            state
                .nodes()
                .find(task.node())
                .filter(node -> StoppingTasks.isStuck(task, node, now))
                .isPresent())
        .map(task -> "task " + task.id() + " on node " + state.nodeName(task.node()));
  }

  private boolean hasGivenUp() {
    if (current.isPresent() || tasks.isEmpty()) {
      return false;
    }
    Task last = SlotAttempts.withoutAbandoned(tasks).getLast();
    return hasFailed(last) && last.desired() != TaskState.REMOVE;
  }

  /** Returns since when a desired replica has had no running task. */
  Instant missingSince() {
    return current.map(this::vacantSince).orElseGet(() -> tasks.getLast().endedAt());
  }

  /** Returns the node of the newest task that has one. */
  NodeId lastNode() {
    return tasks.reversed().stream()
        .map(Task::node)
        .filter(node -> !node.equals(NodeId.NONE))
        .findFirst()
        .orElse(NodeId.NONE);
  }

  private Instant vacantSince(Task wanted) {
    if (wanted.state() == TaskState.RUNNING) {
      return downSince(wanted).orElse(now);
    }
    if (wanted.attempt().hasRun()) {
      return wanted.endedAt();
    }
    if (wanted.attempt().restart() && wanted.attempt().failures() == 0) {
      // The pause after a successful run is intended, however long it is.
      return RestartDelay.dueAt(wanted);
    }
    Instant since = wanted.meta().createdAt();
    for (Task earlier : tasks.subList(0, tasks.indexOf(wanted)).reversed()) {
      if (earlier.attempt().hasRun()) {
        // The history may have lost the first replacement of a task that is still stopping.
        Instant asked = earlier.meta().updatedAt();
        return StoppingTasks.isStopping(earlier) && asked.isBefore(since) ? asked : since;
      }
      since = earlier.meta().createdAt();
    }
    return since;
  }

  private Optional<Instant> downSince(Task task) {
    return state
        .nodes()
        .find(task.node())
        .filter(node -> node.isDown() || EngineOutage.hides(node, task))
        .map(node -> node.status().since());
  }

  boolean isCrashLooping() {
    if (current.isEmpty() || current.get().state() == TaskState.COMPLETE) {
      return false;
    }
    // The failure count works with any task history limit. The history also shows tasks that
    // crash only after minutes, or exit with status 0 immediately.
    return RestartDelay.failuresAfter(current.get(), now) >= CRASH_LOOP_FAILURES
        || historyShowsCrashLoop(current.get());
  }

  Stream<Task> recentCrashes() {
    return tasks.stream()
        .filter(this::hasCrashed)
        .filter(task -> task.endedAt().isAfter(now.minus(CRASH_LOOP_WINDOW)));
  }

  private boolean historyShowsCrashLoop(Task wanted) {
    if (tasks.size() < CRASH_LOOP_FAILURES) {
      return false;
    }
    List<Task> crashes =
        recentCrashes().filter(task -> task.template().runsLike(wanted.template())).toList();
    if (crashes.size() < CRASH_LOOP_FAILURES) {
      return false;
    }
    if (wanted.state() != TaskState.RUNNING) {
      return true;
    }
    // The loop has ended when a task outlives its predecessors by a clear margin.
    Duration longestRun =
        crashes.stream()
            .map(task -> task.attempt().ranFor())
            .max(Comparator.naturalOrder())
            .orElseThrow();
    Duration uptime = Duration.between(wanted.runningSince(), now);
    return uptime.compareTo(RestartDelay.HEALTHY.plus(longestRun.multipliedBy(2))) < 0;
  }

  /**
   * Whether the task failed or, outside a job, exited with status 0 soon after it started. Such an
   * exit is not a crash if the restart delay is long, as for a periodic task.
   */
  private boolean hasCrashed(Task task) {
    return hasFailed(task)
        || (task.state() == TaskState.COMPLETE
            && !service.mode().isJob()
            && task.attempt().ranFor().compareTo(RestartDelay.HEALTHY) < 0
            && task.template().policy().restart().delay().compareTo(RestartDelay.HEALTHY) < 0);
  }

  static boolean hasFailed(Task task) {
    return task.state() == TaskState.FAILED || task.state() == TaskState.REJECTED;
  }

  /**
   * Explains why this replica has no stable running task: a Down node, the latest error or exit
   * status, or else the task's state.
   */
  String reason() {
    if (current.flatMap(this::downSince).isPresent()) {
      NodeId node = current.orElseThrow().node();
      return state.down().contains(node)
          ? TaskPhrase.NODE_DOWN.text()
          : TaskPhrase.AWAITS_ENGINE.text(state.nodeName(node));
    }
    for (Task task : tasks.reversed()) {
      if (!task.status().err().isEmpty()) {
        return task.maskedError();
      }
      if (hasCrashed(task)) {
        return TaskPhrase.TASK_EXITED.text(task.status().run().exitCode());
      }
      if (task.attempt().hasRun() && !task.isRunnable()) {
        break; // Older errors were followed by a successful start.
      }
    }
    Optional<Task> previous = current.flatMap(task -> StoppingTasks.on(state, task, task.node()));
    if (previous.isPresent()) {
      return StoppingTasks.explain(state, previous.get());
    }
    return current
        .map(task -> "the task is " + task.state().name().toLowerCase(Locale.ROOT))
        .orElse("");
  }
}
