package dev.swarm.core.control.node;

import dev.swarm.core.base.constraint.Constraint;
import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Attempt;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.store.Addresses;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A node that reconnected after a restore from backup, with the tasks that it reports. The backup
 * may list tasks that are gone, and lacks those created later.
 */
public record Returned(NodeId node, List<Told> tasks) {
  private static final String GONE = "no longer on its node when the swarm was restored";

  public Returned {
    tasks = List.copyOf(tasks);
  }

  /**
   * A task that a node reports having when it reconnects after a restore from backup.
   *
   * @param slot the replica number; 0 for the task of a global service
   * @param runs whether the task is running or starting, and is not marked for shutdown
   */
  public record Told(
      TaskId id,
      ServiceId service,
      String serviceName,
      long specVersion,
      int slot,
      boolean runs,
      List<Attachment> networks) {
    public Told {
      networks = List.copyOf(networks);
    }
  }

  /**
   * Returns changes that mark as ORPHANED the assigned tasks that the node no longer has, so that
   * those tasks are replaced immediately.
   */
  List<Change> gone(Snapshot snapshot, Instant now) {
    Set<TaskId> there = new HashSet<>();
    tasks.forEach(task -> there.add(task.id()));
    return snapshot
        .tasksOnInOrder(node)
        .filter(task -> !task.serviceId().isNone() && task.occupiesNode())
        .filter(task -> !there.contains(task.id()))
        .<Change>map(task ->
            Change.AdvanceTask.report(task.id(), TaskStatus.of(TaskState.ORPHANED, now, GONE)))
        .toList();
  }

  /** Returns the node's running tasks that the restored state lacks, or has yet to assign. */
  List<Told> unknown(Snapshot snapshot) {
    return tasks.stream()
        .filter(Told::runs)
        .filter(task ->
            snapshot.tasks().get(task.id()) == null || unassigned(snapshot, task).isPresent())
        .toList();
  }

  /** Returns the backup's record of a task that was assigned to this node only after the backup. */
  private Optional<Task> unassigned(Snapshot snapshot, Told task) {
    return snapshot
        .tasks()
        .find(task.id())
        .filter(kept -> kept.isRunnable() && kept.state().isBefore(TaskState.ASSIGNED))
        .filter(kept -> kept.serviceId().equals(task.service()) && kept.slot().equals(slot(task)))
        .filter(kept -> kept.node().isNone() || kept.node().equals(node));
  }

  private Slot slot(Told task) {
    return task.slot() == 0 ? new Slot.OnNode(node) : new Slot.Replica(task.slot());
  }

  /**
   * Returns why a running task that the backup lacks cannot be added to the restored state; empty
   * if it can. Nodes are untrusted, so the task must match a service version in the backup.
   */
  Optional<String> rejectionReason(Snapshot snapshot, Told task) {
    Service service =
        snapshot
            .services()
            .find(task.service())
            .map(found -> found.at(new Slot.Replica(task.slot())))
            .orElse(null);
    Node self = snapshot.nodes().get(node);
    if (service == null || self == null) {
      return Optional.of("the task's service is not in the backup");
    }
    if (service.template().specVersion() != task.specVersion()) {
      return Optional.of("the backup has a different version of the task's service");
    }
    if (service.template().jobIteration().isPresent() && unassigned(snapshot, task).isEmpty()) {
      return Optional.of(
          "the task belongs to a job, and job tasks that are not in the backup cannot be kept");
    }
    if (!service.template().policy().generic().isEmpty()) {
      return Optional.of("the task holds generic resources that the backup does not record");
    }
    if (Sidecars.isSidecar(service)) {
      return Optional.of("the backup does not record which task the sidecar has joined");
    }
    if (ClusterVolume.isMountedBy(service.template().spec())) {
      return Optional.of("the backup does not record the task's use of its cluster volume");
    }
    for (Constraint constraint : service.template().policy().constraints()) {
      if (!constraint.matches(self)) {
        return Optional.of(
            "the node does not meet a placement constraint of the service: " + constraint.text());
      }
    }
    if (service.mode().isGlobal() != (task.slot() == 0)) {
      return Optional.of(
          "the task's slot number does not match the service's mode (replicated or global)");
    }
    if (snapshot.tasksIn(task.service(), slot(task)).stream()
        .filter(old -> old.isRunnable() && old.state() == TaskState.RUNNING)
        .filter(old -> Storage.of(old.template().spec()) == Storage.LOCAL)
        .flatMap(old -> snapshot.nodes().find(old.node()).stream())
        .anyMatch(other -> other.isReady() && !other.id().equals(node))) {
      return Optional.of("the replica still runs with its volume on another node");
    }
    return task.networks().stream()
        .flatMap(attachment -> rejectionReason(snapshot, attachment).stream())
        .findFirst();
  }

  private static Optional<String> rejectionReason(Snapshot snapshot, Attachment attachment) {
    if (snapshot.networks().get(attachment.network()) == null) {
      return Optional.of("the task's network is not in the backup");
    }
    Addresses known = snapshot.addresses().getOrDefault(attachment.network(), Addresses.NONE);
    return attachment.addresses().stream()
        .map(Addresses::bare)
        .filter(address -> known.taken().get(address) != null)
        .findFirst()
        .map(address -> "the backup assigns the task's IP address " + address + " to another task");
  }

  /**
   * Returns the changes that add a running task to the state restored from a backup. They also shut
   * down the backup's tasks for the same replica.
   */
  List<Change> takeOver(Snapshot snapshot, Told task) {
    Slot slot = slot(task);
    List<Change> changes = new ArrayList<>();
    for (Task older : snapshot.tasksIn(task.service(), slot)) {
      if (older.isRunnable() && !older.id().equals(task.id())) {
        changes.add(
            Change.AdvanceTask.desire(older.id(), TaskState.SHUTDOWN, Cause.Plain.SUPERSEDED));
      }
    }
    Optional<Task> kept = unassigned(snapshot, task);
    if (kept.isPresent()) {
      changes.add(
          Change.AdvanceTask.desire(task.id(), kept.get().template().goal(), Cause.Plain.NONE));
      changes.add(
          Change.AdvanceTask.report(
              task.id(), TaskStatus.of(TaskState.PENDING, snapshot.at(), "")));
    } else {
      changes.add(
          new Change.CreateTask(
              task.id(), task.service(), slot, node, TaskState.RUNNING, Attempt.FIRST, false));
    }
    changes.add(new Change.AssignTask(task.id(), node, task.networks(), List.of()));
    return changes;
  }
}
