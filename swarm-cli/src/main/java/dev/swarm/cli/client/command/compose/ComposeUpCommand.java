package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.client.command.stack.DeployPreloader;
import dev.swarm.cli.client.command.stack.DeployWatcher;
import dev.swarm.cli.client.command.stack.StackDeployCommand;
import dev.swarm.cli.client.command.stack.StackDeployRequest;
import dev.swarm.cli.client.command.stack.StackPlanCommand;
import dev.swarm.cli.client.command.stack.StackRequests;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.build.EarlyBuilds;
import dev.swarm.compose.mount.ProjectMode;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.operation.deploy.DeployRequests;
import dev.swarm.v1.DeployRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Implements {@code swarm compose up}. */
public final class ComposeUpCommand {
  private static final Set<String> DEPLOY_FLAGS =
      Set.of(
          "detach",
          "leave-volumes",
          "move-volumes",
          "quiet",
          "timeout",
          "rollback-on-failure",
          "with-registry-auth");

  private ComposeUpCommand() {}

  public static Command command() {
    List<Flag> flags = new ArrayList<>(StackDeployRequest.flags());
    flags.removeIf(flag -> !DEPLOY_FLAGS.contains(flag.name()));
    flags.addAll(fileFlags());
    flags.addAll(
        List.of(
            Flag.toggle(
                "adopt",
                "Take over the project that Docker Compose runs on this node, with its images and"
                    + " data"),
            Flag.toggle("build", "Also rebuild the images that 'compose build' built with flags"),
            Flag.toggle("dry-run", "Only print the plan, and exit with 2 if there are changes"),
            Flag.toggle("force-recreate", "Replace the tasks of unchanged services too"),
            Flag.toggle(
                "in-place",
                "Keep the writable directories on this node, instead of copying them to volumes"),
            Flag.toggle("no-deps", "Do not deploy the dependencies of the named services"),
            Flag.value(
                    "pull",
                    "string",
                    "When to look up newer images (\"always\", \"missing\", \"never\") (default"
                        + " \"missing\")")
                .withChoices("always", "missing", "never"),
            Flag.toggle(
                "remove-orphans", "Remove services that are no longer in the Compose files"),
            Flag.toggle("renew-anon-volumes", "Give the services new anonymous volumes")
                .withLetter('V'),
            Flag.list("scale", "SERVICE=REPLICAS", "Override a service's number of replicas"),
            StackPlanCommand.SHOW_VALUES,
            Flag.toggle("verbose", "Print each mount, build and step"),
            Flag.toggle("wait", "Wait only until the services are healthy, also with --detach"),
            Flag.value("wait-timeout", "seconds", "Like --timeout"),
            Flag.toggle(
                "yes",
                "Accept an adoption, an older version, unsent edits, or a service's separation"
                    + " from its data, without asking")));
    return Command.of(
        "compose up",
        "[SERVICE...]",
        0,
        Command.ANY,
        "Build, push and deploy a Compose project as a stack",
        ComposeInvocation.flags(flags),
        ComposeUpCommand::run);
  }

  static List<Flag> fileFlags() {
    return List.of(
        Flag.list(
            "replace",
            "path",
            "Replace the stopped services' copy of this bind source, and keep the old data"),
        Flag.list("send", "path", "Overwrite the swarm's version of this file or directory"),
        Flag.list("skip", "path", "Keep the volume's version of this file or directory"));
  }

  static ProjectOptions options(ComposeInvocation compose, boolean recreate, boolean renew) {
    return new ProjectOptions(
        recreate,
        renew,
        compose.flags().values("send", compose.directory()::resolve),
        compose.flags().values("skip", compose.directory()::resolve),
        compose.flags().values("replace", compose.directory()::resolve),
        compose.flags().isDeclared("yes") && compose.flags().on("yes"));
  }

  private static ProjectMode mode(ParsedFlags flags) {
    if (flags.on("adopt")) {
      return ProjectMode.ADOPT;
    }
    if (flags.on("in-place")) {
      return ProjectMode.IN_PLACE;
    }
    return flags.on("dry-run") ? ProjectMode.PREVIEW : ProjectMode.STORED;
  }

  private static int run(CommandContext context, ParsedFlags given, List<String> services)
      throws IOException {
    if (given.on("show-values") && !given.on("dry-run")) {
      throw UsageError.conflict("--show-values requires --dry-run");
    }
    DeployPreloader.start();
    ParsedFlags flags = given.on("wait") ? given.without("detach") : given;
    ComposeInvocation compose = new ComposeInvocation(context, flags);
    ComposeFile file = compose.read(reader -> compose.select(reader, services));
    Set<String> warnings = new LinkedHashSet<>(file.warnings());
    try (EarlyBuilds builds = new EarlyBuilds()) {
      if (!flags.on("dry-run") && !flags.on("adopt")) {
        builds.start(file.contents(), Json::fields);
      }
      return deploy(compose, file, builds, warnings);
    } finally {
      warnings.forEach(warning -> context.warn(Printable.lines(warning)));
    }
  }

  private static int deploy(
      ComposeInvocation compose, ComposeFile file, EarlyBuilds builds, Set<String> warnings)
      throws IOException {
    CommandContext context = compose.context();
    ParsedFlags flags = compose.flags();
    String stack = ComposeInvocation.nameOf(file);
    DeployRequest.Builder header =
        StackDeployRequest.pruning(
            StackDeployRequest.header(context, flags, stack), flags.on("remove-orphans"), file);
    flags
        .value("wait-timeout", NumberParser::uint)
        .ifPresent(seconds -> header.getTimeoutBuilder().setSeconds(seconds));
    RemoteProjectCluster cluster =
        new RemoteProjectCluster(context, stack, flags, flags.on("verbose"));
    cluster.prefetch();
    context.requireNativeManagers("deploy a Compose project");
    ProjectDeploy deploy =
        new ProjectDeploy(
            file.contents(),
            header.build(),
            StackDeployRequest.lookups(context, flags.on("with-registry-auth")),
            compose.pullPolicy(),
            options(compose, flags.on("force-recreate"), flags.on("renew-anon-volumes")),
            mode(flags),
            cluster);
    if (deploy.adopts()) {
      warnings.forEach(warning -> context.warn(Printable.lines(warning)));
      warnings.clear();
      return ComposeTakeoverCommands.adopt(compose, deploy, cluster);
    }
    if (flags.on("dry-run")) {
      warnings.addAll(deploy.warnings());
      deploy.planNotes().forEach(note -> context.line(Printable.of(note)));
      return StackPlanCommand.print(context, deploy.request(), deploy.plan(), flags);
    }
    deploy.use(builds);
    DataPrompt prompt = DataPrompt.of(context, flags);
    DeployRequest request = prepare(context, deploy, cluster, prompt);
    warnings.addAll(deploy.warnings());
    if (!flags.on("quiet")) {
      Stream.concat(
              deploy.changes().stream(),
              (flags.on("verbose") ? deploy.mountNotes() : deploy.newVolumeNotes()).stream())
          .forEach(line -> context.line(Printable.of(line)));
    }
    DeployWatcher watcher =
        new DeployWatcher(context, flags.on("quiet"), flags.on("detach"), !flags.on("verbose"));
    if (flags.on("wait") && !request.getRollbackOnFailure()) {
      request = DeployRequests.untilHealthy(request);
      watcher.stopWhenHealthy();
    }
    return StackDeployCommand.deploy(context, request, prompt, watcher, warnings::add);
  }

  /** Checks for a loss of data before anything is pushed or sent. A plan warns of every loss. */
  static DeployRequest prepare(
      CommandContext context, ProjectDeploy deploy, RemoteProjectCluster cluster, DataPrompt prompt)
      throws IOException {
    if (deploy.plan().getWarningsCount() > 0 && !prompt.isConfirmed()) {
      DeployRequest planned = deploy.request().toBuilder().clearInspect().build();
      StackRequests requests = new StackRequests(context, planned.getStack());
      var _ = prompt.sendSpec(requests.target("plan"), target -> requests.plan(target, planned));
    }
    try {
      return deploy.prepare();
    } catch (ComposeError | IOException e) {
      cluster.printWithheld();
      deploy.warningsAfterFailure().forEach(warning -> context.warn(Printable.lines(warning)));
      throw e;
    }
  }
}
