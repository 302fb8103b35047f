package dev.swarm.core.control.task;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.data.csi.TaskVolumes;
import dev.swarm.core.data.volume.DataWaits;
import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.data.volume.PathHomes;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.WireMarker;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.store.EngineOutage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoppingTasks;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Looks up tasks, builds their names, and converts them to API messages that explain why a task
 * waits or stopped.
 */
public final class TaskViews {
  private TaskViews() {}

  public static Stream<Task> of(Snapshot snapshot, ServiceId service) {
    return snapshot.tasksOf(service).slots().stream()
        .flatMap(slot -> slot.tasks().stream())
        .flatMap(id -> snapshot.tasks().find(id).stream());
  }

  /**
   * Converts a task to its API message. If the task has no error, the error field explains why it
   * waits (for a Down node, a previous task or a restart delay), or that its node went down or was
   * removed.
   */
  static docker.swarmkit.v1.Task wire(
      Task task, Snapshot snapshot, Function<Network, docker.swarmkit.v1.Network> networks) {
    String reason = reason(task, snapshot);
    docker.swarmkit.v1.Task.Builder wire =
        ToWire.taskBuilder(task, snapshot.networks()::find, networks)
            .setReason(reason)
            .addAllVolumes(TaskVolumes.shown(snapshot, task));
    if (task.status().err().isEmpty()) {
      Optional<String> wait = nodeWait(task, snapshot).or(() -> failedStop(task, snapshot));
      if (wait.isPresent()) {
        wire.getStatusBuilder().setErr(wait.get());
      } else if (task.isHeld() && task.attempt().restart()) {
        wire.getStatusBuilder().setErr(nextTry(task));
      } else if (!task.isRunnable() && task.attempt().cause().isTrouble()) {
        wire.getStatusBuilder().setErr(reason);
      }
    }
    return wire.build();
  }

  private static String reason(Task task, Snapshot snapshot) {
    Cause cause = task.attempt().cause();
    String words = cause.words(snapshot::nodeName);
    boolean ofPredecessor =
        task.isRunnable() && cause != Cause.Plain.NONE && cause != Cause.Plain.ASKED_FOR;
    String reason = ofPredecessor ? "replaces a task: " + words : words;
    if (task.isRunnable()
        && snapshot
            .services()
            .find(task.serviceId())
            .filter(service -> service.isCanary(task.slot()))
            .isPresent()) {
      return WireMarker.CANARY.text() + (ofPredecessor ? "; " + reason : "");
    }
    NodeId left = task.attempt().volumeLeftOn();
    return left.isNone()
        ? reason
        : reason
            + "; "
            + Storage.describeLocal(task.template().spec())
            + WireMarker.VOLUME_LEFT_BEHIND.text()
            + "on node "
            + snapshot.nodeName(left);
  }

  /** Explains why a task whose node or engine is down has not been replaced. */
  private static Optional<String> nodeWait(Task task, Snapshot snapshot) {
    Node node = snapshot.nodes().get(task.node());
    if (task.isRunnable() && EngineOutage.hides(node, task)) {
      return Optional.of(TaskPhrase.AWAITS_ENGINE.text(snapshot.nodeName(task.node())));
    }
    if (node == null || !node.isDown() || !task.isRunnable() || !task.occupiesNode()) {
      return Optional.empty();
    }
    Service service = snapshot.services().get(task.serviceId());
    if (service == null) {
      return Optional.empty();
    }
    String waiting = TaskPhrase.AWAITS_NODE.text(node.name());
    Instant until = VolumeRule.delay(snapshot, service, task).endsAt(node.status().since());
    boolean hasPath = new HostPathRule(snapshot, service).limits().home().isPresent();
    boolean releasable =
        hasPath ? PathHomes.appliesTo(snapshot, service) : until.equals(Instant.MAX);
    if (releasable && !service.mode().isGlobal() && snapshot.has(ClusterFeature.DATA_SAFETY)) {
      return Optional.of(
          waiting
              + ": bring the node back, or "
              + DataWaits.release(snapshot, service, task, node));
    }
    if (service.mode().isGlobal() || !until.isAfter(snapshot.at()) || hasPath) {
      return Optional.of(waiting);
    }
    return Optional.of(
        until.equals(Instant.MAX)
            ? waiting + " (--reschedule-after never)"
            : waiting + " (not rescheduled before " + time(until, snapshot.at()) + ")");
  }

  /**
   * Returns an error message if the task cannot start because its predecessor has failed to stop.
   */
  private static Optional<String> failedStop(Task task, Snapshot snapshot) {
    if (!task.isHeld()) {
      return Optional.empty();
    }
    Optional<Task> unreachable = DataWaits.unreachableWriter(snapshot, task, snapshot.at());
    if (unreachable.isPresent()) {
      return unreachable.map(old -> DataWaits.forEarlierWriter(snapshot, old));
    }
    return StoppingTasks.on(snapshot, task, task.node())
        .filter(previous -> previous.state().isTerminal())
        .map(previous -> StoppingTasks.explain(snapshot, previous));
  }

  private static String time(Instant due, Instant from) {
    boolean soon = due.isBefore(from.plus(Duration.ofHours(12)));
    return DateTimeFormatter.ofPattern(
            soon ? "HH:mm:ss 'UTC'" : "yyyy-MM-dd HH:mm 'UTC'", Locale.ROOT)
        .format(due.plusMillis(999).atOffset(ZoneOffset.UTC));
  }

  /**
   * Returns a "next try at" message for a task that waits for its restart. The time precedes the
   * failure count, because clients show only 30 characters.
   */
  private static String nextTry(Task task) {
    String when = time(RestartDelay.dueAt(task), task.meta().createdAt());
    int failures = task.attempt().failures();
    return TaskPhrase.NEXT_TRY.text(when)
        + (failures > 1 ? ", " + TaskPhrase.CONSECUTIVE_FAILURES.text(failures) : "");
  }

  /** Returns the task's name in logs, filters and containers: {@code web.1.<id>}. */
  static String name(Task task) {
    String slotOrNode =
        switch (task.slot()) {
          case Slot.Replica replica -> Integer.toString(replica.number());
          case Slot.OnNode onNode -> onNode.node().value();
        };
    return task.template().service().getName() + "." + slotOrNode + "." + task.id();
  }
}
