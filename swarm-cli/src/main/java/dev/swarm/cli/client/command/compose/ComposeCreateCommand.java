package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.client.command.stack.DeployWatcher;
import dev.swarm.cli.client.command.stack.StackDeployCommand;
import dev.swarm.cli.client.command.stack.StackDeployRequest;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.compose.project.ProjectStops;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.spec.ServiceNames;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.StackService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Implements {@code swarm compose create}, as a deploy of stopped services. */
public final class ComposeCreateCommand {
  private static final Set<String> UP_FLAGS =
      Set.of(
          "build",
          "force-recreate",
          "pull",
          "remove-orphans",
          "scale",
          "with-registry-auth",
          "yes");

  private ComposeCreateCommand() {}

  public static Command command() {
    List<Flag> flags = new ArrayList<>(ComposeUpCommand.command().flags());
    flags.removeIf(flag -> !UP_FLAGS.contains(flag.name()));
    flags.addAll(ComposeUpCommand.fileFlags());
    flags.add(Flag.toggle("no-recreate", "Do not stop and update the services that have changed"));
    return Command.of(
        "compose create",
        "[SERVICE...]",
        0,
        Command.ANY,
        "Deploy a project's new and changed services without starting them",
        ComposeInvocation.flags(flags),
        ComposeCreateCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> services)
      throws IOException {
    if (flags.on("force-recreate") && flags.on("no-recreate")) {
      throw UsageError.conflict("--force-recreate conflicts with --no-recreate");
    }
    ComposeInvocation compose = new ComposeInvocation(context, flags);
    ComposeFile file = compose.read(reader -> compose.select(reader, services));
    file.warnings().forEach(warning -> context.warn(Printable.lines(warning)));
    String stack = ComposeInvocation.nameOf(file);
    RemoteProjectCluster cluster = new RemoteProjectCluster(context, stack, flags, false);
    cluster.prefetch();
    context.requireNativeManagers("deploy a Compose project");
    ProjectDeploy deploy =
        new ProjectDeploy(
            file.contents(),
            StackDeployRequest.pruning(
                    compose.plainHeader(stack).toBuilder(), flags.on("remove-orphans"), file)
                .build(),
            StackDeployRequest.lookups(context, flags.on("with-registry-auth")),
            compose.pullPolicy(),
            ComposeUpCommand.options(compose, flags.on("force-recreate"), false),
            cluster);
    DataPrompt prompt = DataPrompt.of(context, flags);
    DeployRequest whole = ComposeUpCommand.prepare(context, deploy, cluster, prompt);
    deploy.warnings().forEach(cluster::warn);
    deploy.newVolumeNotes().forEach(note -> context.line(Printable.of(note)));
    DeployRequest request =
        ProjectStops.withoutStart(whole, deploy.plan(), !flags.on("no-recreate"), cluster::warn);
    int code =
        StackDeployCommand.deploy(
            context, request, prompt, new DeployWatcher(context, true, false, true), context::warn);
    if (code == 0) {
      for (StackService service : request.getSpec().getServicesList()) {
        context.line(ServiceNames.shortName(service.getSpec().getAnnotations()) + ": created");
      }
    }
    return code;
  }
}
