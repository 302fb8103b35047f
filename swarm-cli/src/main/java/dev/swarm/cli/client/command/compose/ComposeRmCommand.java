package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ConfirmationPrompt;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.project.DeletedVolumes;
import dev.swarm.compose.project.ProjectStops;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** Implements {@code swarm compose rm}. */
public final class ComposeRmCommand {
  private ComposeRmCommand() {}

  public static Command command() {
    return Command.of(
        "compose rm",
        "[SERVICE...]",
        0,
        Command.ANY,
        "Remove a project's stopped or exited services",
        ComposeInvocation.flags(
            List.of(
                Flag.toggle("force", "Do not ask for confirmation").withLetter('f'),
                Flag.toggle("stop", "Also stop and remove running services").withLetter('s'),
                Flag.toggle("volumes", "Also delete the services' anonymous volumes")
                    .withLetter('v'))),
        ComposeRmCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> names)
      throws IOException {
    DeployedProject project = DeployedProject.of(context, flags);
    List<Service> selected = project.select(names);
    List<Task> tasks = project.tasks(selected);
    List<Service> services =
        selected.stream()
            .filter(service -> flags.on("stop") || ProjectStops.hasEnded(service, tasks))
            .toList();
    if (services.isEmpty()) {
      context.line("No stopped services");
      return 0;
    }
    ComposeRemoval removal = new ComposeRemoval(project);
    if (flags.on("volumes")) {
      removal.requireMayDeleteVolumes();
    }
    List<ServiceSpec> specs = services.stream().map(Service::getSpec).toList();
    DeletedVolumes anonymous = DeletedVolumes.anonymousOf(specs);
    DeletedVolumes deleted = flags.on("volumes") ? anonymous : DeletedVolumes.NONE;
    if (!flags.on("force")) {
      removal.loss(deleted).ifPresent(context::line);
      String listed = services.stream().map(project::shortName).collect(Collectors.joining(", "));
      if (!ConfirmationPrompt.confirm(context, "Remove " + listed + "?")) {
        return 0;
      }
    }
    int code = removal.removeServices(services);
    return code != 0 ? code : removal.removeVolumes(deleted, anonymous::has);
  }
}
