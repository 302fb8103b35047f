package dev.swarm.core.placement.scheduler;

import dev.swarm.core.data.volume.HeldPaths;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.network.allocator.AddressBook;
import dev.swarm.core.network.allocator.TaskNetworks;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.placement.filter.Needs;
import dev.swarm.core.placement.filter.Room;
import dev.swarm.core.placement.scheduler.VolumeAffinity.Access;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoppingTasks;
import dev.swarm.core.store.plan.Plan;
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
 * Chooses nodes for a batch of tasks with the same spec. A task with a node-local volume returns to
 * that volume's node. For the rest, nodes are taken from a priority queue and then filtered.
 */
final class BatchScheduler {
  private static final String OTHER_COPIES =
      "no suitable node (the nodes that fit have an older or incomplete copy of the task's volume;"
          + " see 'swarm volume ls', and remove one with 'swarm volume rm NAME --node NODE')";

  /** A change that frees capacity requeues the service; this timer only refreshes the reason. */
  private static final Duration EXPLAIN_AGAIN_AFTER = Duration.ofSeconds(30);

  private final Snapshot snapshot;
  private final Service service;
  private final Instant now;
  private final Plan.Builder plan;
  private final TaskNetworks networks;
  private final TaskPolicy policy;
  private final Needs needs;
  private final VolumeAffinity volumes;

  /** Maps each blocked task to its predecessor that is still stopping on the chosen node. */
  private final Map<TaskId, Task> blocked = new HashMap<>();

  private boolean placed;

  /** The first node that fits, but was skipped because of the data that it has or lacks. */
  private NodeId skippedForData = NodeId.NONE;

  private BatchScheduler(
      Snapshot snapshot, Service service, Task first, Instant now, Plan.Builder plan) {
    this.snapshot = snapshot;
    this.service = service;
    this.now = now;
    this.plan = plan;
    networks = TaskNetworks.of(snapshot, first.template(), new AddressBook(snapshot));
    policy = Scheduler.policyOf(service, first);
    needs = Needs.of(snapshot, service, first.template().spec(), policy, networks);
    volumes = new VolumeAffinity(snapshot, service, needs, now);
  }

  /**
   * Plans assignments or errors for the tasks, and may leave some for the next pass. Returns
   * whether any task was placed.
   */
  static boolean place(
      Snapshot snapshot, Service service, List<Task> tasks, Instant now, Plan.Builder plan) {
    Task first = tasks.getFirst();
    BatchScheduler batch = new BatchScheduler(snapshot, service.at(first.slot()), first, now, plan);
    List<Task> rest = batch.volumes.restricts(first) ? batch.returnToVolumes(tasks) : tasks;
    if (!batch.placed && batch.needs.neighbors().ownPattern().isPresent()) {
      batch.joinPredecessors(rest);
    }
    if (batch.placed) {
      plan.more(); // the next pass sees the capacity that they used
    } else if (!rest.isEmpty()) {
      batch.spread(new ArrayDeque<>(rest), Access.ALLOWED, false);
    }
    return batch.placed;
  }

  /** Places tasks on the nodes that hold their volumes; returns those that may go anywhere. */
  private List<Task> returnToVolumes(List<Task> tasks) {

    List<Task> rest = new ArrayList<>();
    for (Task task : tasks) {
      if (placed && networks.isOpen()) {
        break; // the first task on a network decides which nodes can reach it
      }
      if (placed && volumes.choosesForSiblings(task)) {
        break;
      }
      switch (volumes.choose(task)) {
        case VolumeAffinity.Choice.Return(Room room) ->
            networks
                .attach(room.node())
                .ifPresentOrElse(
                    attachments -> {
                      Scheduler.assign(
                          task, room.node(), attachments, room.take(policy), volumes, plan);
                      placed = true;
                    },
                    () -> Scheduler.explain(task, TaskStatus.NO_ADDRESS, now, plan));
        case VolumeAffinity.Choice.Wait(String reason, Instant until) -> {
          plan.wakeAt(until);
          if (volumes.isShared(task)) {
            rest.add(task);
          } else {
            Scheduler.explain(task, reason, now, plan);
          }
        }
        case VolumeAffinity.Choice.TimedOut timed -> rest.add(task);
        case VolumeAffinity.Choice.Anywhere anywhere -> rest.add(task);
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
              .filter(node -> volumes.access(task, node) == Access.ALLOWED)
              .map(node -> new Room(node, snapshot.tasksOn(node.id()).load(), service.id()))
              .filter(free -> filters.admit(free, task.slot()))
              .findFirst();
      Optional<TaskNetworks.Places> attachments =
          room.flatMap(free -> networks.attach(free.node()));
      if (attachments.isPresent()) {
        Room free = room.orElseThrow();
        Scheduler.assign(task, free.node(), attachments.get(), free.take(policy), volumes, plan);
        placed = true;
        return; // the next pass sees this task
      }
    }
  }

  /**
   * Nodes that are low on disk space get a pass of their own after the other nodes. A rank would
   * lose against spread preferences, and would need every node's description.
   */
  private void spread(Deque<Task> tasks, Access worst, boolean onLowDisks) {
    Filters filters = new Filters(needs);
    SpreadTree nodes = new CandidateFinder(snapshot, service, tasks, now).find(needs, filters);
    boolean exhausted = false;
    boolean skippedForDisk = false;
    while (!tasks.isEmpty()) {
      Optional<SpreadTree.Choice> choice = nodes.choose();
      if (choice.isEmpty()) {
        break;
      }
      CandidateNode candidateNode = choice.get().candidate();
      if (!candidateNode.fits(filters) || !advanceToAllowed(tasks, candidateNode.node(), worst)) {
        choice.get().passOver();
        continue;
      }
      // A node on which the service keeps failing is worse than a low disk.
      if (!onLowDisks
          && (isLowOnDisk(candidateNode.node()) || (skippedForDisk && candidateNode.isFailing()))) {
        skippedForDisk = true;
        choice.get().passOver();
        continue;
      }
      Optional<TaskNetworks.Places> attachments = networks.attach(candidateNode.node());
      if (attachments.isEmpty()) {
        exhausted = true;
        if (networks.isFull()) {
          break;
        }
        choice.get().passOver(); // a node that is already attached needs fewer addresses
        continue;
      }
      assign(tasks.removeFirst(), candidateNode, attachments.get());
      if (!tasks.isEmpty() && volumes.choosesForSiblings(tasks.getFirst())) {
        plan.more(); // the others join this task
        return;
      }
      choice.get().giveBack(candidateNode.fits(filters));
    }
    if (tasks.isEmpty()) {
      return;
    }
    if (placed && (networks.isOpen() || !skippedForData.isNone() || skippedForDisk)) {
      plan.more(); // the next pass sees the networks and the capacity that are now in use
      return;
    }
    if (skippedForDisk) {
      spread(tasks, worst, true);
      return;
    }
    if (!skippedForData.isNone() && worst == Access.ALLOWED) {
      spread(tasks, Access.LAST_CHOICE, false);
      return;
    }
    explain(tasks, exhausted ? TaskStatus.NO_ADDRESS : filters.explain(snapshot.nodes().values()));
  }

  /**
   * Rotates {@code tasks} until the first may start on {@code node}; false if none may. A task must
   * wait while the task it replaces is stopping there.
   */
  private boolean advanceToAllowed(Deque<Task> tasks, Node node, Access worst) {
    for (int i = tasks.size(); i > 0; i--) {
      Task task = tasks.getFirst();
      Optional<Task> stopping = Scheduler.blocker(snapshot, task, node);
      if (volumes.access(task, node).compareTo(worst) > 0) {
        skippedForData = skippedForData.isNone() ? node.id() : skippedForData;
      } else if (stopping.isEmpty()) {
        return true;
      } else {
        blocked.put(task.id(), stopping.get());
      }
      tasks.addLast(tasks.removeFirst());
    }
    return false;
  }

  private void assign(Task task, CandidateNode candidateNode, TaskNetworks.Places attachments) {

    Scheduler.assign(
        task, candidateNode.node(), attachments, candidateNode.take(policy), volumes, plan);
    placed = true;
  }

  private void explain(Deque<Task> tasks, String why) {
    // The error of a replacement can decide whether the task that it replaces stops.
    if (tasks.stream().anyMatch(this::isReplacement)) {
      plan.wakeAt(now.plus(EXPLAIN_AGAIN_AFTER));
    } else {
      plan.refreshAt(now.plus(EXPLAIN_AGAIN_AFTER));
    }
    for (Task task : tasks) {
      Scheduler.explain(
          task, volumes.waitingFor(task).orElseGet(() -> reason(task, why)), now, plan);
    }
  }

  private boolean isReplacement(Task task) {
    return snapshot.tasksIn(service.id(), task.slot()).stream().anyMatch(Task::occupiesNode);
  }

  private String reason(Task task, String why) {
    Task stopping = blocked.get(task.id());
    if (stopping != null) {
      return StoppingTasks.explain(snapshot, stopping);
    }
    Node skipped = snapshot.nodes().get(skippedForData);
    if (skipped == null) {
      // The next pass sees the room that this one has given away.
      return placed ? why : new StopFirstFallback(snapshot, service, needs).explain(task, why);
    }
    return volumes
        .clusterObstacle(task, skipped)
        .map(obstacle -> TaskReason.quotesDriver(obstacle) ? obstacle : why + "; " + obstacle)
        .or(() -> HeldPaths.waitReason(snapshot, task, skippedForData))
        .or(() -> volumes.externalObstacle(task, skipped))
        .orElse(OTHER_COPIES);
  }

  private static boolean isLowOnDisk(Node node) {
    return NodeCondition.Kind.LOW_DISK.isReportedBy(node.description().getEngine());
  }
}
