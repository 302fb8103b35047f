package dev.swarm.core.store;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Decides how an owner's new task takes over, because its sidecars may serve its ports. */
public final class SidecarHandovers {
  /** The longest wait for the sidecars of a new task that runs. */
  static final Duration WAIT_MAX = Duration.ofMinutes(5);

  private SidecarHandovers() {}

  /**
   * Whether the sidecars make a start-first service stop first: one of them cannot run twice, or
   * the order is only a project's default.
   */
  public static boolean requireStopFirst(Snapshot snapshot, Service owner) {
    List<Service> sidecars = Sidecars.allOf(snapshot, owner);
    return !sidecars.isEmpty()
        && (Handovers.mayStopFirst(snapshot, owner)
            || !sidecars.stream().allMatch(Sidecars::mayOverlap));
  }

  /** Whether a running task with sidecars has yet to take over from a task that serves. */
  static boolean isWaiting(Snapshot snapshot, Task next) {
    return next.isRunnable()
        && !Sidecars.of(snapshot, next.template().service()).isEmpty()
        && snapshot.tasksIn(next.serviceId(), next.slot()).stream()
            .takeWhile(task -> !task.id().equals(next.id()))
            .anyMatch(task -> Handovers.serves(snapshot, task));
  }

  /** Returns when the sidecars let {@code old} stop: once those of its replacement run. */
  static Instant dueAt(Snapshot snapshot, Task old) {
    Task next = snapshot.tasksIn(old.serviceId(), old.slot()).getLast();
    boolean waits =
        !next.id().equals(old.id())
            && next.isRunnable()
            && next.state() == TaskState.RUNNING
            && Sidecars.boundTo(snapshot, old).stream()
                .anyMatch(sidecar -> awaitsSecondTask(snapshot, sidecar));
    return waits ? next.runningSince().plus(WAIT_MAX) : Instant.MIN;
  }

  /** A second task that has failed or fits nowhere gets its next chance after the handover. */
  private static boolean awaitsSecondTask(Snapshot snapshot, Task sidecar) {
    if (!Handovers.serves(snapshot, sidecar)
        || snapshot.services().find(sidecar.serviceId()).filter(Sidecars::mayOverlap).isEmpty()) {
      return false;
    }
    Task second = snapshot.tasksIn(sidecar.serviceId(), sidecar.slot()).getLast();
    return second.id().equals(sidecar.id())
        || (second.state().isBefore(TaskState.RUNNING)
            && (second.occupiesNode() || second.status().err().isEmpty()));
  }
}
