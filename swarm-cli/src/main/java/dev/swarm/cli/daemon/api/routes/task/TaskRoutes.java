package dev.swarm.cli.daemon.api.routes.task;

import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.QueryFilters;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.json.TaskJsonMappings;
import dev.swarm.cli.json.TaskListJsonWriter;
import dev.swarm.core.model.spec.HiddenValues;
import docker.swarmkit.v1.ListTasksRequest;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** Lists and inspects tasks under {@code /tasks}. */
public final class TaskRoutes {
  private static final Set<String> FILTERS =
      Set.of("name", "id", "label", "service", "node", "desired-state", "runtime", "_up-to-date");

  /** The task runtimes listed by default. Excludes standalone containers' network attachments. */
  private static final List<String> RUNTIMES = List.of("container", "process", "");

  private final LeaderGrpcClient swarm;

  public TaskRoutes(LeaderGrpcClient swarm) {
    this.swarm = swarm;
  }

  public void list(ApiExchange apiExchange) throws IOException {
    QueryFilters filters = QueryFilters.of(apiExchange, FILTERS);
    var wanted =
        ListTasksRequest.Filters.newBuilder()
            .addAllNamePrefixes(filters.get("name"))
            .addAllIdPrefixes(filters.get("id"))
            .putAllLabels(filters.pairs("label"))
            .addAllRuntimes(filters.has("runtime") ? filters.get("runtime") : RUNTIMES)
            .setUpToDate(!filters.get("_up-to-date").isEmpty());
    filters
        .numbers("desired-state", TaskState.getDescriptor())
        .forEach(wanted::addDesiredStatesValue);
    for (String service : filters.get("service")) {
      wanted.addServiceIds(swarm.service(service, false).getId());
    }
    for (String node : filters.get("node")) {
      wanted.addNodeIds(swarm.node(node).getId());
    }
    var request = ListTasksRequest.newBuilder().setFilters(wanted).build();
    List<Task> tasks = swarm.control().listTasks(request).getTasksList();
    List<Task> shown = apiExchange.strictFlag("hideValues") ? HiddenValues.inTasks(tasks) : tasks;
    apiExchange.replyJson(out -> TaskListJsonWriter.write(shown, out));
  }

  public void inspect(ApiExchange apiExchange) throws IOException {
    apiExchange.reply(200, TaskJsonMappings.TASK.write(swarm.task(apiExchange.variable("id"))));
  }
}
