package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.client.command.stack.StackRmCommand;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.project.ProjectOutline;
import dev.swarm.compose.sync.ProjectCopies;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.host.HeldNameRelease;
import dev.swarm.v1.ProjectDirectory;
import dev.swarm.v1.UpdateProjectRequest;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Implements {@code swarm compose down}. */
public final class ComposeDownCommand {
  private ComposeDownCommand() {}

  public static Command command() {
    return Command.of(
        "compose down",
        "[SERVICE...]",
        0,
        Command.ANY,
        "Remove a project's stack or some of its services, and keep the volumes",
        ComposeInvocation.flags(
            List.of(
                Flag.toggle(
                    "forget",
                    "Also forget the project's image digests, and where its directories are"),
                Flag.toggle(
                    "remove-orphans",
                    "With SERVICE, also remove services that are no longer in the Compose files"),
                ComposeInvocation.timeoutFlag(),
                Flag.toggle(
                        "volumes",
                        "Also delete the declared and anonymous volumes, except external ones")
                    .withLetter('v'),
                DataPrompt.flag())),
        ComposeDownCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> names)
      throws IOException {
    ComposeInvocation compose = new ComposeInvocation(context, flags);
    if (flags.on("forget")) {
      if (!names.isEmpty()) {
        throw UsageError.conflict("--forget applies to the whole project; omit the services");
      }
      context.requireNativeManagers("use --forget");
    }
    // The file says which volumes may be deleted.
    DeployedProject project =
        DeployedProject.of(
            compose,
            flags.has("file") || flags.on("volumes")
                ? Optional.of(compose.read(_ -> {}))
                : compose.readIfPresent());

    List<Service> services =
        project.select(flags.on("remove-orphans") ? withOrphans(project, names) : names);
    ComposeRemoval removal = new ComposeRemoval(project);
    Predicate<String> owned = ownedVolumes(project, names);
    if (flags.on("volumes")) {
      removal.requireAdmin();
      DataPrompt prompt = DataPrompt.of(context, flags);
      Optional<String> loss = prompt.mayAsk() ? removal.loss(owned) : Optional.empty();
      if (loss.isPresent()) {
        prompt.confirm(loss.get());
      }
    }
    RemoteProjectCluster cluster = new RemoteProjectCluster(context, project.stack(), flags, false);
    UpdateProjectRequest.Builder forget =
        UpdateProjectRequest.newBuilder().setStack(project.stack());
    if (flags.on("forget")) {
      // This changes nothing, but fails early for a user who is not an admin.
      cluster.updateProject(
          forget.setDirectory(cluster.volumes().getProject().getDirectory()).build());
    }
    compose.setStopTimeout(services);
    boolean whole = services.size() == project.services().size();
    int code =
        whole
            ? StackRmCommand.remove(context, List.of(new StackNamespace(project.stack())), true)
            : removal.removeServices(services);
    if (code != 0) {
      return code;
    }
    project
        .file()
        .ifPresent(file ->
            ProjectCopies.differences(file.contents(), project.stack(), cluster)
                .forEach(cluster::warn));
    if (whole) {
      HeldNameRelease.await(cluster::volumes, new DaemonPoller(context, "the project")::pause);
    }
    if (flags.on("forget")) {
      cluster.updateProject(
          forget
              .setDirectory(ProjectDirectory.getDefaultInstance())
              .setForgetImages(true)
              .setForgetPaths(true)
              .build());
    }
    return removal.removeVolumes(
        owned.and(_ -> flags.on("volumes")),
        owned.or(volume -> whole && volume.startsWith(project.stack() + "_")));
  }

  private static List<String> withOrphans(DeployedProject project, List<String> names) {
    if (names.isEmpty() || project.file().isEmpty()) {
      return names;
    }
    ProjectOutline outline = project.outline().orElseThrow();
    return Stream.concat(
            names.stream(),
            project.services().stream()
                .map(project::shortName)
                .filter(name -> !outline.declares(name)))
        .toList();
  }

  private static Predicate<String> ownedVolumes(DeployedProject project, List<String> names) {
    if (project.file().isEmpty()) {
      return _ -> false;
    }
    ComposeFile file = project.file().get();
    List<ServiceSpec> deployed = project.services().stream().map(Service::getSpec).toList();
    return names.isEmpty()
        ? volume -> file.ownsVolume(project.stack(), deployed, volume)
        : new ProjectOutline(file.contents()).volumesOnlyOf(names, deployed);
  }
}
