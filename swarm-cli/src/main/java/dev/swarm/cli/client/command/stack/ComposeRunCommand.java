package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.client.command.service.JobFollower;
import dev.swarm.cli.client.command.service.RegistryAuthHeaderBuilder;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.json.ApiViews;
import dev.swarm.cli.json.ServiceJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.ProjectDeploy;
import dev.swarm.compose.ProjectJob;
import dev.swarm.core.deploy.ResolveImage;
import dev.swarm.core.deploy.StackNamespace;
import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.spec.StackLabel;
import dev.swarm.core.template.Template;
import dev.swarm.core.text.Printable;
import dev.swarm.core.text.TextSplitter;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.StackPlan;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Implements {@code swarm compose run}, as a job with a service's settings. */
public final class ComposeRunCommand {
  private ComposeRunCommand() {}

  public static Command command() {
    List<Flag> flags = new ArrayList<>(ComposeUpCommand.fileFlags());
    flags.addAll(
        List.of(
            Flag.toggle("build", "Accepted for compatibility: images are always built"),
            Flag.toggle("detach", "Print the job's name, and do not wait").withLetter('d'),
            Flag.value("entrypoint", "command", "Override the service's entrypoint"),
            Flag.list("env", "NAME=VALUE", "Set a variable").withLetter('e'),
            Flag.toggle("no-deps", "Do not deploy the service's dependencies"),
            Flag.toggle("no-tty", "Accepted for compatibility: a job has no terminal or input")
                .withLetter('T'),
            Flag.toggle("rm", "Remove the job when it has ended"),
            Flag.value("user", "user", "Run as this user").withLetter('u'),
            Flag.toggle("with-registry-auth", "Send this user's registry credentials to the nodes"),
            Flag.value("workdir", "directory", "Run in this directory").withLetter('w'),
            DataPrompt.flag()));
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

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    if (flags.on("rm") && flags.on("detach")) {
      throw UsageError.conflict("--rm conflicts with --detach");
    }
    // Only the job writes to standard output.
    CommandContext.ClientEnvironment own = context.clientEnvironment();
    CommandContext prepareContext =
        new CommandContext(
            context.api(),
            new CommandContext.ClientEnvironment(
                own.err(),
                own.err(),
                own.in(),
                own.environment(),
                own.clock(),
                own.sleeper(),
                own.terminal()));
    Optional<ServiceSpec> service =
        prepare(new ComposeInvocation(prepareContext, flags), operands.getFirst());
    if (service.isEmpty()) {
      return 1;
    }
    RemoteProjectCluster cluster =
        new RemoteProjectCluster(
            context, StackLabel.of(service.get().getAnnotations()), flags, false);
    ServiceSpec.Builder job = ProjectJob.of(service.get(), cluster.services());
    List<Node> nodes = cluster.nodes();
    if (!flags.on("detach")) {
      ProjectJob.keepWholeOutput(
          job.getTaskBuilder(),
          nodes.stream().map(node -> node.description().getEngine()).toList());
    }
    ContainerSpec.Builder container = job.getTaskBuilder().getContainerBuilder();
    Map<String, String> auth =
        flags.on("with-registry-auth")
            ? RegistryAuthHeaderBuilder.header(container.getImage(), own.environment())
            : Map.of();
    override(container, flags, operands.subList(1, operands.size()), own.environment());
    JsonNode created =
        context
            .api()
            .post(
                RequestTarget.of("services", "create"),
                ServiceJsonMappings.SERVICE_SPEC.write(job.build()),
                auth);
    if (flags.on("detach")) {
      context.line(job.getAnnotations().getName());
      return 0;
    }
    List<String> oldNodes =
        nodes.stream()
            .filter(node -> ProjectJob.dropsLineBreaks(node.description().getEngine()))
            .map(node -> node.id().value())
            .toList();
    return new JobFollower(context, ApiViews.Named.of(created).id(), oldNodes)
        .follow(flags.on("rm"));
  }

  /** Deploys what the service needs, and returns the spec that the service itself would get. */
  private static Optional<ServiceSpec> prepare(ComposeInvocation compose, String service)
      throws IOException {
    CommandContext context = compose.context();
    ParsedFlags flags = compose.flags();
    ComposeFile file =
        compose.read(
            reader ->
                (flags.on("no-deps") ? reader.withoutDependencies() : reader).service(service));
    String stack = ComposeInvocation.nameOf(file);
    String name = new StackNamespace(stack).scope(service);
    context.requireFeatureLevel(FeatureLevel.COMPOSE_PROJECTS, "deploy a Compose project");
    RemoteProjectCluster cluster = new RemoteProjectCluster(context, stack, flags, false);
    ProjectDeploy deploy =
        new ProjectDeploy(
            file,
            compose.plainHeader(stack),
            StackDeployRequest.lookups(context, flags.on("with-registry-auth")),
            ResolveImage.CHANGED,
            ComposeUpCommand.options(compose, false, false),
            cluster);
    DataPrompt prompt = DataPrompt.of(context, flags);
    DeployRequest whole = ComposeUpCommand.prepare(context, deploy, cluster, prompt);
    deploy.warnings().forEach(warning -> context.warn(Printable.of(warning)));
    DeployRequest.Builder rest = whole.toBuilder();
    rest.getSpecBuilder()
        .clearServices()
        .addAllServices(
            whole.getSpec().getServicesList().stream()
                .filter(each -> !each.getSpec().getAnnotations().getName().equals(name))
                .toList());
    if ((rest.getSpec().getServicesCount() > 0
            || deploy.plan().getObjectsList().stream()
                .anyMatch(step -> step.getAction() != DeployStep.Action.UNCHANGED))
        && StackDeployCommand.deploy(
                context,
                rest.build(),
                prompt,
                new DeployWatcher(context, false, false, true),
                context::warn)
            != 0) {
      return Optional.empty();
    }
    // Only now do the new secrets and configs have IDs.
    return cluster.plan(whole).getServicesList().stream()
        .filter(each -> each.getName().equals(name))
        .map(StackPlan.Service::getAfter)
        .findFirst();
  }

  private static void override(
      ContainerSpec.Builder container,
      ParsedFlags flags,
      List<String> command,
      Map<String, String> environment) {
    if (flags.has("entrypoint")) {
      List<String> entrypoint = flags.value("entrypoint", TextSplitter::shell).orElseThrow();
      // A spec cannot clear the image's entrypoint, but can replace it.
      container
          .clearArgs()
          .clearCommand()
          .addAllCommand(entrypoint.isEmpty() ? command : entrypoint)
          .addAllArgs(entrypoint.isEmpty() ? List.of() : command);
    } else if (!command.isEmpty()) {
      container.clearArgs().addAllArgs(command);
    }
    for (String variable : flags.all("env")) {
      TextSplitter.Pair pair = TextSplitter.pair(variable);
      String value = pair.hasValue() ? pair.value() : environment.get(pair.key());
      if (value != null) {
        List<String> others =
            container.getEnvList().stream()
                .filter(old -> !old.startsWith(pair.key() + "="))
                .toList();
        container.clearEnv().addAllEnv(others).addEnv(pair.key() + "=" + Template.literal(value));
      }
    }
    flags.value("user", user -> user).ifPresent(container::setUser);
    flags.value("workdir", directory -> directory).ifPresent(container::setDir);
  }
}
