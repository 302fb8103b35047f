package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.exec.ExecClient;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.client.command.stack.DeployWatcher;
import dev.swarm.cli.client.command.stack.StackDeployCommand;
import dev.swarm.cli.client.command.stack.StackDeployRequest;
import dev.swarm.cli.client.command.stack.StackRequests;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.mount.ProjectMode;
import dev.swarm.compose.project.JobMounts;
import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.compose.project.ProjectJob;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.StackService;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Implements {@code swarm compose run}, as a job with a service's settings. */
public final class ComposeRunCommand {
  private ComposeRunCommand() {}

  public static Command command() {
    List<Flag> flags = new ArrayList<>(ComposeUpCommand.fileFlags());
    flags.addAll(ComposeJobOverrides.flags());
    flags.addAll(ComposeExecCommand.streamFlags());
    flags.addAll(
        List.of(
            Flag.toggle("build", "Also rebuild the images that 'compose build' built with flags"),
            Flag.toggle("detach", "Print the job's name, and do not wait").withLetter('d'),
            Flag.toggle("no-deps", "Do not deploy the service's dependencies"),
            Flag.value(
                    "pull",
                    "string",
                    "When to look up newer images (\"always\", \"missing\", \"never\") (default"
                        + " \"missing\")")
                .withChoices("always", "missing", "never", "policy"),
            Flag.toggle("quiet", "Print no progress").withLetter('q'),
            Flag.toggle("quiet-build", "Like --quiet"),
            Flag.toggle("quiet-pull", "Like --quiet"),
            Flag.toggle(
                "remove-orphans",
                "Remove services that are no longer in the Compose files, and earlier jobs"),
            Flag.toggle("rm", "Remove the job when it has ended"),
            Flag.list("volume", "SOURCE:TARGET", "Mount a volume, or a path of this node")
                .withLetter('v'),
            Flag.toggle("with-registry-auth", "Send this user's registry credentials to the nodes"),
            Flag.toggle(
                "yes",
                "Accept an older version, unsent edits, or a service's separation from its data,"
                    + " without asking")));
    return Command.of(
            "compose run",
            "SERVICE [COMMAND] [ARG...]",
            1,
            Command.ANY,
            "Run a command once, with a service's image, networks and volumes",
            ComposeInvocation.flags(flags),
            ComposeRunCommand::run)
        .withFlagsFirst();
  }

  /** Resolves synonyms. */
  private static ParsedFlags normalized(ParsedFlags flags) {
    Map<String, List<String>> given = new LinkedHashMap<>();
    for (String name : flags.names()) {
      for (String value : flags.all(name)) {
        String meant =
            switch (name) {
              case "quiet-build", "quiet-pull" -> "quiet";
              default -> name;
            };
        given.computeIfAbsent(meant, _ -> new ArrayList<>()).add(value);
      }
    }
    return new ParsedFlags(
        command().flags().stream().collect(Collectors.toMap(Flag::name, flag -> flag)), given);
  }

  private static int run(CommandContext context, ParsedFlags given, List<String> operands)
      throws IOException {
    ParsedFlags flags = normalized(given);
    if (flags.on("rm") && flags.on("detach")) {
      throw UsageError.conflict("--rm conflicts with --detach");
    }
    ExecClient client =
        new ExecClient(
            context,
            ComposeExecCommand.wantsInput(flags),
            !flags.on("detach") && ComposeExecCommand.wantsTerminal(context, flags));
    ComposeJobOverrides overrides =
        new ComposeJobOverrides(
            flags, operands.subList(1, operands.size()), context.clientEnvironment().environment());
    ComposeInvocation compose = new ComposeInvocation(withoutStandardOutput(context), flags);
    ComposeFile file =
        compose.read(reader ->
            (flags.on("no-deps") ? reader.withoutDependencies() : reader)
                .service(operands.getFirst()));
    if (flags.has("name")) {
      ProjectJob.checkName(file.contents(), flags.text("name"));
    }
    RemoteProjectCluster cluster =
        new RemoteProjectCluster(context, ComposeInvocation.nameOf(file), flags, false);
    JobMounts mounts =
        new JobMounts(
            file.contents(),
            cluster,
            flags.has("volume") ? JobMounts.clientNode(cluster) : Optional.empty());
    for (String volume : flags.all("volume")) {
      mounts.add(volume, compose.directory());
    }
    mounts.warnings().forEach(warning -> context.warn(Printable.of(warning)));
    Optional<ServiceSpec> service = prepare(compose, file, operands.getFirst());
    if (service.isEmpty()) {
      return 1;
    }
    ServiceSpec.Builder job = ProjectJob.of(service.get(), cluster.services());
    overrides.applyTo(job, service.get());
    mounts.applyTo(job);
    ComposeJobRunner runner =
        new ComposeJobRunner(context, flags, job.build(), cluster.nodes(), mounts.isLocal());
    return flags.on("detach") ? runner.detach() : runner.run(client);
  }

  /**
   * Returns a context that prints everything to standard error, so that standard output has only
   * the job's output.
   */
  private static CommandContext withoutStandardOutput(CommandContext context) {
    CommandContext.ClientEnvironment own = context.clientEnvironment();
    return new CommandContext(
        context.api(),
        new CommandContext.ClientEnvironment(
            own.err(),
            own.err(),
            own.in(),
            own.environment(),
            own.clock(),
            own.sleeper(),
            own.terminal()));
  }

  /**
   * Waits for the stack's running deploy, if a new deploy would cancel its remaining steps or its
   * rollback.
   */
  private static void awaitRunningDeploy(CommandContext context, String stack) throws IOException {
    DaemonPoller poller = new DaemonPoller(context, "the running deploy");
    StackRequests requests = new StackRequests(context, stack);
    for (boolean first = true;
        StackRequests.ifFound(() -> requests.status(poller, ""))
            .filter(ProjectJob::mustAwait)
            .isPresent();
        first = false) {
      if (first) {
        context.warn(
            "Waiting for the running deploy; 'swarm stack status %s' shows the progress."
                .formatted(stack));
      }
      poller.pause();
    }
  }

  /** Deploys what the service needs, and returns the spec that the service itself would get. */
  private static Optional<ServiceSpec> prepare(
      ComposeInvocation compose, ComposeFile file, String service) throws IOException {
    CommandContext context = compose.context();
    ParsedFlags flags = compose.flags();
    String stack = ComposeInvocation.nameOf(file);
    String name = new StackNamespace(stack).scope(service);
    context.requireNativeManagers("deploy a Compose project");
    if (!flags.on("no-deps")) {
      // Waits before planning, so that the plan keeps the images that the running deploy rolls out.
      awaitRunningDeploy(context, stack);
    }
    RemoteProjectCluster cluster = new RemoteProjectCluster(context, stack, flags, false);
    cluster.prefetch();
    ProjectDeploy deploy =
        new ProjectDeploy(
            file.contents(),
            compose.plainHeader(stack),
            StackDeployRequest.lookups(context, flags.on("with-registry-auth")),
            compose.pullPolicy(),
            ComposeUpCommand.options(compose, false, false),
            ProjectMode.JOB,
            cluster);
    DataPrompt prompt = DataPrompt.of(context, flags);
    DeployRequest whole = ComposeUpCommand.prepare(context, deploy, cluster, prompt);
    deploy.warnings().forEach(warning -> context.warn(Printable.of(warning)));
    if (!deploy.keptDependencies().isEmpty()
        && !ComposeStartCommands.startUnchanged(
            DeployedProject.of(compose, Optional.of(file)), deploy.keptDependencies())) {
      return Optional.empty();
    }
    DeployRequest.Builder rest = whole.toBuilder();
    rest.getSpecBuilder()
        .clearServices()
        .addAllServices(
            whole.getSpec().getServicesList().stream()
                .filter(each -> !each.getSpec().getAnnotations().getName().equals(name))
                .toList());
    if (flags.on("remove-orphans")) {
      StackDeployRequest.pruning(rest, true, file)
          .addAllKeep(file.serviceNames().stream().map(new StackNamespace(stack)::scope).toList());
    }
    if (rest.getPrune()
        || rest.getSpec().getServicesCount() > 0
        || deploy.plan().getObjectsList().stream()
            .anyMatch(step -> step.getAction() != DeployStep.Action.UNCHANGED)) {
      awaitRunningDeploy(context, stack);
      DeployWatcher watcher = new DeployWatcher(context, flags.on("quiet"), false, true);
      if (StackDeployCommand.deploy(context, rest.build(), prompt, watcher, context::warn) != 0) {
        return Optional.empty();
      }
    }
    // Plans again, because the new secrets and configs have their IDs only after the deploy.
    return cluster.plan(whole).getServicesList().stream()
        .filter(each -> each.getName().equals(name))
        .map(planned -> withLogin(planned.getAfter(), whole))
        .findFirst();
  }

  /**
   * Copies the request's registry login into a planned spec. A plan omits the login, and the user
   * may only just have allowed sending it.
   */
  private static ServiceSpec withLogin(ServiceSpec planned, DeployRequest request) {
    ServiceSpec.Builder spec = planned.toBuilder();
    request.getSpec().getServicesList().stream()
        .filter(each ->
            each.getSpec().getAnnotations().getName().equals(planned.getAnnotations().getName()))
        .map(StackService::getRegistryAuth)
        .filter(auth -> !auth.isEmpty())
        .forEach(auth ->
            spec.getTaskBuilder()
                .getContainerBuilder()
                .getPullOptionsBuilder()
                .setRegistryAuth(auth));
    return spec.build();
  }
}
