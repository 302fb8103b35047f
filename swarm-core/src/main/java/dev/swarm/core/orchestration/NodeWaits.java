package dev.swarm.core.orchestration;

import dev.swarm.core.control.node.LeaseExpiry;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.SoleWriters;
import dev.swarm.core.store.StoppingTasks;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Lists the replicas on Down nodes that are not yet rescheduled, with the reason and deadline. */
public final class NodeWaits {
  private static final Comparator<Wait> ORDER =
      Comparator.comparing(Wait::serviceName)
          .thenComparing(Wait::nodeName)
          .thenComparing(Wait::node)
          .thenComparing(Wait::kind);

  private NodeWaits() {}

  /** Why a task on a Down node has not been replaced yet. */
  public enum Kind {
    /** The reschedule delay or the hold after a mass failure has not ended. */
    DELAY,
    /** The task waits until the node returns, or the operator releases it. */
    NEVER,
    /** The delay has ended, but a replacement fits on no other node, or has failed there. */
    NO_OTHER_NODE
  }

  /**
   * The number of a service's tasks on one Down node that have not been replaced, all for the same
   * reason.
   *
   * @param until when the last of them may be replaced; {@link Instant#MAX} unless the kind is
   *     {@link Kind#DELAY}
   */
  public record Wait(
      ServiceId service,
      String serviceName,
      NodeId node,
      String nodeName,
      int tasks,
      Kind kind,
      Instant until) {
    private Wait plus(Wait other) {
      Instant last = until.isAfter(other.until) ? until : other.until;
      return new Wait(service, serviceName, node, nodeName, tasks + other.tasks, kind, last);
    }
  }

  /**
   * Returns the unreplaced tasks on Down nodes, grouped and sorted by service, node and reason. The
   * cost is proportional to the number of such tasks.
   */
  public static List<Wait> of(Snapshot snapshot, Instant now) {
    Map<Wait, Wait> waits = new TreeMap<>(ORDER);
    snapshot.onDownNodes().stream()
        .flatMap(tasks -> tasks.stream())
        .flatMap(id -> snapshot.tasks().find(id).stream())
        .filter(task -> snapshot.down().contains(task.node()))
        .flatMap(task -> of(snapshot, task, now).stream())
        .forEach(wait -> waits.merge(wait, wait, Wait::plus));
    snapshot.down().keys().stream()
        .flatMap(snapshot::tasksOnInOrder)
        .filter(StoppingTasks::isStopping)
        .flatMap(old -> ofStopping(snapshot, old, now).stream())
        .forEach(wait -> waits.merge(wait, wait, Wait::plus));
    return List.copyOf(waits.values());
  }

  /** The node of a sole writer may fail after the replacement has been assigned. */
  private static Optional<Wait> ofStopping(Snapshot snapshot, Task old, Instant now) {
    Service service = snapshot.services().get(old.serviceId());
    if (service == null || !snapshot.tasksIn(service.id(), old.slot()).getLast().isHeld()) {
      return Optional.empty();
    }
    Instant until = SoleWriters.freeAt(snapshot, service, old);
    Kind kind = until.equals(Instant.MAX) ? Kind.NEVER : Kind.DELAY;
    return until.isAfter(now)
        ? Optional.of(one(snapshot, service, old, kind, until))
        : Optional.empty();
  }

  private static Optional<Wait> of(Snapshot snapshot, Task task, Instant now) {
    Service service = snapshot.services().get(task.serviceId());
    if (service == null || hasStandIn(snapshot, service, task)) {
      return Optional.empty();
    }
    return switch (TaskReplacementVerdict.of(snapshot, task, service, now)) {
      case TaskReplacementVerdict.Held(Instant held) -> {
        Instant until = LeaseExpiry.latestEnd(snapshot, task).filter(held::isAfter).orElse(held);
        Kind kind = until.equals(Instant.MAX) ? Kind.NEVER : Kind.DELAY;
        yield Optional.of(one(snapshot, service, task, kind, until));
      }
      case TaskReplacementVerdict.StrandedOnDownNode node ->
          Optional.of(one(snapshot, service, task, Kind.NO_OTHER_NODE, Instant.MAX));
      case TaskReplacementVerdict.Stays stays -> Optional.empty();
      case TaskReplacementVerdict.Draining draining -> Optional.empty();
      case TaskReplacementVerdict.Ended ended -> Optional.empty();
      case TaskReplacementVerdict.Evicted evicted -> Optional.empty();
    };
  }

  private static boolean hasStandIn(Snapshot snapshot, Service service, Task task) {
    Task newest = snapshot.tasksIn(service.id(), task.slot()).getLast();
    return !newest.id().equals(task.id()) && newest.isRunnable() && newest.occupiesNode();
  }

  private static Wait one(Snapshot snapshot, Service service, Task task, Kind kind, Instant until) {
    String nodeName = snapshot.nodeName(task.node());
    return new Wait(service.id(), service.name(), task.node(), nodeName, 1, kind, until);
  }
}
