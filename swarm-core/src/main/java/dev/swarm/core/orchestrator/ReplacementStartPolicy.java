package dev.swarm.core.orchestrator;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.spec.OnDisconnect;
import dev.swarm.core.spec.RescheduleDelay;
import dev.swarm.core.spec.StopGrace;
import dev.swarm.core.spec.Storage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoppingTasks;
import dev.swarm.core.volume.VolumeRule;
import java.time.Instant;
import java.util.Optional;

/** Decides whether, and how long, a replacement task must wait for its predecessors to stop. */
final class ReplacementStartPolicy {
  private ReplacementStartPolicy() {}

  /**
   * Whether an earlier task of this replica, on any node, is still stopping and must end before a
   * new task starts.
   */
  static boolean isPending(Snapshot snapshot, ServiceId service, Slot slot) {
    return snapshot.tasksIn(service, slot).stream()
        .anyMatch(task -> !task.isRunnable() && mustStopFirst(snapshot, task));
  }

  /**
   * Whether {@code old} must stop before its replacement starts: its service allows at most one
   * running copy ({@code --on-disconnect}), or it writes persistent storage on a node that is not
   * Down.
   */
  static boolean mustStopFirst(Snapshot snapshot, Task old) {
    if (!old.occupiesNode()) {
      return false;
    }
    return OnDisconnect.of(old.template().service()).isPresent()
        || (Storage.of(old.template().spec()) != Storage.NONE
            && snapshot.nodes().find(old.node()).filter(node -> !node.isDown()).isPresent());
  }

  /**
   * Returns when the replacement task {@code held} may start, given its restart backoff and the
   * tasks that it replaces; {@link Instant#MAX} if it must wait until one of those is reported
   * stopped.
   */
  static Instant startAt(Snapshot snapshot, Service service, Task held) {
    Instant startAt = RestartDelay.dueAt(held);
    for (Task stopping : StoppingTasks.before(snapshot, held)) {
      Instant free =
          snapshot
              .nodes()
              .find(stopping.node())
              .map(node -> freeAt(snapshot, service, stopping, node, held))
              .orElse(Instant.MIN);
      startAt = later(startAt, free);
    }
    return startAt;
  }

  private static Instant freeAt(
      Snapshot snapshot, Service service, Task stopping, Node node, Task held) {
    if (node.id().equals(held.node())) {
      return Instant.MAX; // two tasks of one slot never overlap on one node
    }
    if (!stopping.occupiesNode()) {
      return Instant.MIN;
    }
    Optional<OnDisconnect> fence = OnDisconnect.of(stopping.template().service());
    if (fence.isPresent()) {
      return node.isDown()
          ? fence.get().endedBy(node.status().since(), stopping.template().spec())
          : Instant.MAX;
    }
    if (node.isDown()) {
      return afterNodeLoss(snapshot, service, stopping, node.status().since());
    }
    Instant asked = stopping.meta().updatedAt();
    return later(
        asked.plus(SlotReconciler.OLD_TASK_TIMEOUT),
        asked.plus(StopGrace.of(stopping.template().spec())).plus(StoppingTasks.KILL_MARGIN));
  }

  /**
   * Returns when a replacement may start if its predecessor's node failed during the shutdown. The
   * predecessor may still write to shared storage, or do work that must not be done twice.
   */
  private static Instant afterNodeLoss(
      Snapshot snapshot, Service service, Task stopping, Instant downSince) {
    boolean exclusive =
        VolumeRule.storage(snapshot, stopping) == Storage.SHARED
            || RescheduleDelay.runsOnce(service.mode(), stopping.template().policy());
    if (!exclusive || !stopping.meta().updatedAt().isBefore(downSince)) {
      return Instant.MIN;
    }
    Instant limit = downSince.plus(RescheduleDelay.SHARED_STORAGE);
    Instant configured = VolumeRule.delay(snapshot, service, stopping).endsAt(downSince);
    return configured.isBefore(limit) ? configured : limit;
  }

  private static Instant later(Instant a, Instant b) {
    return a.isAfter(b) ? a : b;
  }
}
