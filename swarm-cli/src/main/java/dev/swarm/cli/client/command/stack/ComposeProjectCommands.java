package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.json.UserJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.ProjectDeploy;
import dev.swarm.compose.ProjectPull;
import dev.swarm.core.deploy.StackNamespace;
import dev.swarm.core.spec.ProjectLabels;
import dev.swarm.core.text.Printable;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.UserRole;
import dev.swarm.v1.UserSpec;
import dev.swarm.v1.VolumeCopy;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Implements the {@code swarm compose} commands that read the project's files but deploy nothing.
 */
public final class ComposeProjectCommands {
  private ComposeProjectCommands() {}

  public static Command config() {
    return Command.of(
        "compose config",
        "",
        0,
        0,
        "Validate a Compose project, and print its merged files",
        ComposeInvocation.flags(
            List.of(
                Flag.toggle("quiet", "Only validate").withLetter('q'),
                Flag.toggle("services", "Only print the names of the active services"))),
        (context, flags, _) -> {
          ComposeInvocation compose = new ComposeInvocation(context, flags);
          ComposeFile file = compose.readLocally(compose.directory(), _ -> {});
          file.warnings().forEach(context::warn);
          var _ = file.toSpec(ComposeInvocation.nameOf(file), true);
          if (flags.on("services")) {
            file.serviceNames().forEach(context::line);
          } else if (!flags.on("quiet")) {
            context.print(file.yaml());
          }
          return 0;
        });
  }

  public static Command build() {
    return Command.of(
        "compose build",
        "[SERVICE...]",
        0,
        Command.ANY,
        "Build a project's images for the swarm's nodes, without deploying them",
        ComposeInvocation.flags(List.of(Flag.toggle("quiet", "Print only errors").withLetter('q'))),
        (context, flags, services) -> {
          ComposeFile file = only(new ComposeInvocation(context, flags), services);
          var _ =
              ProjectDeploy.build(
                  file,
                  new RemoteProjectCluster(context, ComposeInvocation.nameOf(file), flags, true));
          return 0;
        });
  }

  private static ComposeFile only(ComposeInvocation compose, List<String> services)
      throws IOException {
    return compose.read(reader -> services.forEach(reader.withoutDependencies()::service));
  }

  public static Command pull() {
    return Command.of(
        "compose pull",
        "[SERVICE...]",
        0,
        Command.ANY,
        "Look up newer images, which the next 'up' rolls out",
        ComposeInvocation.flags(
            List.of(
                Flag.toggle("quiet", "Print only errors").withLetter('q'),
                Flag.toggle("with-registry-auth", "Use this user's registry credentials"))),
        ComposeProjectCommands::runPull);
  }

  private static int runPull(CommandContext context, ParsedFlags flags, List<String> services)
      throws IOException {
    ComposeInvocation compose = new ComposeInvocation(context, flags);
    ComposeFile file = only(compose, services);
    String stack = ComposeInvocation.nameOf(file);
    ProjectPull pull =
        new ProjectPull(
            file,
            StackDeployRequest.lookups(context, flags.on("with-registry-auth")),
            new RemoteProjectCluster(context, stack, flags, false));
    for (Service service : compose.services(stack, List.of())) {
      if (pull.isOutdated(service.getSpec())) {
        var _ =
            compose.edit(
                service,
                spec -> spec.getAnnotationsBuilder().putLabels(ProjectLabels.PULLED, "true"));
      }
    }
    pull.forgetImages();
    if (!flags.on("quiet")) {
      pull.notes().forEach(context::line);
    }
    pull.failures().forEach(failure -> context.warn(Printable.of(failure)));
    return pull.failures().isEmpty() ? 0 : 1;
  }

  public static Command down() {
    return Command.of(
        "compose down",
        "",
        0,
        0,
        "Remove a Compose project's stack, and keep its volumes",
        ComposeInvocation.flags(
            List.of(
                Flag.toggle(
                    "remove-orphans",
                    "Accepted for compatibility: the whole stack is always removed"),
                ComposeInvocation.timeoutFlag(),
                Flag.toggle(
                        "volumes",
                        "Also delete the declared and anonymous volumes, except external ones")
                    .withLetter('v'),
                DataPrompt.flag())),
        (context, flags, _) -> runDown(context, flags));
  }

  private static int runDown(CommandContext context, ParsedFlags flags) throws IOException {
    ComposeInvocation compose = new ComposeInvocation(context, flags);
    Optional<ComposeFile> file = fileForDown(compose);
    String stack = file.isPresent() ? ComposeInvocation.nameOf(file.get()) : compose.stack();
    RemoteProjectCluster cluster = new RemoteProjectCluster(context, stack, flags, false);
    if (flags.on("volumes") && !isAdmin(context)) {
      throw new IOException(
          "cannot remove the volumes of " + stack + ": only an admin may; omit --volumes");
    }
    List<Service> services = compose.services(stack, List.of());
    List<ServiceSpec> deployed = services.stream().map(Service::getSpec).toList();
    Predicate<VolumeCopy> owned =
        copy -> file.isPresent() && file.get().ownsVolume(stack, deployed, copy.getName());
    Predicate<VolumeCopy> deleted = owned.and(_ -> flags.on("volumes"));
    DataPrompt prompt = DataPrompt.of(context, flags);
    if (flags.on("volumes") && prompt.mayAsk()) {
      List<String> copies =
          cluster.volumes().getCopiesList().stream()
              .filter(deleted)
              .map(ComposeProjectCommands::describe)
              .toList();
      if (!copies.isEmpty()) {
        prompt.confirm("This deletes the data in volume " + String.join(", ", copies) + ".");
      }
    }
    compose.setStopTimeout(services);
    int code = StackRmCommand.remove(context, List.of(new StackNamespace(stack)), true);
    if (code != 0) {
      return code;
    }
    ListVolumesResponse listing = cluster.volumes();
    listing.getWarningsList().forEach(context::warn);
    for (VolumeCopy copy : listing.getCopiesList()) {
      if (deleted.test(copy)) {
        context.line("Removing volume " + describe(copy));
        code |=
            context.forEach(
                List.of(copy.getName()),
                name ->
                    context
                        .api()
                        .delete(
                            RequestTarget.of("swarm", "volumes", name)
                                .with("node", copy.getNodeId())));
      } else if (owned.test(copy) || copy.getName().startsWith(stack + "_")) {
        context.line("Keeping volume " + describe(copy));
      }
    }
    return code;
  }

  /** With {@code -p}, only {@code --volumes} needs the file, which says what may be deleted. */
  private static Optional<ComposeFile> fileForDown(ComposeInvocation compose) throws IOException {
    try {
      return Optional.of(compose.read(_ -> {}));
    } catch (IOException | ComposeError e) {
      ParsedFlags flags = compose.flags();
      if (!flags.has("project-name") || flags.has("file") || flags.on("volumes")) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private static String describe(VolumeCopy copy) {
    return Printable.of(copy.getName() + " on " + copy.getNodeName());
  }

  private static boolean isAdmin(CommandContext context) throws IOException {
    return UserJsonMappings.SPEC
            .readResponse(UserSpec.class, context.api().get(RequestTarget.of("swarm", "whoami")))
            .getRole()
        == UserRole.USER_ROLE_ADMIN;
  }
}
