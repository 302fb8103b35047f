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
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.project.DeletedVolumes;
import dev.swarm.compose.project.ProjectOutline;
import dev.swarm.compose.sync.ProjectCopies;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.host.HeldNameRelease;
import dev.swarm.v1.ProjectDirectory;
import dev.swarm.v1.ProjectState;
import dev.swarm.v1.UpdateProjectRequest;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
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
                Flag.value(
                        "rmi",
                        "string",
                        "Also remove the pushed images (\"local\"), and forget the other images'"
                            + " digests (\"all\")")
                    .withChoices("local", "all"),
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
      checkWholeProjectFlag(context, "--forget", names);
    }
    if (flags.has("rmi")) {
      checkWholeProjectFlag(context, "--rmi", names);
    }
    DeployedProject project =
        DeployedProject.of(
            compose,
            flags.has("file") ? Optional.of(compose.read(_ -> {})) : compose.readIfPresent());

    List<Service> services =
        project.select(flags.on("remove-orphans") ? withOrphans(project, names) : names);
    ComposeRemoval removal = new ComposeRemoval(project);
    DeletedVolumes owned = ownedVolumes(project, names, services);
    if (flags.on("volumes")) {
      removal.requireMayDeleteVolumes();
      confirmLoss(DataPrompt.of(context, flags), removal, owned);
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
            ? StackRmCommand.remove(
                context,
                List.of(new StackNamespace(project.stack())),
                StackRmCommand.Wait.EXCEPT_DOWN_NODES)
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
    code =
        removal.removeVolumes(
            flags.on("volumes") ? owned : DeletedVolumes.NONE,
            volume -> owned.has(volume) || (whole && volume.startsWith(project.stack() + "_")));
    if (flags.has("rmi")) {
      code |= removal.removeImages();
    }
    // After a failure, the swarm keeps its record of the project's volumes and images, so that the
    // command can be repeated.
    if (code == 0 && names.isEmpty()) {
      forgetRemoved(project, flags);
    }
    return code;
  }

  private static void checkWholeProjectFlag(CommandContext context, String flag, List<String> names)
      throws IOException {
    if (!names.isEmpty()) {
      throw UsageError.conflict(flag + " applies to the whole project; omit the services");
    }
    context.requireNativeManagers("use " + flag);
  }

  private static void confirmLoss(DataPrompt prompt, ComposeRemoval removal, DeletedVolumes volumes)
      throws IOException {
    if (!prompt.mayAsk()) {
      return;
    }
    Optional<String> loss = removal.loss(volumes);
    if (loss.isPresent()) {
      prompt.confirm(loss.get());
    }
  }

  private static void forgetRemoved(DeployedProject project, ParsedFlags flags) throws IOException {
    UpdateProjectRequest request =
        UpdateProjectRequest.newBuilder()
            .setStack(project.stack())
            .setForgetDeleted(flags.on("volumes"))
            .setForgetImages(flags.text("rmi").equals("all"))
            .build();
    if (request.getForgetDeleted() || request.getForgetImages()) {
      project.cluster().updateProject(request);
    }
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

  private static DeletedVolumes ownedVolumes(
      DeployedProject project, List<String> names, List<Service> removed) throws IOException {
    ParsedFlags flags = project.compose().flags();
    // Without --volumes, the result is only used to list the volumes that are kept. That is not
    // worth a request to the manager.
    ProjectState recorded =
        flags.on("volumes")
            ? project.cluster().volumes().getProject()
            : ProjectState.getDefaultInstance();
    List<ServiceSpec> deployed = specs(project.services().stream());
    Optional<ComposeProject> files = project.file().map(ComposeFile::contents);
    // As in Docker Compose, -p alone means the deployed project, whatever this directory has.
    boolean byName = flags.has("project-name") && !flags.has("file") && recorded.hasVolumes();
    if (files.isPresent() && !byName) {
      DeletedVolumes all = DeletedVolumes.ofFiles(files.get(), recorded, deployed);
      return names.isEmpty()
          ? all
          : all.filter(new ProjectOutline(files.get()).volumesOnlyOf(names, deployed));
    }
    if (flags.on("volumes") && !recorded.hasVolumes() && !deployed.isEmpty()) {
      throw new IOException(
          "cannot remove the volumes of %s without its Compose files: no deploy has recorded them; name the files with -f, or omit --volumes"
              .formatted(project.stack()));
    }
    DeletedVolumes all = DeletedVolumes.ofRecord(recorded, deployed, files);
    Stream<Service> remaining =
        project.services().stream().filter(service -> !removed.contains(service));
    return names.isEmpty() ? all : all.onlyOf(specs(removed.stream()), specs(remaining));
  }

  private static List<ServiceSpec> specs(Stream<Service> services) {
    return services.map(Service::getSpec).toList();
  }
}
