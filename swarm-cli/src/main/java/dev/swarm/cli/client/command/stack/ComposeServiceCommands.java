package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.service.ServiceLogPrinter;
import dev.swarm.cli.client.command.task.TaskListPrinter;
import dev.swarm.cli.http.ApiClient;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.json.TaskJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.deploy.StackNamespace;
import dev.swarm.core.text.InvalidValueException;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Implements the {@code swarm compose} commands that are other commands with short service names.
 */
public final class ComposeServiceCommands {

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
          DeployPreloader.start();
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
    api.prefetch(List.of(compose.fetcher(stack).target("services", Json.object()), tasks));
    List<Service> services = compose.services(stack, names);
    Set<String> selected = ids(services);

    List<JsonNode> listed = new ArrayList<>();
    Set<String> serviceIds = new HashSet<>();
    for (JsonNode json : api.get(tasks)) {
      Task task = TaskJsonMappings.TASK.readResponse(Task.class, json);
      if (selected.contains(task.getServiceId())
          && (statuses.isEmpty() || statuses.contains(statusOf(task)))) {
        listed.add(json);
        serviceIds.add(task.getServiceId());
      }
    }
    if (flags.on("services")) {
      services.stream()
          .filter(
              service ->
                  (flags.on("all") && statuses.isEmpty()) || serviceIds.contains(service.getId()))
          .map(ComposeInvocation::nameOf)
          .map(new StackNamespace(stack)::descope)
          .forEach(compose.context()::line);
    } else {
      TaskListPrinter.print(compose.context(), flags, listed);
    }
    return 0;
  }

  private static Set<String> ids(List<Service> services) {
    return services.stream().map(Service::getId).collect(Collectors.toSet());
  }

  private static String status(String text) {
    if (!text.matches("created|running|exited")) {
      throw new InvalidValueException("the status created, running or exited", text);
    }
    return text;
  }

  private static String statusOf(Task task) {
    int state = task.getStatus().getState().getNumber();
    return state < TaskState.RUNNING_VALUE
        ? "created"
        : state == TaskState.RUNNING_VALUE ? "running" : "exited";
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
            new ServiceLogPrinter(compose.context(), compose.flags()).printStack(stack, all, ids);
          }
          return 0;
        });
  }
}
