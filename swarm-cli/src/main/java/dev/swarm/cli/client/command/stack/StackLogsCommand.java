package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.service.ServiceLogPrinter;
import dev.swarm.core.operation.deploy.StackNamespace;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm stack logs}, which merges the logs of a stack's services. */
public final class StackLogsCommand {
  private StackLogsCommand() {}

  public static Command command() {
    return Command.of(
        "stack logs",
        "STACK",
        1,
        1,
        "Fetch the logs of all services in the stack",
        ServiceLogPrinter.flags(),
        StackLogsCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    StackNamespace stack = StackResourceFetcher.named(operands.getFirst());
    JsonNode services = new StackResourceFetcher(commandContext, stack).all("services");
    if (services.isEmpty()) {
      throw new IOException("nothing found in stack: " + stack.name());
    }
    new ServiceLogPrinter(commandContext, parsedFlags).printStack(stack.name(), services);
    return 0;
  }
}
