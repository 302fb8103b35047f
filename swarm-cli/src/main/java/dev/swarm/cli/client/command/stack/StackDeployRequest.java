package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.compose.ComposeProject;
import dev.swarm.cli.client.command.compose.ServiceDependencies;
import dev.swarm.cli.client.command.compose.ServiceDependencies.Stage;
import dev.swarm.cli.client.command.compose.StackServiceSpecBuilder;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.deploy.StackNamespace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The validated command line of {@code stack deploy} or {@code stack plan}.
 *
 * @param stages the services in deploy order; a single stage without {@code --ordered}
 * @param resolveImage {@code always}, {@code changed} or {@code never}
 * @param withAuth whether to send registry credentials
 */
record StackDeployRequest(
    StackNamespace stack,
    ComposeProject project,
    List<Stage> stages,
    String resolveImage,
    boolean withAuth,
    boolean prune) {

  static List<Flag> flags() {
    List<Flag> flags = new ArrayList<>(StackWaiter.flags());
    flags.addAll(
        List.of(
            StackConfigCommand.filesFlag(),
            Flag.toggle("ordered", "Deploy each service after those in its depends_on"),
            Flag.toggle("prune", "Remove services that are no longer in the Compose files"),
            Flag.value(
                    "resolve-image",
                    "string",
                    "When to query the registry for image digests (\"always\", \"changed\","
                        + " \"never\") (default \"always\")")
                .withChoices("always", "changed", "never"),
            Flag.toggle("rollback-on-failure", "Roll back the whole stack if a service fails"),
            Flag.toggle(
                "with-registry-auth", "Send this user's registry credentials to the nodes")));
    return flags;
  }

  /** Reads and validates the Compose files without contacting the daemon. */
  static StackDeployRequest read(
      CommandContext commandContext, ParsedFlags parsedFlags, String stackName) throws IOException {
    StackNamespace stack = StackResourceFetcher.named(stackName);
    ComposeProject project = StackConfigCommand.load(commandContext, parsedFlags, true);
    project.warnings().forEach(commandContext.err()::print);
    new StackServiceSpecBuilder(project, stack).check();
    return new StackDeployRequest(
        stack,
        project,
        parsedFlags.on("ordered")
            ? ServiceDependencies.stages(project)
            : List.of(new Stage(Map.of(), project.serviceNames())),
        parsedFlags.has("resolve-image") ? parsedFlags.text("resolve-image") : "always",
        parsedFlags.on("with-registry-auth"),
        parsedFlags.on("prune"));
  }
}
