package dev.swarm.core.control.task;

import dev.swarm.core.control.ListFilters;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.GetTaskRequest;
import docker.swarmkit.v1.GetTaskResponse;
import docker.swarmkit.v1.ListTasksRequest;
import docker.swarmkit.v1.ListTasksResponse;
import docker.swarmkit.v1.RemoveTaskRequest;
import docker.swarmkit.v1.RemoveTaskResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Handles requests to read, list and remove tasks. */
public final class TaskControl {
  private static final String KIND = "task";
  private static final RemoveTaskResponse REMOVED = RemoveTaskResponse.getDefaultInstance();

  private TaskControl() {}

  public static Verdict<GetTaskResponse> get(Snapshot snapshot, GetTaskRequest request) {
    return snapshot
        .tasks()
        .find(new TaskId(request.getTaskId()))
        .map(task -> TaskViews.wire(task, snapshot, ToWire::network))
        .map(task -> GetTaskResponse.newBuilder().setTask(task).build())
        .map(response -> Verdict.accept(List.of(), same -> response))
        .orElseGet(() -> Verdict.reject(Refuse.notFound(KIND, request.getTaskId())));
  }

  /**
   * Removes a task; it is replaced if its slot is still needed. Its ports, addresses and resources
   * stay reserved until its node reports it stopped. A task that is on no node, or on a Down node,
   * is deleted immediately.
   */
  public static Decision<RemoveTaskResponse> remove(RemoveTaskRequest request) {
    TaskId id = new TaskId(request.getTaskId());
    return (draft, context) ->
        draft
            .tasks()
            .find(id)
            .map(task -> Verdict.accept(removal(task, draft), same -> REMOVED))
            .orElseGet(() -> Verdict.reject(Refuse.notFound(KIND, id.value())));
  }

  private static List<Change> removal(Task task, Snapshot draft) {
    Node node = draft.nodes().get(task.node());
    // An attachment task is deleted immediately, so that its network need not wait for its node.
    boolean stops =
        task.occupiesNode() && node != null && !node.isDown() && !task.serviceId().isNone();
    return List.of(
        stops
            ? Change.AdvanceTask.desire(task.id(), TaskState.REMOVE)
            : new Change.RemoveTask(task.id()));
  }

  /**
   * Lists the tasks that match all filters, sorted by ID. Service and node ID filters use an index;
   * otherwise all tasks are scanned.
   */
  public static ListTasksResponse list(Snapshot snapshot, ListTasksRequest request) {
    ListTasksRequest.Filters filters = request.getFilters();
    ListTasksResponse.Builder response = ListTasksResponse.newBuilder();
    // Tasks share their networks' messages, whose JSON the Engine API then finds by identity.
    Map<String, docker.swarmkit.v1.Network> converted = new HashMap<>();
    Function<Network, docker.swarmkit.v1.Network> networks =
        network -> converted.computeIfAbsent(network.id(), key -> ToWire.network(network));
    candidates(snapshot, filters)
        .filter(task -> matches(task, filters))
        .filter(task -> !filters.getUpToDate() || isUpToDate(snapshot, task))
        .sorted((a, b) -> a.id().compareTo(b.id()))
        .forEach(task -> response.addTasks(TaskViews.wire(task, snapshot, networks)));
    return response.build();
  }

  private static Stream<Task> candidates(Snapshot snapshot, ListTasksRequest.Filters filters) {
    if (filters.getServiceIdsCount() > 0) {
      return filters.getServiceIdsList().stream()
          .distinct()
          .flatMap(id -> TaskViews.of(snapshot, new ServiceId(id)));
    }
    if (filters.getNodeIdsCount() > 0) {
      return filters.getNodeIdsList().stream()
          .distinct()
          .flatMap(id -> snapshot.tasksOnInOrder(new NodeId(id)));
    }
    return snapshot.tasks().stream();
  }

  private static boolean matches(Task task, ListTasksRequest.Filters filters) {
    return ListFilters.startsWith(filters.getIdPrefixesList(), task.id().value())
        && ListFilters.in(filters.getServiceIdsList(), task.serviceId().value())
        && ListFilters.in(filters.getNodeIdsList(), task.node().value())
        && ListFilters.in(filters.getDesiredStatesValueList(), task.desired().number())
        && (filters.getLabelsCount() == 0
            || ListFilters.labels(filters.getLabelsMap(), task.template().service().getLabelsMap()))
        && ListFilters.in(filters.getRuntimesList(), Runtimes.name(task.template().spec()))
        && namesMatch(task, filters);
  }

  private static boolean namesMatch(Task task, ListTasksRequest.Filters filters) {
    if (filters.getNamesCount() == 0 && filters.getNamePrefixesCount() == 0) {
      return true; // avoids building a name for every task
    }
    String name = TaskViews.name(task);
    return ListFilters.in(filters.getNamesList(), name)
        && ListFilters.startsWith(filters.getNamePrefixesList(), name);
  }

  private static boolean isUpToDate(Snapshot snapshot, Task task) {
    return snapshot
        .services()
        .find(task.serviceId())
        .filter(service -> service.template().isCurrent(task))
        .isPresent();
  }
}
