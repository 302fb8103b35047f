package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.exec.ExecCommand;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.LocalTerminal;
import dev.swarm.cli.client.command.framework.ProgressDisplay;
import dev.swarm.cli.client.command.service.ServiceLogPrinter;
import dev.swarm.cli.client.command.service.ServiceWaiter;
import dev.swarm.cli.client.command.task.TaskListPrinter;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.json.TaskJsonMappings;
import dev.swarm.cli.json.TaskMoveJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ProjectStops;
import dev.swarm.core.deploy.StackNamespace;
import dev.swarm.core.progress.NodeProgress;
import dev.swarm.core.text.NumberParser;
import dev.swarm.v1.MovePlan;
import dev.swarm.v1.ServiceProgressRequest;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Implements the {@code swarm compose} commands that are other commands with short service names.
 */
public final class ComposeServiceCommands {
  /** The feature level from which the managers can start only the exited tasks. */
  private static final int START_EXITED_LEVEL = 9;

  private interface Action {
    int run(ComposeInvocation compose, String stack, List<Service> services) throws IOException;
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
          String stack = compose.stack();
          return action.run(compose, stack, compose.services(stack, names));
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
    flags.add(Flag.toggle("all", "Also list the tasks that have ended").withLetter('a'));
    return command(
        "ps",
        "List a project's tasks",
        flags,
        (compose, stack, services) -> {
          TaskListPrinter.print(
              compose.context(),
              compose.flags(),
              compose.tasks(stack, services, compose.flags().on("all")));
          return 0;
        });
  }

  public static Command logs() {
    return command(
        "logs",
        "Fetch the logs of a project's services",
        ServiceLogPrinter.flags(),
        (compose, stack, services) -> {
          Set<String> ids = services.stream().map(Service::getId).collect(Collectors.toSet());
          if (!ids.isEmpty()) {
            new ServiceLogPrinter(compose.context(), compose.flags())
                .printStack(stack, compose.fetcher(stack).all("services"), ids);
          }
          return 0;
        });
  }

  public static Command exec() {
    return Command.of(
            "compose exec",
            "SERVICE COMMAND [ARG...]",
            2,
            Command.ANY,
            "Run a command in a running task of a project",
            ComposeInvocation.flags(
                List.of(
                    indexFlag(),
                    Flag.toggle("interactive", "Send standard input to the command (default true)")
                        .withLetter('i'),
                    Flag.toggle("no-tty", "Give the command no pseudo-terminal").withLetter('T'),
                    Flag.toggle("tty", "Give the command a pseudo-terminal (default on a terminal)")
                        .withLetter('t'))),
            (context, flags, operands) -> {
              boolean input = !flags.has("interactive") || flags.on("interactive");
              boolean terminal =
                  context.clientEnvironment().terminal() && LocalTerminal.settings().isPresent();
              List<String> words = new ArrayList<>();
              words.add("--interactive=" + input);
              words.add(
                  "--tty="
                      + (!flags.on("no-tty") && (flags.has("tty") ? flags.on("tty") : terminal)));
              words.add(target(new ComposeInvocation(context, flags), operands.getFirst()));
              words.addAll(operands.subList(1, operands.size()));
              return ComposeInvocation.run(context, ExecCommand.command(), words);
            })
        .withFlagsFirst();
  }

  static Flag indexFlag() {
    return Flag.value("index", "number", "The replica, if the service has several");
  }

  /** Returns the target of an exec. */
  static String target(ComposeInvocation compose, String service) throws IOException {
    return new StackNamespace(compose.stack()).scope(service)
        + compose.flags().value("index", NumberParser::uint).map(index -> "." + index).orElse("");
  }

  public static Command stop() {
    return command(
        "stop",
        "Stop a project's services, and keep them with their volumes",
        List.of(ComposeInvocation.timeoutFlag()),
        (compose, stack, all) -> {
          stop(compose, stack, all);
          return 0;
        });
  }

  static void stop(ComposeInvocation compose, String stack, List<Service> services)
      throws IOException {
    for (List<Service> stage : stages(compose, stack, services).reversed()) {
      stopStage(compose, stack, stage);
    }
  }

  private static void stopStage(ComposeInvocation compose, String stack, List<Service> services)
      throws IOException {
    compose.setStopTimeout(services);
    for (Service service : services) {
      var _ = compose.edit(service, ProjectStops::stop);
    }
    DaemonPoller poller = new DaemonPoller(compose.context(), "tasks to stop");
    ProgressDisplay display = ProgressDisplay.of(compose.context(), false);
    var _ =
        poller.await(
            () ->
                TaskJsonMappings.TASK.readResponses(
                    Task.class, compose.tasks(stack, services, true)),
            tasks -> poller.explain(display, NodeProgress.stopped(tasks)));
    services.forEach(service -> report(compose, stack, service, "stopped"));
  }

  /** Groups the services that can be stopped, with dependencies before their users. */
  private static List<List<Service>> stages(
      ComposeInvocation compose, String stack, List<Service> services) {
    Map<String, Integer> order = startOrder(compose);
    Map<Integer, List<Service>> stages = new TreeMap<>();
    for (Service service : stoppable(services)) {
      String name = new StackNamespace(stack).descope(ComposeInvocation.nameOf(service));
      stages.computeIfAbsent(order.getOrDefault(name, 0), _ -> new ArrayList<>()).add(service);
    }
    return List.copyOf(stages.values());
  }

  private static Map<String, Integer> startOrder(ComposeInvocation compose) {
    try {
      return ProjectStops.startOrder(compose.readLocally(compose.directory(), _ -> {}));
    } catch (IOException | ComposeError e) {
      return Map.of(); // with -p, these commands need no file
    }
  }

  private static List<Service> stoppable(List<Service> services) {
    return services.stream().filter(service -> ProjectStops.canStop(service.getSpec())).toList();
  }

  public static Command start() {
    return command(
        "start",
        "Start a project's stopped or exited services",
        List.of(),
        (compose, stack, services) -> start(compose, stack, services, false));
  }

  public static Command restart() {
    return command(
        "restart",
        "Restart a project's services, without deploying changes",
        List.of(ComposeInvocation.timeoutFlag()),
        (compose, stack, services) -> start(compose, stack, services, true));
  }

  private static int start(
      ComposeInvocation compose, String stack, List<Service> services, boolean running)
      throws IOException {
    int code = 0;
    for (List<Service> stage : stages(compose, stack, services)) {
      code |= startStage(compose, stack, stage, running);
    }
    return code;
  }

  private static int startStage(
      ComposeInvocation compose, String stack, List<Service> services, boolean running)
      throws IOException {
    if (running) {
      compose.setStopTimeout(services);
    }
    List<ServiceWaiter.Watched> changed = new ArrayList<>();
    for (Service service : services) {
      if (!running
          && !ProjectStops.isStopped(service.getSpec())
          && compose.context().featureLevel() >= START_EXITED_LEVEL) {
        if (startExited(compose, service)) {
          changed.add(unchanged(service));
          report(compose, stack, service, "starting");
        }
      } else if (running
          || compose.tasks(stack, List.of(service), false).size()
              < Math.max(1, service.getSpec().getReplicated().getReplicas())) {
        changed.add(compose.edit(service, ProjectStops::start));
        report(compose, stack, service, running ? "restarting" : "starting");
      }
    }
    return ServiceWaiter.await(compose.context(), changed, true);
  }

  /** Waits for the present spec, even if a rollback has restored it. */
  private static ServiceWaiter.Watched unchanged(Service service) {
    return new ServiceWaiter.Watched(
        ComposeInvocation.nameOf(service),
        ServiceProgressRequest.newBuilder()
            .setServiceId(service.getId())
            .setSince(service.getMeta().getVersion().getIndex())
            .setExpectsRollback(true)
            .build());
  }

  /** Returns whether any task had exited. */
  private static boolean startExited(ComposeInvocation compose, Service service)
      throws IOException {
    RequestTarget target =
        RequestTarget.of("services", service.getId(), "restart").with("exited", "true");
    return TaskMoveJsonMappings.PLAN
            .readResponse(MovePlan.class, compose.context().api().post(target, null))
            .getMovesCount()
        > 0;
  }

  private static void report(
      ComposeInvocation compose, String stack, Service service, String what) {
    compose
        .context()
        .line(new StackNamespace(stack).descope(ComposeInvocation.nameOf(service)) + ": " + what);
  }
}
