package dev.swarm.core.store;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.store.Delta.Changed;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Updates the map of tasks and its per-service and per-node indexes as changes are applied. */
final class TaskIndex {
  private final Instant at;
  private final Table.Builder<ServiceId, Service> services;
  private final AddressIndex addresses;
  private final Table.Builder<TaskId, Task> tasks;
  private final Table.Builder<ServiceId, ServiceTasks> tasksOf;
  private final Table.Builder<NodeId, NodeTasks> tasksOn;
  private final Map<ServiceId, ServiceTasksBuilder> openServices = new LinkedHashMap<>();
  private final Map<NodeId, NodeTasksBuilder> openNodes = new LinkedHashMap<>();
  private final Table.Builder<ServiceId, ServiceId> waiting;
  private final Table.Builder<NodeId, NodeId> down;
  private final GroupedTableBuilder<ServiceId, TaskId, TaskId> onDownNodes;
  private final GroupedTableBuilder<Integer, NodeId, NodeId> nodesByLoad;
  private final List<Changed<Task>> changed = new ArrayList<>();

  /**
   * Starts editing the tasks of the cluster state {@code base}. The caller keeps {@code services}
   * and {@code down} (the Down nodes) current during the edit.
   */
  TaskIndex(
      Snapshot base,
      Instant at,
      Table.Builder<ServiceId, Service> services,
      Table.Builder<NodeId, NodeId> down,
      AddressIndex addresses) {
    this.down = down;
    this.at = at;
    this.services = services;
    this.addresses = addresses;
    tasks = base.tasks().edit();
    tasksOf = base.tasksOf().edit();
    tasksOn = base.tasksOn().edit();
    waiting = base.waiting().edit();
    onDownNodes = new GroupedTableBuilder<>(base.onDownNodes());
    nodesByLoad = new GroupedTableBuilder<>(base.nodesByLoad());
  }

  @Nullable Task get(TaskId id) {
    return tasks.get(id);
  }

  List<Changed<Task>> changed() {
    return changed;
  }

  Table<TaskId, Task> tasks() {
    return tasks.build();
  }

  Table<ServiceId, ServiceTasks> byService() {
    openServices.forEach(this::close);
    return tasksOf.build();
  }

  Table<NodeId, NodeTasks> byNode() {
    openNodes.forEach(this::close);
    return tasksOn.build();
  }

  /** Returns the nodes grouped by load. Call {@link #byNode} first, which updates them. */
  Table<Integer, Table<NodeId, NodeId>> nodesByLoad() {
    return nodesByLoad.build();
  }

  Table<ServiceId, ServiceId> waiting() {
    return waiting.build();
  }

  Table<ServiceId, Table<TaskId, TaskId>> onDownNodes() {
    return onDownNodes.build();
  }

  /** Reindexes the tasks of a node that became, or ceased to be, Down, active or without engine. */
  void nodeStateChanged(NodeId node) {
    for (TaskId id : tasksOn(node).tasks.build().keys()) {
      Task task = tasks.get(id);
      if (task != null) {
        indexOnDownNode(task, isDownOrHidden(task));
        Service service = services.get(task.serviceId());
        if (service != null && service.isUpdating()) {
          tasksOf(service.id()).stale.add(task.slot());
        }
      }
    }
  }

  private boolean isDownOrHidden(Task task) {
    return down.contains(task.node()) || EngineOutage.hides(node(task.node()), task);
  }

  private void indexOnDownNode(Task task, boolean onDownNode) {
    if (onDownNode
        && task.isRunnable()
        && task.occupiesNode()
        && task.slot() instanceof Slot.Replica) {
      onDownNodes.put(task.serviceId(), task.id(), task.id());
    } else {
      onDownNodes.remove(task.serviceId(), task.id());
    }
  }

  private void close(ServiceId id, ServiceTasksBuilder edit) {
    if (edit.slots.isEmpty()) {
      tasksOf.remove(id);
      return;
    }
    if (!edit.stale.isEmpty()) {
      Service service = Objects.requireNonNull(services.get(id));
      edit.refreshUpdate(new SlotProgressClassifier(service, tasks, down, this::node));
    }
    tasksOf.put(id, edit.build());
  }

  private @Nullable Node node(NodeId id) {
    NodeTasksBuilder open = openNodes.get(id);
    if (open != null) {
      return open.node();
    }
    NodeTasks stored = tasksOn.get(id);
    return stored == null ? null : stored.node();
  }

  private void close(NodeId id, NodeTasksBuilder edit) {
    NodeTasks after = edit.build();
    int loadBefore = loadOf(tasksOn.get(id));
    int loadAfter = loadOf(after);
    if (loadBefore != loadAfter) {
      nodesByLoad.remove(loadBefore, id);
      if (after.node() != null) {
        nodesByLoad.put(loadAfter, after.node().id(), after.node().id());
      }
    }
    if (edit.isEmpty()) {
      tasksOn.remove(id);
    } else {
      tasksOn.put(id, after);
    }
  }

  /** Returns the node's number of runnable tasks, or -1 if the node does not exist. */
  private static int loadOf(@Nullable NodeTasks entry) {
    return entry == null || entry.node() == null ? -1 : entry.load().active();
  }

  ServiceTasksBuilder tasksOf(ServiceId id) {
    ServiceTasksBuilder open = openServices.get(id);
    if (open == null) {
      ServiceTasks base = tasksOf.get(id);
      open = new ServiceTasksBuilder(base == null ? ServiceTasks.EMPTY : base);
      openServices.put(id, open);
    }
    return open;
  }

  NodeTasksBuilder tasksOn(NodeId id) {
    NodeTasksBuilder open = openNodes.get(id);
    if (open == null) {
      NodeTasks base = tasksOn.get(id);
      open = new NodeTasksBuilder(base == null ? NodeTasks.EMPTY : base);
      openNodes.put(id, open);
    }
    return open;
  }

  /** Updates the indexes that depend on a service; null stands for its creation or removal. */
  void serviceChanged(ServiceId id, @Nullable Service before, @Nullable Service after) {
    ServiceTasksBuilder index = tasksOf(id);
    index.clearUpdate();
    if (after == null) {
      index.clearOutdated();
      return;
    }
    if (after.isUpdating()) {
      index.stale.addAll(index.slots.build().keys());
    }
    if (before == null
        || before.template() != after.template()
        || before.stable().isPresent()
        || after.stable().isPresent()) {
      index.clearOutdated();
      findOutdated(after, index);
    }
  }

  private void findOutdated(Service service, ServiceTasksBuilder index) {
    for (SlotTasks slot : index.slots.build().values()) {
      for (TaskId id : slot.tasks()) {
        Task task = tasks.get(id);
        if (task != null
            && task.isRunnable()
            && !service.at(task.slot()).template().isCurrent(task)) {
          index.outdated.put(task.slot(), task.slot());
          countLeaving(index, service, task, 1);
        }
      }
    }
  }

  private static void countLeaving(
      ServiceTasksBuilder index, Service service, @Nullable Task task, int sign) {
    if (task != null
        && task.isRunnable()
        && task.occupiesNode()
        // A scheduled job's task stays current, although an update changes the spec.
        && !service.at(task.slot()).template().isCurrent(task)
        && !task.template().runsLike(service.at(task.slot()).template())) {
      Tables.add(index.leaving, task.node(), sign);
    }
  }

  /**
   * Stores a task and updates the indexes. {@code before} is null for a new task, and {@code after}
   * for a removed one.
   */
  void store(@Nullable Task before, @Nullable Task after) {
    if (after != null) {
      tasks.put(after.id(), after);
    } else if (before != null) {
      tasks.remove(before.id());
    }
    indexByService(before, after);
    indexByNode(before, after);
    Task either = after != null ? after : Objects.requireNonNull(before);
    if (isDownOrHidden(either) || (before != null && isDownOrHidden(before))) {
      indexOnDownNode(either, after != null);
    }
    addresses.task(before, after);
    changed.add(new Changed<>(Optional.ofNullable(before), Optional.ofNullable(after)));
  }

  private void indexByService(@Nullable Task before, @Nullable Task after) {
    Task either = after != null ? after : Objects.requireNonNull(before);
    ServiceId service = either.serviceId();
    ServiceTasksBuilder index = tasksOf(service);
    boolean wasUnscheduled = before != null && before.isUnscheduled();
    boolean isUnscheduled = after != null && after.isUnscheduled();
    if (isUnscheduled && !wasUnscheduled) {
      if (index.unscheduled.isEmpty()) {
        waiting.put(service, service);
      }
      index.unscheduled.put(either.id(), either.id());
    } else if (wasUnscheduled && !isUnscheduled) {
      index.unscheduled.remove(either.id());
      if (index.unscheduled.isEmpty()) {
        waiting.remove(service);
      }
    }
    int completed = count(after, TaskState.COMPLETE) - count(before, TaskState.COMPLETE);
    if (completed != 0 && !hasOtherCompleted(index.slot(either.slot()), either)) {
      index.completed += completed;
    }
    index.running += count(after, TaskState.RUNNING) - count(before, TaskState.RUNNING);
    Service current = services.get(service);
    if (current != null) {
      countLeaving(index, current, before, -1);
      countLeaving(index, current, after, 1);
      if (current.isUpdating()) {
        index.stale.add(either.slot());
      }
    }
    boolean wasRunnable = before != null && before.isRunnable();
    boolean isRunnable = after != null && after.isRunnable();
    if (wasRunnable != isRunnable) {
      SlotTasks slot = index.slot(either.slot());
      index.markRunnable(either.slot(), anyRunnable(slot));
      if (!isRunnable || isOutdated(either)) {
        Tables.mark(index.outdated, either.slot(), anyOutdated(slot));
      }
    } else if (before != null
        && isRunnable
        && TaskTemplate.lacksImage(before) != TaskTemplate.lacksImage(either)
        && isOutdated(before) != isOutdated(either)) {
      Tables.mark(index.outdated, either.slot(), anyOutdated(index.slot(either.slot())));
    }
  }

  /** Returns 1 if the task is runnable and in {@code state}, and otherwise 0. */
  private static int count(@Nullable Task task, TaskState state) {
    return task != null && task.isRunnable() && task.state() == state ? 1 : 0;
  }

  /** A task and its stand-in can both complete, and are one completion. */
  private boolean hasOtherCompleted(SlotTasks slot, Task task) {
    return slot.tasks().stream()
        .anyMatch(id -> !id.equals(task.id()) && count(tasks.get(id), TaskState.COMPLETE) > 0);
  }

  private boolean anyRunnable(SlotTasks slot) {
    for (TaskId id : slot.tasks()) {
      Task task = tasks.get(id);
      if (task != null && task.isRunnable()) {
        return true;
      }
    }
    return false;
  }

  private boolean anyOutdated(SlotTasks slot) {
    for (TaskId id : slot.tasks()) {
      Task task = tasks.get(id);
      if (task != null && task.isRunnable() && isOutdated(task)) {
        return true;
      }
    }
    return false;
  }

  private boolean isOutdated(Task task) {
    Service service = services.get(task.serviceId());
    return service != null && !service.at(task.slot()).template().isCurrent(task);
  }

  private void indexByNode(@Nullable Task before, @Nullable Task after) {
    NodeId was = before == null ? NodeId.NONE : before.node();
    NodeId is = after == null ? NodeId.NONE : after.node();
    boolean moved = !was.equals(is);
    if (before != null && !was.isNone() && moved) {
      tasksOn(was).remove(before);
    }
    if (after != null && !is.isNone()) {
      if (before != null && !moved && sameLoad(before, after)) {
        return;
      }
      NodeTasksBuilder index = tasksOn(is);
      if (moved) {
        index.tasks.put(after.id(), after.id());
      } else if (before != null) {
        index.count(before, -1);
      }
      index.count(after, 1);
      if (failedOrRejected(after) && (before == null || !failedOrRejected(before))) {
        index.failed(after, at);
      }
    }
  }

  private static boolean sameLoad(Task before, Task after) {
    return before.occupiesNode() == after.occupiesNode()
        && before.isRunnable() == after.isRunnable()
        && failedOrRejected(before) == failedOrRejected(after);
  }

  private static boolean failedOrRejected(Task task) {
    return task.state() == TaskState.FAILED || task.state() == TaskState.REJECTED;
  }
}
