package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.exec.ExecCommand;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.ProgressDisplay;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.project.ProjectStops;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.progress.NodeProgress;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** Implements {@code swarm compose stop} and {@code kill}. */
public final class ComposeStopCommands {
  /** The exit code of a shell whose signal has ended its container. */
  private static final int KILLED_WITH_CONTAINER = 137;

  private ComposeStopCommands() {}

  public static Command stop() {
    return Command.of(
        "compose stop",
        "[SERVICE...]",
        0,
        Command.ANY,
        "Stop a project's services, and keep them with their volumes",
        ComposeInvocation.flags(List.of(ComposeInvocation.timeoutFlag())),
        (context, flags, names) -> {
          DeployedProject project = DeployedProject.of(context, flags);
          List<Service> services = stoppable(project.select(names));
          if (services.isEmpty()) {
            context.warn("Nothing to do: no service can be stopped, and jobs end by themselves.");
          }
          for (List<Service> stage : project.stages(services).reversed()) {
            project.compose().setStopTimeout(stage);
            stopAll(project, stage, "stopped");
          }
          return 0;
        });
  }

  public static Command kill() {
    return Command.of(
        "compose kill",
        "[SERVICE...]",
        0,
        Command.ANY,
        "Stop a project's services immediately, or send them a signal",
        ComposeInvocation.flags(
            List.of(
                Flag.value(
                        "signal",
                        "signal",
                        "Signal to send; all but SIGKILL need sh in the image (default SIGKILL)")
                    .withLetter('s'))),
        ComposeStopCommands::runKill);
  }

  private static int runKill(CommandContext context, ParsedFlags flags, List<String> names)
      throws IOException {
    String signal = flags.value("signal", ComposeStopCommands::signal).orElse("KILL");
    DeployedProject project = DeployedProject.of(context, flags);
    List<Service> services = project.select(names);
    if (!signal.matches("KILL|9")) {
      return send(project, services, signal);
    }
    List<Task> tasks = project.tasks(services);
    List<Service> running =
        services.stream().filter(service -> !ProjectStops.hasEnded(service, tasks)).toList();
    project.compose().setStopTimeout(stoppable(running), 0);
    stopAll(project, stoppable(running), "killed");
    running.stream()
        .filter(service -> !ProjectStops.canStop(service.getSpec()))
        .map(project::shortName)
        .forEach(job ->
            context.warn(
                "%1$s: a job cannot be stopped; remove it with 'swarm compose rm --stop %1$s'"
                    .formatted(job)));
    return 0;
  }

  /**
   * Parses a signal's name. Rejects SIGSTOP, because the signal is sent from inside the container,
   * where the first process is immune to it.
   */
  private static String signal(String text) {
    String name = text.toUpperCase(Locale.ROOT).replaceFirst("^SIG", "");
    if (!name.matches("[A-Z1-9][A-Z0-9+-]*") || name.matches("STOP|19")) {
      throw new InvalidValueException("a signal other than SIGSTOP, such as SIGHUP", text);
    }
    return name;
  }

  private static int send(DeployedProject project, List<Service> services, String signal)
      throws IOException {
    for (Service service : services) {
      // The signal goes to process 1, which outside a container would be the host's init.
      if (!service.getSpec().getTask().hasContainer()) {
        throw new IOException(
            "cannot send a signal to %s: it has no container; use 'swarm compose restart'"
                .formatted(project.shortName(service)));
      }
    }
    int code = 0;
    for (Task task : project.tasks(services)) {
      if (task.getStatus().getState() == TaskState.RUNNING) {
        int result =
            ComposeInvocation.run(
                project.compose().context(),
                ExecCommand.command(),
                List.of(task.getId(), "sh", "-c", "kill -" + signal + " 1"));
        code |= result == 0 || result == KILLED_WITH_CONTAINER ? 0 : 1;
      }
    }
    return code;
  }

  private static List<Service> stoppable(List<Service> services) {
    return services.stream().filter(service -> ProjectStops.canStop(service.getSpec())).toList();
  }

  static void stopAll(DeployedProject project, List<Service> services, String outcome)
      throws IOException {
    ComposeInvocation compose = project.compose();
    for (Service service : services) {
      var _ = compose.edit(service, ProjectStops::stop);
    }
    DaemonPoller poller = new DaemonPoller(compose.context(), "tasks to stop");
    ProgressDisplay display = ProgressDisplay.of(compose.context(), false);
    var _ =
        poller.await(
            () -> project.tasks(services),
            tasks -> poller.explain(display, NodeProgress.stopped(tasks)));
    services.forEach(service -> project.report(service, outcome));
  }
}
