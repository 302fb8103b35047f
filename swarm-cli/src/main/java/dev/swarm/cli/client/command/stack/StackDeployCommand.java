package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.compose.ComposeProject;
import dev.swarm.cli.client.command.compose.StackNamespace;
import dev.swarm.cli.client.command.compose.StackServiceSpecBuilder;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.service.ConvergenceWaiter;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm stack deploy}. */
public final class StackDeployCommand {
  private StackDeployCommand() {}

  public static Command command() {
    return Command.of(
        "stack deploy",
        "STACK",
        1,
        1,
        "Deploy a stack, or update it",
        List.of(
            StackConfigCommand.filesFlag(),
            Flag.toggle("detach", "Do not wait for the stack's services to converge")
                .withLetter('d'),
            Flag.toggle("prune", "Remove services that are no longer in the Compose files"),
            Flag.toggle("quiet", "Wait without showing progress").withLetter('q'),
            Flag.value(
                    "resolve-image",
                    "string",
                    "When to query the registry for image digests (\"always\", \"changed\","
                        + " \"never\") (default \"always\")")
                .withChoices("always", "changed", "never"),
            Flag.toggle(
                "with-registry-auth", "Send this user's registry credentials to the nodes")),
        StackDeployCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    StackNamespace stackNamespace = StackResourceFetcher.named(operands.getFirst());
    String resolve =
        parsedFlags.has("resolve-image") ? parsedFlags.text("resolve-image") : "always";
    ComposeProject composeProject = StackConfigCommand.load(commandContext, parsedFlags, true);
    composeProject.warnings().forEach(commandContext.err()::print);
    new StackServiceSpecBuilder(composeProject, stackNamespace).check();
    if (!commandContext.info().path("Swarm").path("ControlAvailable").asBoolean()) {
      throw new IOException(
          "this node is not a swarm manager. Use \"swarm init\" or \"swarm join\" to connect this"
              + " node to swarm and try again");
    }
    StackDeployer stackDeployer =
        new StackDeployer(
            commandContext,
            composeProject,
            stackNamespace,
            resolve,
            parsedFlags.on("with-registry-auth"));
    if (parsedFlags.on("prune")) {
      stackDeployer.prune();
    }
    List<ConvergenceWaiter.WatchedService> services = stackDeployer.run();
    return parsedFlags.on("detach")
        ? 0
        : ConvergenceWaiter.await(commandContext, services, parsedFlags.on("quiet"));
  }
}
