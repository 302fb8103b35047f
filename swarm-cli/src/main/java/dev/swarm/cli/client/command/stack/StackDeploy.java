package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.compose.Project;
import dev.swarm.cli.client.command.compose.Stack;
import dev.swarm.cli.client.command.compose.StackServices;
import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.client.command.service.Convergence;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm stack deploy}. */
public final class StackDeploy {
  private StackDeploy() {}

  public static Command command() {
    return Command.of(
        "stack deploy",
        "STACK",
        1,
        1,
        "Deploy a stack, or update it",
        List.of(
            StackConfig.filesFlag(),
            Flag.toggle("detach", "Do not wait for the stack's services to converge").or('d'),
            Flag.toggle("prune", "Remove services that are no longer in the Compose files"),
            Flag.toggle("quiet", "Wait without showing progress").or('q'),
            Flag.value(
                    "resolve-image",
                    "string",
                    "When to query the registry for image digests (\"always\", \"changed\","
                        + " \"never\") (default \"always\")")
                .of("always", "changed", "never"),
            Flag.toggle(
                "with-registry-auth", "Send this user's registry credentials to the nodes")),
        StackDeploy::run);
  }

  private static int run(Context context, Flags flags, List<String> operands) throws IOException {
    Stack stack = StackSelection.named(operands.getFirst());
    String resolve = flags.has("resolve-image") ? flags.text("resolve-image") : "always";
    Project project = StackConfig.load(context, flags, true);
    project.warnings().forEach(context.err()::print);
    new StackServices(project, stack).check();
    if (!context.info().path("Swarm").path("ControlAvailable").asBoolean()) {
      throw new IOException(
          "this node is not a swarm manager. Use \"swarm init\" or \"swarm join\" to connect this"
              + " node to swarm and try again");
    }
    Deployment deployment =
        new Deployment(context, project, stack, resolve, flags.on("with-registry-auth"));
    if (flags.on("prune")) {
      deployment.prune();
    }
    List<Convergence.Watched> services = deployment.run();
    return flags.on("detach") ? 0 : Convergence.await(context, services, flags.on("quiet"));
  }
}
