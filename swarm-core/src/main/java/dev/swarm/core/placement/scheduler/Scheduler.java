package dev.swarm.core.placement.scheduler;

import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Claim;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.spec.ImagePlatforms;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.network.allocator.AddressBook;
import dev.swarm.core.network.allocator.TaskNetworks;
import dev.swarm.core.network.route.RouteChanges;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.placement.filter.Needs;
import dev.swarm.core.placement.filter.Neighbors;
import dev.swarm.core.placement.filter.OutboundBlock;
import dev.swarm.core.placement.filter.Room;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.ReplacementPolicy;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoppingTasks;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Assigns the pending tasks of one service to nodes. */
public final class Scheduler {
  /**
   * The task limit per pass. It is high because assignments are small and a pass may have to rank
   * all nodes.
   */
  static final int TASKS_PER_PASS = 10_000;

  private static final Duration PREDECESSOR_POLL = Duration.ofSeconds(10);

  private Scheduler() {}

  /**
   * Schedules the service's pending tasks. A task that fits nowhere gets an error and stays
   * pending.
   */
  public static Plan reconcile(Snapshot snapshot, ServiceId serviceId, Instant now) {
    Optional<Service> service = snapshot.services().find(serviceId);
    Table<TaskId, TaskId> waiting = snapshot.tasksOf(serviceId).unscheduled();
    if (service.isEmpty() || waiting.isEmpty()) {
      return Plan.NOTHING;
    }
    Plan.Builder plan = Plan.builder();
    if (JobRuns.isIdle(snapshot, service.get())) {
      // A restored backup can hold a pending task of a run that has ended since.
      waiting.keys().stream()
          .sorted()
          .limit(Plan.COMMANDS_MAX)
          .forEach(id -> plan.add(Command.callOff(id, TaskState.SHUTDOWN, Cause.Plain.RUN_ENDED)));
      return plan.more().build();
    }
    var predecessor = RemovedServiceTasks.waitOf(snapshot, service.get(), now);
    if (predecessor.isPresent()) {
      return await(snapshot, predecessor.get(), waiting, now);
    }
    List<Task> anywhere = new ArrayList<>();
    List<Task> preset = new ArrayList<>();
    List<Task> sidecars = new ArrayList<>();
    boolean truncated = false;
    int checked = 0;
    for (TaskId id : waiting.keys()) {
      Task task = snapshot.tasks().get(id);
      if (task == null) {
        continue;
      }
      // With more tasks than the limit, the hash order of their IDs selects the tasks for this
      // pass. That order is reproducible, because Java specifies string hash codes.
      if (++checked > TASKS_PER_PASS) {
        truncated = true;
        break;
      }
      if (RouteChanges.holdsBack(snapshot, task)) {
        explain(task, TaskReason.AWAITS_PROXY_ERROR, now, plan);
        continue;
      }
      if (Sidecars.isSidecar(task)) {
        sidecars.add(task);
      } else {
        (task.node().isNone() ? anywhere : preset).add(task);
      }
      if (task.isHeld()) {
        clearOutdatedError(snapshot, task, now, plan);
      }
    }
    if (!plan.isEmpty()) {
      return plan.more().build();
    }
    if (!sidecars.isEmpty()) {
      sidecars.sort(Scheduler::inOrder);
      new SidecarScheduler(snapshot, service.get(), now, plan).place(sidecars);
      if (!plan.isEmpty()) {
        return plan.more().build();
      }
    }
    placePreset(snapshot, service.get(), preset, now, plan);
    if (!plan.isEmpty() && !anywhere.isEmpty()) {
      return plan.more().build(); // remaining capacity is known once these are placed
    }
    placeAnywhere(snapshot, service.get(), anywhere, now, plan);
    if (truncated && plan.isEmpty()) {
      explainRest(snapshot, waiting, anywhere, now, plan);
    } else if (truncated) {
      plan.more();
    }
    return plan.build();
  }

  private static Plan await(
      Snapshot snapshot,
      RemovedServiceTasks.Wait wait,
      Table<TaskId, TaskId> waiting,
      Instant now) {
    Plan.Builder plan = Plan.builder();
    String why = StoppingTasks.explain(snapshot, wait.task());
    waiting.keys().stream()
        .sorted()
        .flatMap(id -> snapshot.tasks().find(id).stream())
        .forEach(task -> explain(task, why, now, plan));
    // No event wakes this service when the task's node goes Down.
    plan.wakeAt(Collections.min(List.of(wait.until(), now.plus(PREDECESSOR_POLL))));
    return plan.build();
  }

  /** An update stops the old task only for a current error, even if its text is the same. */
  private static void clearOutdatedError(
      Snapshot snapshot, Task held, Instant now, Plan.Builder plan) {
    snapshot.tasksIn(held.serviceId(), held.slot()).stream()
        .filter(Task::isRunnable)
        .flatMap(old -> snapshot.nodes().find(old.node()).stream())
        .filter(node -> ReplacementPolicy.hasOutdatedError(held, node))
        .map(node -> node.status().since())
        .findFirst()
        .ifPresent(since -> {
          if (now.isBefore(since)) {
            plan.wakeAt(since);
          } else {
            explain(held, "", now, plan);
          }
        });
  }

  /**
   * Plans the placement of hypothetical tasks, ignoring other pending tasks.
   *
   * @param proposed at least one task, all with the same template and without a node
   */
  public static Plan dryRun(Snapshot snapshot, Service service, List<Task> proposed, Instant now) {
    Plan.Builder plan = Plan.builder();
    if (Sidecars.isSidecar(proposed.getFirst())) {
      new SidecarScheduler(snapshot, service, now, plan).place(proposed);
    } else {
      BatchScheduler.place(snapshot, service, proposed, now, plan);
    }
    return plan.build();
  }

  /**
   * Returns an earlier task of the same replica that is still stopping on {@code node}, and so
   * keeps {@code task} off that node. A task with desired state READY is never blocked.
   */
  static Optional<Task> blocker(Snapshot snapshot, Task task, Node node) {
    return task.isHeld() ? Optional.empty() : StoppingTasks.on(snapshot, task, node.id());
  }

  private static int inOrder(Task a, Task b) {
    int bySlot = a.slot().compareTo(b.slot());
    if (bySlot != 0) {
      return bySlot;
    }
    int byAge = Long.compare(a.meta().createdAtMillis(), b.meta().createdAtMillis());
    return byAge != 0 ? byAge : a.id().compareTo(b.id());
  }

  /**
   * Copies the scheduling error of the first task in {@code tried}, the tasks just tried, to the
   * untried pending tasks with the same spec.
   */
  private static void explainRest(
      Snapshot snapshot,
      Table<TaskId, TaskId> waiting,
      List<Task> tried,
      Instant now,
      Plan.Builder plan) {
    if (tried.isEmpty()) {
      return;
    }
    String why = tried.getFirst().status().err();
    Set<TaskId> triedIds = tried.stream().map(Task::id).collect(Collectors.toSet());
    for (TaskId id : waiting.keys()) {
      Task task = snapshot.tasks().get(id);
      if (task != null
          && task.template() == tried.getFirst().template()
          && !triedIds.contains(id)) {
        explain(task, why, now, plan);
      }
    }
  }

  /**
   * Returns a pending task's scheduling requirements: resources and image platforms from its own
   * spec, and placement rules from the service's current spec.
   */
  static TaskPolicy policyOf(Service service, Task task) {
    TaskTemplate today = service.at(task.slot()).template();
    return task.template() == today
        ? today.policy()
        : ImagePlatforms.forTask(
            task.template().policy().withPlacementOf(today.policy()),
            today.spec(),
            task.template().spec());
  }

  private static void placePreset(
      Snapshot snapshot, Service service, List<Task> tasks, Instant now, Plan.Builder plan) {
    // Native nodes go first: the first task on a network may decide which nodes can join. See
    // NetworkReach.
    tasks.sort(Scheduler::inOrder);
    List<Task> ordered = new ArrayList<>(tasks.size());
    List<Task> others = new ArrayList<>();
    for (Task task : tasks) {
      (isNativeOverlayNode(snapshot.nodes().get(task.node())) ? ordered : others).add(task);
    }
    ordered.addAll(others);
    Set<NodeId> given = new HashSet<>();
    AddressBook addressBook = new AddressBook(snapshot);
    Neighbors neighbors = ordered.isEmpty() ? Neighbors.NONE : Neighbors.of(snapshot, service);
    Map<TaskTemplate, TaskNetworks> networksOf = new IdentityHashMap<>();
    for (Task task : ordered) {
      if (given.contains(task.node())) {
        plan.more(); // remaining capacity is known once the first is placed
        continue;
      }
      Node node = snapshot.nodes().get(task.node());
      if (node == null) {
        continue; // the slot reconciler shuts it down
      }
      TaskPolicy policy = policyOf(service, task);
      TaskNetworks networks =
          networksOf.computeIfAbsent(
              task.template(), key -> TaskNetworks.of(snapshot, key, addressBook));
      Needs needs =
          new Needs(
              service.id(),
              policy,
              networks,
              neighbors,
              service.isSystem(),
              new HostPathRule(snapshot, service.at(task.slot())).limits(task.template().spec()),
              OutboundBlock.of(snapshot, task.template().spec()));
      VolumeAffinity volumes = new VolumeAffinity(snapshot, service, needs, now);
      if (volumes.access(task, node) == VolumeAffinity.Access.FORBIDDEN) {
        explain(
            task,
            VolumeRule.hold(snapshot, task, node)
                .or(() -> volumes.externalObstacle(task, node))
                .or(() -> volumes.clusterObstacle(task, node))
                .or(() -> volumes.earlierWriter(task).map(VolumeAffinity.Choice.Wait::reason))
                .orElse("no suitable node (the task's volume is on another node)"),
            now,
            plan);
        continue;
      }
      Filters filters = new Filters(needs);
      Room room = new Room(node, snapshot.tasksOn(node.id()).load(), service.id());
      if (!filters.admit(node) || !filters.admit(room, task.slot())) {
        String why = filters.explain(List.of(node));
        explain(
            task, new StopFirstFallback(snapshot, service, needs).explain(task, why), now, plan);
        continue;
      }
      Optional<Task> stopping = blocker(snapshot, task, node);
      if (stopping.isPresent()) {
        explain(task, StoppingTasks.explain(snapshot, stopping.get()), now, plan);
        continue;
      }
      Optional<TaskNetworks.Places> attachments = networks.attach(node);
      if (attachments.isEmpty()) {
        explain(task, TaskStatus.NO_ADDRESS, now, plan);
        continue;
      }
      given.add(node.id());
      assign(task, node, attachments.get(), room.take(policy), volumes, plan);
      if ((networks.isOpen() && !node.tellsStock()) || VolumeAffinity.mountsClusterVolumes(task)) {
        plan.more();
        return;
      }
    }
  }

  private static boolean isNativeOverlayNode(@Nullable Node node) {
    return node != null && node.carriesOverlaysAsTold();
  }

  /**
   * Plans the assignment of {@code task} to {@code node}, after attaching the node itself to the
   * task's networks if necessary.
   */
  static void assign(
      Task task,
      Node node,
      TaskNetworks.Places attachments,
      List<Claim> claims,
      VolumeAffinity volumes,
      Plan.Builder plan) {
    assign(task, node, attachments, claims, TaskId.NONE, volumes, plan);
  }

  /** Also binds a sidecar's task to {@code ownerTask}. */
  static void assign(
      Task task,
      Node node,
      TaskNetworks.Places attachments,
      List<Claim> claims,
      TaskId ownerTask,
      VolumeAffinity volumes,
      Plan.Builder plan) {
    if (Sidecars.isSidecar(task) == ownerTask.isNone()) {
      throw new IllegalStateException(
          "task %s has the wrong owner task '%s'".formatted(task.id(), ownerTask));
    }
    if (volumes.access(task, node) == VolumeAffinity.Access.FORBIDDEN) {
      throw new IllegalStateException(
          "the volumes of task %s forbid node %s".formatted(task.id(), node.id()));
    }
    NodeId volumeLeftOn = volumes.leftOn(task, node.id());
    attachments
        .node()
        .ifPresent(reached ->
            plan.add(new Command.Make(new Change.PutNode(reached), Cause.Plain.NETWORKS_CHANGED)));
    volumes.claim(task, node).forEach(plan::add);
    plan.add(
        new Command.Make(
            new Change.AssignTask(
                task.id(), node.id(), attachments.ofTask(), claims, volumeLeftOn, ownerTask),
            Cause.Plain.FITS));
  }

  /**
   * Chooses nodes for tasks that have none. Each scheduler run places tasks of one spec only, so
   * that the next run sees the used capacity.
   */
  private static void placeAnywhere(
      Snapshot snapshot, Service service, List<Task> tasks, Instant now, Plan.Builder plan) {
    tasks.sort(Scheduler::inOrder);
    List<List<Task>> groups = new ArrayList<>();
    Map<TaskTemplate, List<Task>> byTemplate = new IdentityHashMap<>();
    for (Task task : tasks) {
      byTemplate
          .computeIfAbsent(
              task.template(),
              template -> {
                groups.add(new ArrayList<>());
                return groups.getLast();
              })
          .add(task);
    }
    boolean placed = false;
    for (List<Task> alike : groups) {
      if (placed) {
        plan.more();
        return;
      }
      placed =
          placeForPlannedSidecars(snapshot, service, alike, now, plan)
              || BatchScheduler.place(snapshot, service, alike, now, plan);
    }
  }

  /** Planned sidecars are only a preference, because the deploy may fail before it applies them. */
  private static boolean placeForPlannedSidecars(
      Snapshot snapshot, Service service, List<Task> tasks, Instant now, Plan.Builder plan) {
    Snapshot planned = PlannedSidecars.apply(snapshot, service).orElse(null);
    Plan.Builder trial = Plan.builder();
    if (planned == null || !BatchScheduler.place(planned, service, tasks, now, trial)) {
      return false;
    }
    trial.build().commands().forEach(plan::add);
    plan.more();
    return true;
  }

  static void explain(Task task, String why, Instant now, Plan.Builder plan) {
    if (task.status().err().equals(why)) {
      return;
    }
    if (plan.isFull()) {
      plan.more();
    } else {
      plan.add(
          Command.report(
              task.id(),
              TaskStatus.of(TaskState.PENDING, now, task.status().message()).withErr(why),
              Cause.Plain.FITS_NOWHERE));
    }
  }
}
