package dev.swarm.cli.client.command.node;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm node readmit}, which lets a node with an expired certificate rejoin. */
public final class NodeReadmitCommand {
  private NodeReadmitCommand() {}

  public static Command command() {
    return Command.of(
        "node readmit",
        "NODE",
        1,
        1,
        "Print a command to rejoin a node whose certificate has expired",
        List.of(Flag.toggle("quiet", "Only display the token").withLetter('q')),
        NodeReadmitCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    String reference = commandContext.nodeReference(operands.getFirst());
    String token =
        commandContext
            .api()
            .post(RequestTarget.of("nodes", reference, "readmit"), null)
            .path("Token")
            .asText();
    if (parsedFlags.on("quiet")) {
      commandContext.line(token);
      return 0;
    }
    String self = commandContext.info().path("Swarm").path("NodeID").asText();
    commandContext.print(
        """
        To rejoin %s with its tasks, run the following command on that node within 15 minutes:

            swarm join --rejoin --token %s %s

        """
            .formatted(
                operands.getFirst(),
                token,
                ApiObjects.node(commandContext, self).getManagerStatus().getAddr()));
    return 0;
  }
}
