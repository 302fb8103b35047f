package dev.swarm.core.scheduler;

import dev.swarm.core.allocator.AddressBook;
import dev.swarm.core.allocator.TaskNetworks;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.placement.Filters;
import dev.swarm.core.placement.Needs;
import dev.swarm.core.placement.Room;
import dev.swarm.core.plan.Plan;
import dev.swarm.core.spec.Storage;
import dev.swarm.core.spec.TaskPolicy;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoppingTasks;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses nodes for a batch of tasks with the same spec. A task with a node-local volume prefers
 * that volume's node. For the rest, nodes are taken from a priority queue and then filtered.
 */
final class BatchScheduler {
  private static final Duration EXPLAIN_AGAIN_AFTER = Duration.ofSeconds(30);

  private final Snapshot snapshot;
  private final Service service;
  private final Instant now;
  private final Plan.Builder plan;
  private final TaskNetworks networks;
  private final TaskPolicy policy;
  private final Needs needs;

  /** Maps each blocked task to its predecessor that is still stopping on the chosen node. */
  private final Map<TaskId, Task> blocked = new HashMap<>();

  private boolean placed;

  private BatchScheduler(
      Snapshot snapshot, Service service, Task first, Instant now, Plan.Builder plan) {
    this.snapshot = snapshot;
    this.service = service;
    this.now = now;
    this.plan = plan;
    networks = TaskNetworks.of(snapshot, first.template(), new AddressBook(snapshot));
    policy = Scheduler.policyOf(service, first);
    needs = Needs.of(snapshot, service, policy, networks);
  }

  /**
   * Plans assignments or errors for the tasks, and may leave some for the next pass. Returns
   * whether any task was placed.
   */
  static boolean place(
      Snapshot snapshot, Service service, List<Task> tasks, Instant now, Plan.Builder plan) {
    BatchScheduler batch = new BatchScheduler(snapshot, service, tasks.getFirst(), now, plan);
    boolean local = Storage.of(tasks.getFirst().template().spec()) == Storage.LOCAL;
    List<Task> rest = local ? batch.returnToVolumes(tasks) : tasks;
    if (!batch.placed && batch.needs.neighbors().ownPattern().isPresent()) {
      batch.joinPredecessors(rest);
    }
    if (batch.placed) {
      plan.more(); // the next pass sees the capacity that they used
    } else if (!rest.isEmpty()) {
      batch.spread(new ArrayDeque<>(rest));
    }
    return batch.placed;
  }

  /** Places tasks on the nodes that hold their volumes; returns those that may go anywhere. */
  private List<Task> returnToVolumes(List<Task> tasks) {
    VolumeAffinity affinity = new VolumeAffinity(snapshot, service, needs, now);
    List<Task> rest = new ArrayList<>();
    for (Task task : tasks) {
      if (placed && networks.isOpen()) {
        break; // the first task on a network decides which nodes can reach it
      }
      switch (affinity.choose(task)) {
        case VolumeAffinity.Choice.Return(Room room) ->
            networks
                .attach(room.node())
                .ifPresentOrElse(
                    places -> {
                      Scheduler.assign(
                          task, room.node(), places, room.take(policy), NodeId.NONE, plan);
                      placed = true;
                    },
                    () -> Scheduler.explain(task, TaskStatus.NO_ADDRESS, now, plan));
        case VolumeAffinity.Choice.Wait(String reason, Instant until) -> {
          plan.wakeAt(until);
          Scheduler.explain(task, reason, now, plan);
        }
        case VolumeAffinity.Choice.Anywhere() -> rest.add(task);
      }
    }
    return rest;
  }

  /**
   * Places tasks on the nodes of the tasks that they replace. If a service conflicts with itself,
   * such a node is open to that replica alone, so it is not a candidate for the whole batch.
   */
  private void joinPredecessors(List<Task> tasks) {
    Filters filters = new Filters(needs);
    for (Task task : tasks) {
      Optional<Room> room =
          snapshot.tasksIn(service.id(), task.slot()).stream()
              .filter(Task::occupiesNode)
              .flatMap(old -> snapshot.nodes().find(old.node()).stream())
              .filter(node -> filters.admit(node))
              .filter(node -> Scheduler.blocker(snapshot, task, node).isEmpty())
              .map(node -> new Room(node, snapshot.tasksOn(node.id()).load(), service.id()))
              .filter(free -> filters.admit(free, task.slot()))
              .findFirst();
      Optional<TaskNetworks.Places> places = room.flatMap(free -> networks.attach(free.node()));
      if (places.isPresent()) {
        Room free = room.orElseThrow();
        Scheduler.assign(task, free.node(), places.get(), free.take(policy), NodeId.NONE, plan);
        placed = true;
        return; // the next pass sees this task
      }
    }
  }

  private void spread(Deque<Task> tasks) {
    Filters filters = new Filters(needs);
    SpreadTree nodes = new CandidateFinder(snapshot, service, now).find(needs, filters);
    boolean exhausted = false;
    while (!tasks.isEmpty()) {
      Optional<SpreadTree.Choice> choice = nodes.choose();
      if (choice.isEmpty()) {
        break;
      }
      CandidateNode candidateNode = choice.get().candidate();
      if (!candidateNode.fits(filters) || !advanceToAllowed(tasks, candidateNode.node())) {
        choice.get().passOver();
        continue;
      }
      Optional<TaskNetworks.Places> places = networks.attach(candidateNode.node());
      if (places.isEmpty()) {
        exhausted = true;
        if (networks.isFull()) {
          break;
        }
        choice.get().passOver(); // a node that is already attached needs fewer addresses
        continue;
      }
      assign(tasks.removeFirst(), candidateNode, places.get());
      choice.get().giveBack(candidateNode.fits(filters));
    }
    if (tasks.isEmpty()) {
      return;
    }
    if (placed && networks.isOpen()) {
      plan.more(); // the rest can be explained once the networks are in use
      return;
    }
    explain(tasks, exhausted ? TaskStatus.NO_ADDRESS : filters.explain(snapshot.nodes().values()));
  }

  /**
   * Rotates {@code tasks} until the first may start on {@code node}; false if none may. A task must
   * wait while the task it replaces is stopping there.
   */
  private boolean advanceToAllowed(Deque<Task> tasks, Node node) {
    for (int i = tasks.size(); i > 0; i--) {
      Task task = tasks.getFirst();
      Optional<Task> stopping = Scheduler.blocker(snapshot, task, node);
      if (stopping.isEmpty()) {
        return true;
      }
      blocked.put(task.id(), stopping.get());
      tasks.addLast(tasks.removeFirst());
    }
    return false;
  }

  private void assign(Task task, CandidateNode candidateNode, TaskNetworks.Places places) {
    NodeId volumeLeftOn =
        VolumeAffinity.volumeNode(snapshot, task)
            .filter(node -> !node.equals(candidateNode.node().id()))
            .orElse(NodeId.NONE);
    Scheduler.assign(
        task, candidateNode.node(), places, candidateNode.take(policy), volumeLeftOn, plan);
    placed = true;
  }

  private void explain(Deque<Task> tasks, String why) {
    // A change that frees capacity requeues the service; this timer only refreshes the reason.
    plan.wakeAt(now.plus(EXPLAIN_AGAIN_AFTER));
    for (Task task : tasks) {
      Task stopping = blocked.get(task.id());
      Scheduler.explain(
          task, stopping == null ? why : StoppingTasks.explain(snapshot, stopping), now, plan);
    }
  }
}
