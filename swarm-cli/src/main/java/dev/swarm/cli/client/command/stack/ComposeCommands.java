package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.ProjectDeploy;
import dev.swarm.compose.ProjectReader;
import dev.swarm.core.deploy.ResolveImage;
import dev.swarm.core.deploy.StackNamespace;
import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.text.Printable;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.VolumeCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Implements {@code swarm compose up}, {@code config} and {@code down}. */
public final class ComposeCommands {
  private static final List<Flag> PROJECT_FLAGS =
      List.of(
          Flag.list("env-file", "file", "File of variables to use instead of .env"),
          Flag.list(
                  "file",
                  "file",
                  "Compose file, or \"-\" for stdin (default: compose.yaml and its override file)")
              .withLetter('f'),
          StackConfigCommand.profileFlag(),
          Flag.value(
                  "project-directory",
                  "directory",
                  "Base of relative paths (default: the first file's directory)")
              .notEmpty(),
          Flag.value(
                  "project-name",
                  "name",
                  "Name of the project and its stack (default: the directory's name)")
              .withLetter('p')
              .notEmpty());

  private ComposeCommands() {}

  /** Moves the subcommand of {@code compose -f FILE up} before the flags. */
  public static List<String> subcommandFirst(List<String> words) {
    int at = 1;
    while (at < words.size() && words.get(at).startsWith("-")) {
      at +=
          words.get(at).matches("-[fp]|--(file|env-file|profile|project-directory|project-name)")
              ? 2
              : 1;
    }
    List<String> result = new ArrayList<>(words);
    if (at < words.size()) {
      result.add(1, result.remove(at));
    }
    return result;
  }

  private static List<Flag> flags(Stream<Flag> own) {
    return Stream.concat(PROJECT_FLAGS.stream(), own).toList();
  }

  public static Command up() {
    Set<String> shared =
        Set.of(
            "detach",
            "move-volumes",
            "quiet",
            "timeout",
            "rollback-on-failure",
            "with-registry-auth",
            "yes");
    return Command.of(
        "compose up",
        "",
        0,
        0,
        "Build, push and deploy a Compose project as a stack",
        flags(
            Stream.concat(
                StackDeployRequest.flags().stream().filter(flag -> shared.contains(flag.name())),
                Stream.of(
                    Flag.toggle("build", "Accepted for compatibility: images are always built"),
                    Flag.toggle(
                        "dry-run", "Only print the plan, and exit with 2 if there are changes"),
                    Flag.value(
                            "pull",
                            "string",
                            "When to look up newer images (\"always\", \"missing\", \"never\")"
                                + " (default \"missing\")")
                        .withChoices("always", "missing", "never"),
                    Flag.toggle(
                        "remove-orphans",
                        "Remove services that are no longer in the Compose files")))),
        (context, flags, _) -> runUp(context, flags));
  }

  public static Command config() {
    return Command.of(
        "compose config",
        "",
        0,
        0,
        "Validate a Compose project, and print its merged files",
        flags(Stream.of(Flag.toggle("quiet", "Only validate").withLetter('q'))),
        (context, flags, _) -> {
          ComposeFile file = read(context, flags);
          file.warnings().forEach(context::warn);
          var _ = file.toSpec(file.projectName().orElseThrow(), true);
          context.print(flags.on("quiet") ? "" : file.yaml());
          return 0;
        });
  }

  public static Command down() {
    return Command.of(
        "compose down",
        "",
        0,
        0,
        "Remove a Compose project's stack, and keep its volumes",
        flags(
            Stream.of(
                Flag.toggle("volumes", "Also delete the project's volumes, except external ones")
                    .withLetter('v'),
                DataPrompt.flag())),
        (context, flags, _) -> runDown(context, flags));
  }

  private static ComposeFile read(CommandContext context, ParsedFlags flags) throws IOException {
    ProjectReader reader =
        ComposeFile.project(Path.of("")).variables(context.clientEnvironment().environment());
    for (String file : flags.values("file", name -> name)) {
      var _ =
          file.equals("-")
              ? reader.file(context.clientEnvironment().in())
              : reader.file(Path.of(file));
    }
    flags.values("env-file", Path::of).forEach(reader::envFile);
    flags.values("profile", name -> name).forEach(reader::profile);
    flags.value("project-directory", Path::of).ifPresent(reader::directory);
    return reader.name(flags.text("project-name")).read();
  }

  private static int runUp(CommandContext context, ParsedFlags flags) throws IOException {
    DeployPreloader.start();
    ComposeFile file = read(context, flags);
    file.warnings().forEach(context::warn);
    String stack = file.projectName().orElseThrow();
    DeployRequest header =
        StackDeployRequest.pruning(
                StackDeployRequest.header(context, flags, stack), flags.on("remove-orphans"), file)
            .build();
    ResolveImage when =
        switch (flags.text("pull")) {
          case "always" -> ResolveImage.ALWAYS;
          case "never" -> ResolveImage.NEVER;
          default -> ResolveImage.CHANGED;
        };
    context.requireFeatureLevel(FeatureLevel.COMPOSE_PROJECTS, "deploy a Compose project");
    ProjectDeploy deploy =
        new ProjectDeploy(
            file,
            header,
            StackDeployRequest.lookups(context, flags.on("with-registry-auth")),
            when,
            new RemoteProjectCluster(context, stack, flags.on("quiet")));
    (flags.on("dry-run") ? deploy.planNotes() : deploy.mountNotes())
        .forEach(note -> context.line(Printable.of(note)));
    return flags.on("dry-run")
        ? StackPlanCommand.print(context, deploy.request(), deploy.plan(), "")
        : StackDeployCommand.deploy(
            context, flags, deploy.prepare(), DataPrompt.strict(context, flags));
  }

  private static int runDown(CommandContext context, ParsedFlags flags) throws IOException {
    ComposeFile file = read(context, flags);
    String stack = file.projectName().orElseThrow();
    RemoteProjectCluster cluster = new RemoteProjectCluster(context, stack, false);
    if (flags.on("volumes") && !cluster.mayImport()) {
      throw new IOException(
          "cannot remove the volumes of " + stack + ": only an admin may; omit --volumes");
    }
    List<String> names = file.volumeNames(stack);
    DataPrompt prompt = DataPrompt.of(context, flags);
    if (flags.on("volumes") && prompt.mayAsk()) {
      List<String> copies =
          cluster.volumes().getCopiesList().stream()
              .filter(copy -> names.contains(copy.getName()))
              .map(copy -> Printable.of(copy.getName() + " on " + copy.getNodeName()))
              .toList();
      if (!copies.isEmpty()) {
        prompt.confirm("This deletes the data in volume " + String.join(", ", copies) + ".");
      }
    }
    int code = StackRmCommand.remove(context, List.of(new StackNamespace(stack)), true);
    if (code != 0 || names.isEmpty()) {
      return code;
    }
    ListVolumesResponse listing = cluster.volumes();
    listing.getWarningsList().forEach(context::warn);
    for (VolumeCopy copy : listing.getCopiesList()) {
      if (names.contains(copy.getName())) {
        context.line(
            Printable.of(
                "%s volume %s on %s"
                    .formatted(
                        flags.on("volumes") ? "Removing" : "Keeping",
                        copy.getName(),
                        copy.getNodeName())));
        if (flags.on("volumes")) {
          code |=
              context.forEach(
                  List.of(copy.getName()),
                  name ->
                      context
                          .api()
                          .delete(
                              RequestTarget.of("swarm", "volumes", name)
                                  .with("node", copy.getNodeId())));
        }
      }
    }
    return code;
  }
}
