package dev.swarm.cli.e2e.fleet.agents;

import com.google.protobuf.Timestamp;
import dev.swarm.core.Sha256;
import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import docker.swarmkit.v1.AssignmentChange;
import docker.swarmkit.v1.AssignmentsMessage;
import docker.swarmkit.v1.ContainerStatus;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.TaskStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One agent's tasks. Each task passes through the states of a real task towards its desired state,
 * without a container. Confined to the agent's event loop.
 */
final class SimulatedTasks {
  private static final List<TaskState> STARTUP =
      List.of(
          TaskState.ACCEPTED,
          TaskState.PREPARING,
          TaskState.READY,
          TaskState.STARTING,
          TaskState.RUNNING);

  private final EventLoop loop;
  private final FleetCounters counters;
  private final Duration stateDelay;
  private final Duration withdrawalTimeout;
  private final BiConsumer<String, TaskStatus> reporter;
  private final Map<String, Entry> tasks = new HashMap<>();

  private static final class Entry {
    private final String id;
    private final String serviceId;
    private final String revision;
    private final boolean networked;
    private int desired;
    private TaskState state;
    private Instant changedAt = Instant.now();
    private @Nullable Cancellable timer;
    private boolean withdrawn;

    Entry(Task task) {
      id = task.getId();
      serviceId = task.getServiceId();
      revision = String.join(" ", task.getSpec().getContainer().getEnvList()).intern();
      networked = task.getNetworksCount() > 0;
      state = task.getStatus().getState();
    }

    void cancelTimer() {
      if (timer != null) {
        timer.cancel();
        timer = null;
      }
    }

    TaskStatus status() {
      TaskStatus.Builder status =
          TaskStatus.newBuilder()
              .setTimestamp(
                  Timestamp.newBuilder()
                      .setSeconds(changedAt.getEpochSecond())
                      .setNanos(changedAt.getNano()))
              .setState(state)
              .setMessage(state.name().toLowerCase(Locale.ROOT));
      if (state.getNumber() >= TaskState.STARTING_VALUE) {
        status.setContainer(
            ContainerStatus.newBuilder()
                .setContainerId(Sha256.hex(id))
                .setPid(state == TaskState.RUNNING ? 1000 : 0));
      }
      return status.build();
    }
  }

  /**
   * Creates an empty task set.
   *
   * @param stateDelay the time that each state change takes
   * @param withdrawalTimeout how long a running task on a network waits for {@link #withdrawn}
   *     before it stops; zero if tasks do not wait
   * @param reporter receives each new status with the task's ID
   */
  SimulatedTasks(
      EventLoop loop,
      FleetCounters counters,
      Duration stateDelay,
      Duration withdrawalTimeout,
      BiConsumer<String, TaskStatus> reporter) {
    this.loop = loop;
    this.counters = counters;
    this.stateDelay = stateDelay;
    this.withdrawalTimeout = withdrawalTimeout;
    this.reporter = reporter;
  }

  void apply(AssignmentsMessage message) {
    Set<String> unassigned = new HashSet<>();
    if (message.getType() == AssignmentsMessage.Type.COMPLETE) {
      unassigned.addAll(tasks.keySet());
    }
    for (AssignmentChange change : message.getChangesList()) {
      if (!change.getAssignment().hasTask()) {
        continue;
      }
      Task task = change.getAssignment().getTask();
      if (change.getAction() == AssignmentChange.AssignmentAction.REMOVE) {
        unassigned.add(task.getId());
      } else {
        unassigned.remove(task.getId());
        Entry entry = tasks.computeIfAbsent(task.getId(), _ -> new Entry(task));
        entry.desired = Math.max(entry.desired, task.getDesiredStateValue());
        advance(entry);
      }
    }
    unassigned.forEach(this::remove);
  }

  /** Lets a task stop, because no node routes new connections to it. */
  void withdrawn(String taskId) {
    Entry entry = tasks.get(taskId);
    if (entry != null && !entry.withdrawn) {
      entry.withdrawn = true;
      entry.cancelTimer();
      advance(entry);
    }
  }

  /** Lets the service's running tasks fail. */
  void fail(String serviceId) {
    for (Entry entry : tasks.values()) {
      if (entry.serviceId.equals(serviceId) && entry.state == TaskState.RUNNING) {
        entry.cancelTimer();
        enter(entry, TaskState.FAILED);
      }
    }
  }

  /** Reports every task's status again, as an agent does in each new session. */
  void reportAll() {
    tasks.forEach((id, entry) -> reporter.accept(id, entry.status()));
  }

  private void remove(String taskId) {
    Entry entry = tasks.remove(taskId);
    if (entry != null) {
      entry.cancelTimer();
      if (entry.state == TaskState.RUNNING) {
        counters.taskStopped(entry.revision);
      }
    }
  }

  private void advance(Entry entry) {
    TaskState next = nextState(entry);
    if (next == null || entry.timer != null) {
      return;
    }
    boolean awaitsWithdrawal =
        entry.state == TaskState.RUNNING
            && entry.networked
            && !entry.withdrawn
            && withdrawalTimeout.isPositive();
    if (awaitsWithdrawal) {
      entry.timer = loop.schedule(withdrawalTimeout, () -> withdrawn(entry.id));
    } else if (stateDelay.isZero()) {
      enter(entry, next);
    } else {
      entry.timer = loop.schedule(stateDelay, () -> enter(entry, next));
    }
  }

  private static @Nullable TaskState nextState(Entry entry) {
    int current = entry.state.getNumber();
    if (current > TaskState.RUNNING_VALUE) {
      return null;
    }
    if (entry.desired >= TaskState.SHUTDOWN_VALUE) {
      return TaskState.SHUTDOWN;
    }
    for (TaskState state : STARTUP) {
      if (state.getNumber() > current && state.getNumber() <= entry.desired) {
        return state;
      }
    }
    return null;
  }

  private void enter(Entry entry, TaskState state) {
    if (state == TaskState.RUNNING) {
      counters.taskStarted(entry.revision);
    } else if (entry.state == TaskState.RUNNING) {
      counters.taskStopped(entry.revision);
    }
    entry.timer = null;
    entry.state = state;
    entry.changedAt = Instant.now();
    reporter.accept(entry.id, entry.status());
    advance(entry);
  }
}
