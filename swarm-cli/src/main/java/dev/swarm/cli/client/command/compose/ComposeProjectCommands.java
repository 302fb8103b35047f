package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.stack.StackDeployRequest;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.build.ProjectPull;
import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.compose.project.ProjectOutline;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.spec.ProjectLabels;
import docker.swarmkit.v1.Service;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Implements the {@code swarm compose} commands that read the project's files but deploy nothing.
 */
public final class ComposeProjectCommands {
  private static final List<String> LISTS =
      List.of("services", "volumes", "networks", "profiles", "images");

  /** The flags that {@code docker build} gets as they are. */
  private static final List<Flag> BUILD_FLAGS =
      List.of(
          Flag.list("build-arg", "NAME=VALUE", "Set a build argument").notEmpty(),
          Flag.toggle("no-cache", "Do not use the build cache"),
          Flag.toggle("pull", "Pull newer versions of the base images"),
          Flag.list("ssh", "string", "SSH agent socket or keys for the build, such as \"default\"")
              .notEmpty());

  private ComposeProjectCommands() {}

  public static Command config() {
    List<Flag> flags = new ArrayList<>();
    flags.add(
        Flag.value("format", "string", "\"yaml\" or \"json\" (default \"yaml\")")
            .withChoices("yaml", "json"));
    flags.add(Flag.toggle("quiet", "Only validate").withLetter('q'));
    LISTS.forEach(kind -> flags.add(Flag.toggle(kind, "Only print the names of the " + kind)));
    return Command.of(
        "compose config",
        "[SERVICE...]",
        0,
        Command.ANY,
        "Validate a Compose project, and print its merged files",
        ComposeInvocation.flags(flags),
        ComposeProjectCommands::runConfig);
  }

  private static int runConfig(CommandContext context, ParsedFlags flags, List<String> services)
      throws IOException {
    ComposeInvocation compose = new ComposeInvocation(context, flags);
    ComposeFile file =
        compose.readLocally(compose.directory(), reader -> services.forEach(reader::service));
    file.warnings().forEach(context::warn);
    var _ = file.toSpec(ComposeInvocation.nameOf(file), true);
    ProjectOutline outline = new ProjectOutline(file.contents());
    Optional<String> kind = LISTS.stream().filter(flags::on).findFirst();
    if (kind.isPresent()) {
      outline.list(kind.get()).forEach(context::line);
    } else if (!flags.on("quiet")) {
      context.print(flags.text("format").equals("json") ? outline.json() : outline.yaml());
    }
    return 0;
  }

  public static Command build() {
    List<Flag> flags = new ArrayList<>(BUILD_FLAGS);
    flags.add(Flag.toggle("quiet", "Print only errors").withLetter('q'));
    flags.add(
        Flag.toggle("with-dependencies", "Also build the dependencies of the named services"));
    return Command.of(
        "compose build",
        "[SERVICE...]",
        0,
        Command.ANY,
        "Build a project's images for the swarm's nodes, without deploying them",
        ComposeInvocation.flags(flags),
        ComposeProjectCommands::runBuild);
  }

  private static int runBuild(CommandContext context, ParsedFlags flags, List<String> services)
      throws IOException {
    List<String> words = new ArrayList<>();
    for (Flag flag : BUILD_FLAGS) {
      if (flag.kind() == Flag.Kind.LIST) {
        flags.all(flag.name()).forEach(value -> words.add(flag.display() + "=" + value));
      } else if (flags.on(flag.name())) {
        words.add(flag.display());
      }
    }
    ComposeFile file =
        new ComposeInvocation(context, flags)
            .read(reader -> {
              services.forEach(reader.rebuild(words)::service);
              if (!flags.on("with-dependencies")) {
                reader.withoutDependencies();
              }
            });
    RemoteProjectCluster cluster =
        new RemoteProjectCluster(context, ComposeInvocation.nameOf(file), flags, true);
    cluster.prefetch();
    var _ = ProjectDeploy.build(file.contents().withoutMounts(), cluster);
    return 0;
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
            file.contents(),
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
}
