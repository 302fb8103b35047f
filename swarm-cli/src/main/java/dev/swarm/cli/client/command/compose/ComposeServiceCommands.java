package dev.swarm.cli.client.command.compose;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.service.ServiceLogPrinter;
import dev.swarm.cli.client.command.stack.StackLsCommand;
import dev.swarm.cli.client.command.task.TaskListPrinter;
import dev.swarm.cli.client.render.TaskTableFormatter;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews.Named;
import dev.swarm.cli.json.ApiViews.TaskView;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.InvalidValueException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Implements the {@code swarm compose} commands that are other commands with short service names.
 * They avoid protobuf, whose initialization would double their CPU time.
 */
public final class ComposeServiceCommands {

  private static final Set<String> ENDED =
      Set.of("complete", "shutdown", "failed", "rejected", "remove", "orphaned");

  private interface Action {
    int run(ComposeInvocation compose, String stack, List<String> names) throws IOException;
  }

  private ComposeServiceCommands() {}

  private static Command command(String verb, String summary, List<Flag> own, Action action) {
    return Command.of(
        "compose " + verb,
        "[SERVICE...]",
        0,
        Command.ANY,
        summary,
        ComposeInvocation.flags(own),
        (context, flags, names) -> {
          ComposeInvocation compose = new ComposeInvocation(context, flags);
          return action.run(compose, compose.stack(), names);
        });
  }

  public static Command ls() {
    Command stacks = StackLsCommand.command();
    return Command.of(
        "compose ls", "", 0, 0, "List projects and other stacks", stacks.flags(), stacks.action());
  }

  public static Command ps() {
    List<Flag> flags = new ArrayList<>(TaskListPrinter.flags());
    flags.removeIf(flag -> flag.name().equals("filter"));
    flags.add(Flag.list("filter", "status=STATUS", "Like --status"));
    flags.add(Flag.toggle("services", "Only print the names of the listed tasks' services"));
    flags.add(
        Flag.list(
            "status",
            "status",
            "Only list the tasks that are \"created\", \"running\" or \"exited\""));
    flags.add(Flag.toggle("all", "Also list the tasks that have ended").withLetter('a'));
    return command("ps", "List a project's tasks", flags, ComposeServiceCommands::runPs);
  }

  private static int runPs(ComposeInvocation compose, String stack, List<String> names)
      throws IOException {
    ParsedFlags flags = compose.flags();
    List<String> statuses = new ArrayList<>(flags.values("status", ComposeServiceCommands::status));
    statuses.addAll(flags.values("filter", text -> status(text.replaceFirst("^status=", ""))));

    ApiClient api = compose.context().api();
    RequestTarget tasks =
        compose.tasksTarget(stack, Json.object(), flags.on("all") || !statuses.isEmpty());
    RequestTarget all = compose.fetcher(stack).target("services", Json.object());
    api.prefetch(List.of(all, tasks));
    List<JsonNode> services = ComposeInvocation.servicesIn(api.get(all), stack, names);
    Set<String> selected = ids(services);

    List<JsonNode> listed = new ArrayList<>();
    Set<String> serviceIds = new HashSet<>();
    for (JsonNode json : api.get(tasks)) {
      String serviceId = RecordJson.readResponse(TaskView.class, json).serviceId();
      if (selected.contains(serviceId)
          && (statuses.isEmpty() || statuses.contains(statusOf(json)))) {
        listed.add(json);
        serviceIds.add(serviceId);
      }
    }
    if (flags.on("services")) {
      services.stream()
          .filter(service ->
              (flags.on("all") && statuses.isEmpty())
                  || serviceIds.contains(Named.of(service).id()))
          .map(service -> Named.of(service).shortName())
          .forEach(compose.context()::line);
    } else {
      Optional<RequestTarget> stats =
          flags.on("quiet") || serviceIds.isEmpty()
              ? Optional.empty()
              : Optional.of(healthTarget(serviceIds));
      TaskListPrinter.print(
          compose.context(),
          flags,
          listed,
          services,
          stats.stream().toList(),
          options ->
              TaskTableFormatter.renderProject(
                  listed,
                  options,
                  services,
                  stats.map(target -> health(api, target)).orElse(Map.of())));
    }
    return 0;
  }

  private static RequestTarget healthTarget(Set<String> serviceIds) {
    RequestTarget target =
        RequestTarget.of("swarm", "stats").with("tasks", "1").with("health", "1");
    for (String id : serviceIds) {
      target = target.with("service", id);
    }
    return target;
  }

  /** Asks the nodes for the health of the services' tasks, by task ID. */
  private static Map<String, String> health(ApiClient api, RequestTarget target) {
    Map<String, String> health = new HashMap<>();
    try {
      api.get(target)
          .path("Tasks")
          .forEach(task -> health.put(task.path("ID").asText(), task.path("Health").asText()));
      return health;
    } catch (DaemonErrorException unknown) {
      return Map.of(); // the list matters more, and a service may just have been removed
    } catch (IOException e) {
      throw new UncheckedIOException(String.valueOf(e.getMessage()), e);
    }
  }

  private static Set<String> ids(List<JsonNode> services) {
    return services.stream().map(service -> Named.of(service).id()).collect(Collectors.toSet());
  }

  private static String status(String text) {
    if (!text.matches("created|running|exited")) {
      throw new InvalidValueException("the status created, running or exited", text);
    }
    return text;
  }

  private static String statusOf(JsonNode task) {
    String state = task.path("Status").path("State").asText();
    if (ENDED.contains(state)) {
      return "exited";
    }
    return state.equals("running") ? "running" : "created";
  }

  public static Command logs() {
    return command(
        "logs",
        "Fetch the logs of a project's services",
        ServiceLogPrinter.flags(),
        (compose, stack, names) -> {
          JsonNode all = compose.fetcher(stack).all("services");
          Set<String> ids = ids(ComposeInvocation.servicesIn(all, stack, names));
          if (!ids.isEmpty()) {
            new ServiceLogPrinter(compose.context(), compose.flags())
                .mergingStreams()
                .printStack(stack, all, ids);
          }
          return 0;
        });
  }
}
