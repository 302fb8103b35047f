package dev.swarm.core.scheduler;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.placement.Filters;
import dev.swarm.core.placement.Needs;
import dev.swarm.core.placement.Room;
import dev.swarm.core.spec.Storage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoppingTasks;
import dev.swarm.core.store.VolumeNodes;
import dev.swarm.core.volume.VolumeRule;
import dev.swarm.core.volume.VolumeRule.Home;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Keeps a task with the data in its node-local volumes, for tasks with the same spec. Only the
 * operator releases the task: by a drain, by removing the node, by a constraint, or by the end of
 * {@code --reschedule-after}. Every assignment must pass {@link #access}.
 */
final class VolumeAffinity {
  /** Where a task may go, given its volumes. */
  sealed interface Choice {
    /** Place the task on the volume's node; the caller takes its resources from {@code room}. */
    record Return(Room room) implements Choice {}

    /**
     * Keep the task pending, unless another node shares its data. {@code until} is {@link
     * Instant#MAX} if the wait has no deadline.
     */
    record Wait(String reason, Instant until) implements Choice {}

    /** The wait is over. If no other node fits either, the task keeps {@code reason}. */
    record TimedOut(Optional<String> reason) implements Choice {}

    /** The task has no data yet, or the operator has given the data up. */
    record Anywhere() implements Choice {}
  }

  /** Whether a task may be assigned to a node. */
  enum Access {
    ALLOWED,
    /** Only if no other node fits. */
    LAST_CHOICE,
    FORBIDDEN
  }

  private static final Choice ANYWHERE = new Choice.Anywhere();

  private final Snapshot snapshot;
  private final Service service;
  private final Needs needs;
  private final Instant now;
  private final VolumeRule rule;
  private final Map<NodeId, Room> rooms = new HashMap<>();
  private final Map<TaskId, List<Home>> homes = new HashMap<>();
  private final Map<TaskId, Choice> choices = new HashMap<>();

  VolumeAffinity(Snapshot snapshot, Service service, Needs needs, Instant now) {
    this.snapshot = snapshot;
    this.service = service;
    this.needs = needs;
    this.now = now;
    rule = new VolumeRule(snapshot);
  }

  private static boolean concerns(Task task) {
    return task.template().spec().getContainer().getMountsCount() > 0;
  }

  Access access(Task task, Node node) {
    if (!concerns(task)) {
      return Access.ALLOWED;
    }
    if (VolumeRule.hold(snapshot, task, node).isPresent()) {
      return Access.FORBIDDEN;
    }
    List<Home> missed = missed(task, node.id());
    if (missed.isEmpty() && !homes(task).isEmpty()) {
      return Access.ALLOWED;
    }
    Access released =
        missed.stream().anyMatch(rule::isShared) ? Access.LAST_CHOICE : Access.ALLOWED;
    return switch (choose(task)) {
      case Choice.Return(Room room) ->
          room.node().id().equals(node.id()) ? Access.ALLOWED : Access.FORBIDDEN;
      case Choice.Wait _ -> Access.FORBIDDEN;
      case Choice.TimedOut _ -> rule.hasOlderCopy(task, node) ? Access.FORBIDDEN : released;
      case Choice.Anywhere _ -> rule.hasOlderCopy(task, node) ? Access.LAST_CHOICE : released;
    };
  }

  /** Returns a node with data that the task lacks on {@code node}, or {@link NodeId#NONE}. */
  NodeId leftOn(Task task, NodeId node) {
    return concerns(task)
        ? missed(task, node).stream().map(Home::node).findFirst().orElse(NodeId.NONE)
        : NodeId.NONE;
  }

  /** Returns the status error of a task that no node takes, if the task waits for its data. */
  Optional<String> waitingFor(Task task) {
    return switch (concerns(task) ? choose(task) : ANYWHERE) {
      case Choice.Wait wait -> Optional.of(wait.reason());
      case Choice.TimedOut(Optional<String> reason) -> reason;
      case Choice.Return _, Choice.Anywhere _ -> Optional.empty();
    };
  }

  /** Whether other nodes may have the data of a task that waits for its node. */
  boolean isShared(Task task) {
    return homes(task).stream().allMatch(rule::isShared);
  }

  private List<Home> missed(Task task, NodeId node) {
    return homes(task).stream().filter(home -> !rule.reaches(node, home)).toList();
  }

  private List<Home> homes(Task task) {
    return homes.computeIfAbsent(task.id(), _ -> rule.homes(task));
  }

  /** Decides once for each task, with the capacity that earlier tasks have left. */
  Choice choose(Task task) {
    return choices.computeIfAbsent(task.id(), _ -> decide(task));
  }

  private Choice decide(Task task) {
    List<Home> binding = homes(task).stream().filter(home -> binds(task, home)).toList();
    // A replica's own node-local data outranks data that is inherited or that other nodes share.
    int best = binding.stream().mapToInt(this::rank).min().orElse(0);
    List<Home> needed = binding.stream().filter(home -> rank(home) == best).toList();
    List<Node> nodes =
        needed.stream()
            .map(Home::node)
            .distinct()
            .flatMap(id -> snapshot.nodes().find(id).stream())
            .toList();
    List<Choice> each = nodes.stream().map(node -> decide(task, node)).toList();
    List<Choice> open = each.stream().filter(c -> !(c instanceof Choice.TimedOut)).toList();
    if (open.size() > 1) {
      return split(needed, open);
    }
    return open.isEmpty() ? each.stream().findFirst().orElse(ANYWHERE) : open.getFirst();
  }

  private int rank(Home home) {
    return (rule.isShared(home) ? 2 : 0) + (home.inherited() ? 1 : 0);
  }

  /** Whether the operator has made no decision that takes the task away from this node. */
  private boolean binds(Task task, Home home) {
    Node node = snapshot.nodes().get(home.node());
    return node != null
        && (!node.isDrained() || keepsVolumes(node) || service.isSystem())
        && needs.policy().constraints().stream()
            .filter(one -> !one.matches(node))
            .allMatch(
                unmet ->
                    rule.writersOn(task, node.id()).stream()
                        .anyMatch(writer -> writer.wasAdmittedBy(unmet)));
  }

  private static boolean keepsVolumes(Node node) {
    return node.drain().filter(Drain::keepVolumes).isPresent();
  }

  private Choice split(List<Home> needed, List<Choice> open) {
    String where =
        needed.stream()
            .map(home -> snapshot.nodeName(home.node()) + ", which has volume " + home.volume())
            .collect(Collectors.joining(", and node "));
    Instant until =
        open.stream()
            .map(choice -> choice instanceof Choice.Wait wait ? wait.until() : Instant.MAX)
            .min(Comparator.naturalOrder())
            .orElseThrow();
    return new Choice.Wait(
        VolumeNodes.WAITING + where + ": bring them together with 'swarm volume move NAME NODE'",
        until);
  }

  private Choice decide(Task task, Node node) {
    Optional<String> hold = VolumeRule.hold(snapshot, task, node);
    if (hold.isPresent()) {
      return new Choice.Wait(hold.get(), Instant.MAX);
    }
    if (keepsVolumes(node) && !service.isSystem()) {
      String remedy =
          ", to become active: run 'swarm node update --availability active %s'"
              .formatted(node.name());
      return new Choice.Wait(describe(task, node) + remedy, Instant.MAX);
    }
    if (!node.isReady() || node.lacksItsEngine()) {
      return await(task, node, "is not ready");
    }
    Filters filters = new Filters(needs);
    if (!filters.admit(node)) {
      return await(task, node, node.isActive() ? refusal(filters, node) : "is paused");
    }
    Room room =
        rooms.computeIfAbsent(
            node.id(), id -> new Room(node, snapshot.tasksOn(id).load(), service.id()));
    boolean fits = filters.admit(room, task.slot());
    if (fits && task.isHeld()) {
      return new Choice.Return(room); // it is prepared there and started later
    }
    Optional<Task> previous = StoppingTasks.on(snapshot, task, node.id());
    if (previous.isEmpty() && !fits) {
      // This message makes an update or a restart stop the task, even if the order is start-first.
      previous =
          runningOn(node, task)
              .filter(old -> room.couldReplace(old.template().policy(), needs.policy()));
    }
    if (previous.isPresent()) {
      return new Choice.Wait(StoppingTasks.explain(snapshot, previous.get()), Instant.MAX);
    }
    return fits ? new Choice.Return(room) : await(task, node, refusal(filters, node));
  }

  private static String refusal(Filters filters, Node node) {
    return filters.explain(List.of(node)).replaceFirst("^no suitable node", "cannot run the task");
  }

  private Choice await(Task task, Node node, String problem) {
    boolean movable =
        node.isReady() && !node.lacksItsEngine() && snapshot.featureLevel() >= FeatureLevel.VOLUMES;
    String reason =
        "%s but %s: %s, or run 'swarm node update --availability drain %s' to start without the data"
            .formatted(
                describe(task, node),
                problem,
                movable
                    ? "run 'swarm volume move %s NODE'".formatted(volumesOn(task, node).getFirst())
                    : "make the node available",
                node.name());
    if (wasDrainedFrom(task, node)) {
      // Other tasks that return first may fill the node, or a service it needs may not be back yet.
      return new Choice.Wait(reason, Instant.MAX);
    }
    Instant start = node.isDown() ? node.status().since() : waitingSince(task, reason);
    Instant until = VolumeRule.delay(snapshot, service, Storage.LOCAL).endsAt(start);
    return now.isBefore(until)
        ? new Choice.Wait(reason, until)
        : new Choice.TimedOut(Optional.of(reason).filter(_ -> !node.isDown()));
  }

  /**
   * The wait counts from when the task's status got this reason. A task that has long waited for
   * something else would otherwise lose its data to a brief problem, such as a leader election.
   */
  private Instant waitingSince(Task task, String reason) {
    Instant since = task.status().err().equals(reason) ? task.since() : now;
    Instant due = RestartDelay.dueAt(task);
    return due.isAfter(since) ? due : since;
  }

  private static boolean wasDrainedFrom(Task task, Node node) {
    Cause cause = task.attempt().cause();
    return cause.equals(new Cause.Drained(node.id()))
        || cause.equals(new Cause.DrainDeadline(node.id()));
  }

  private String describe(Task task, Node node) {
    List<String> names = volumesOn(task, node);
    return "%s%s, which has %s %s"
        .formatted(
            VolumeNodes.WAITING,
            node.name(),
            names.size() == 1 ? "volume" : "volumes",
            String.join(", ", names));
  }

  private List<String> volumesOn(Task task, Node node) {
    return homes(task).stream()
        .filter(home -> home.node().equals(node.id()))
        .map(Home::volume)
        .distinct()
        .toList();
  }

  private Optional<Task> runningOn(Node node, Task next) {
    return snapshot.tasksIn(next.serviceId(), next.slot()).stream()
        .filter(task -> task.occupiesNode() && task.node().equals(node.id()))
        .findFirst();
  }
}
