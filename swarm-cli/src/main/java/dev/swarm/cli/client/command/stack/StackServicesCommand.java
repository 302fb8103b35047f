package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ListCommandFlags;
import dev.swarm.cli.client.command.framework.ListWithStates;
import dev.swarm.cli.client.render.ServiceTableFormatter;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.core.operation.deploy.StackNamespace;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm stack services}. */
public final class StackServicesCommand {
  private StackServicesCommand() {}

  public static Command command() {
    return Command.of(
        "stack services",
        "STACK",
        1,
        1,
        "List the services in the stack",
        ListCommandFlags.all(),
        StackServicesCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    StackNamespace stackNamespace = StackResourceFetcher.named(operands.getFirst());
    RequestTarget requestTarget =
        new StackResourceFetcher(commandContext, stackNamespace)
            .target("services", CommandContext.filters(parsedFlags));
    String format = ListCommandFlags.format(parsedFlags);
    ListWithStates services =
        ListWithStates.read(
            commandContext,
            parsedFlags.on("quiet") ? requestTarget : requestTarget.with("status", "true"),
            "Services",
            format);
    if (services.objects().isEmpty()) {
      commandContext.err().print("Nothing found in stack: " + stackNamespace.name() + "\n");
      return 0;
    }
    commandContext.print(
        ServiceTableFormatter.render(services.objects(), services.states(), format));
    return 0;
  }
}
