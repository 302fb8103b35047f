package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.host.wording.JavaReports;
import docker.swarmkit.v1.ControlGrpc.ControlBlockingStub;
import docker.swarmkit.v1.GetTaskRequest;
import docker.swarmkit.v1.ListTasksRequest;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.Task;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The operations on tasks. Lists include the finished tasks that the swarm keeps as history. A task
 * has its service's labels, and a name such as {@code web.1.ID}.
 */
@PublicApi
public final class Tasks extends SwarmObjects<Task> {
  Tasks(RetryingManagerConnection retryingManagerConnection) {
    super(retryingManagerConnection, "task", Task.class, Task::getId);
  }

  @Override
  Task fetch(ControlBlockingStub control, String id) {
    return JavaReports.of(
        control.getTask(GetTaskRequest.newBuilder().setTaskId(id).build()).getTask());
  }

  @Override
  List<Task> fetch(ControlBlockingStub control, List<String> names, Map<String, String> labels) {
    var request = ListTasksRequest.newBuilder();
    request.getFiltersBuilder().addAllNames(names).putAllLabels(labels);
    return list(control, request.build());
  }

  private static List<Task> list(ControlBlockingStub control, ListTasksRequest request) {
    return control.listTasks(request).getTasksList().stream().map(JavaReports::of).toList();
  }

  /**
   * Returns a service's tasks, like {@code service ps}.
   *
   * @throws NotFoundException if the service does not exist
   */
  public List<Task> ofService(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    String id = new Services(connection).get(nameOrId).getId();
    return matching(filters -> filters.addServiceIds(id));
  }

  /**
   * Returns a node's tasks, like {@code node ps}.
   *
   * @throws NotFoundException if the node does not exist
   */
  public List<Task> onNode(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    String id = new Nodes(connection).get(nameOrId).getId();
    return matching(filters -> filters.addNodeIds(id));
  }

  /** Returns the tasks that match every filter that {@code filters} sets, sorted by ID. */
  public List<Task> matching(Consumer<ListTasksRequest.Filters.Builder> filters) {
    Arguments.notNull("filters", filters);
    var request = ListTasksRequest.newBuilder();
    filters.accept(request.getFiltersBuilder());
    return connection.call(control -> list(control, request.build()));
  }

  /**
   * Reads a task's output.
   *
   * @throws NotFoundException if the task does not exist
   */
  public Feed<LogLine> logs(String nameOrId, LogQuery query) {
    Arguments.notNull("nameOrId", nameOrId, "query", query);
    return LogLineSource.open(
        connection, LogSelector.newBuilder().addTaskIds(get(nameOrId).getId()).build(), query);
  }
}
