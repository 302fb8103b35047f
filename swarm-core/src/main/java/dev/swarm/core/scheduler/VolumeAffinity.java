package dev.swarm.core.scheduler;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.placement.Filters;
import dev.swarm.core.placement.Needs;
import dev.swarm.core.placement.Room;
import dev.swarm.core.spec.RescheduleDelay;
import dev.swarm.core.spec.Storage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoppingTasks;
import dev.swarm.core.store.VolumeNodes;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether to schedule a task on the node that holds its replica's local volume. The task
 * waits if that node is only temporarily unable to take it.
 */
final class VolumeAffinity {
  /** The placement decision for a task that has a node-local volume. */
  sealed interface Choice {
    /** Place the task on the volume's node; the caller takes its resources from {@code room}. */
    record Return(Room room) implements Choice {}

    /**
     * Keep the task pending for its volume's node. {@code until} is {@link Instant#MAX} if the wait
     * has no deadline.
     */
    record Wait(String reason, Instant until) implements Choice {}

    /** Place the task on any node that fits. */
    record Anywhere() implements Choice {}
  }

  private static final Choice ANYWHERE = new Choice.Anywhere();

  private final Snapshot snapshot;
  private final Service service;
  private final Needs needs;
  private final Filters filters;
  private final Instant now;
  private final Map<NodeId, Room> rooms = new HashMap<>();

  VolumeAffinity(Snapshot snapshot, Service service, Needs needs, Instant now) {
    this.snapshot = snapshot;
    this.service = service;
    this.needs = needs;
    this.now = now;
    filters = new Filters(needs);
  }

  /** The node that last held the task's volume; empty if the task has no node-local volume. */
  static Optional<NodeId> volumeNode(Snapshot snapshot, Task task) {
    return Storage.of(task.template().spec()) == Storage.LOCAL
        ? VolumeNodes.of(snapshot, task.serviceId(), task.slot())
        : Optional.empty();
  }

  Choice choose(Task task) {
    return volumeNode(snapshot, task)
        .flatMap(snapshot.nodes()::find)
        .filter(node -> node.isActive() || node.drain().filter(Drain::keepVolumes).isPresent())
        .filter(node -> Filters.select(node, needs.policy()))
        .map(node -> wasDrainedFrom(task, node) ? insist(task, node) : choose(task, node))
        .orElse(ANYWHERE);
  }

  private static boolean wasDrainedFrom(Task task, Node node) {
    Cause cause = task.attempt().cause();
    return cause.equals(new Cause.Drained(node.id()))
        || cause.equals(new Cause.DrainDeadline(node.id()));
  }

  /**
   * Keeps a task that outlasted its node's drain waiting for that node. Other tasks that return
   * first may fill the node, or the services that this task needs may not be back yet.
   */
  private Choice insist(Task task, Node node) {
    Choice choice = choose(task, node);
    return choice instanceof Choice.Anywhere ? waitFor(task, node, Instant.MAX) : choice;
  }

  private Choice choose(Task task, Node node) {
    if (!node.isActive()) {
      String volume = Storage.describeLocal(task.template().spec());
      return new Choice.Wait(
          "waiting for node %s, which has %s, to become active".formatted(node.name(), volume),
          Instant.MAX);
    }
    if (!node.isReady() || node.lacksItsEngine()) {
      return awaitNode(task, node);
    }
    if (!filters.admit(node)) {
      return ANYWHERE;
    }
    Room room =
        rooms.computeIfAbsent(
            node.id(), id -> new Room(node, snapshot.tasksOn(id).load(), service.id()));
    boolean fits = filters.admit(room, task.slot());
    if (fits && task.isHeld()) {
      return new Choice.Return(room); // it is prepared there and started later
    }
    Optional<Task> previous = StoppingTasks.on(snapshot, task, node.id());
    if (previous.isEmpty() && task.isHeld()) {
      previous = runningOn(node, task); // a stop-first update stops it to make room
    }
    if (previous.isPresent()) {
      return new Choice.Wait(StoppingTasks.explain(snapshot, previous.get()), Instant.MAX);
    }
    return fits ? new Choice.Return(room) : ANYWHERE;
  }

  private Choice awaitNode(Task task, Node node) {
    Instant start = node.isDown() ? node.status().since() : RestartDelay.dueAt(task);
    Instant until =
        RescheduleDelay.of(service.spec().getAnnotations(), task.template().spec()).endsAt(start);
    if (!now.isBefore(until)) {
      return ANYWHERE;
    }
    return waitFor(task, node, until);
  }

  private static Choice waitFor(Task task, Node node, Instant until) {
    String volume = Storage.describeLocal(task.template().spec());
    return new Choice.Wait(
        "waiting for node %s, which has %s".formatted(node.name(), volume), until);
  }

  private Optional<Task> runningOn(Node node, Task next) {
    return snapshot.tasksIn(next.serviceId(), next.slot()).stream()
        .filter(task -> task.occupiesNode() && task.node().equals(node.id()))
        .findFirst();
  }
}
