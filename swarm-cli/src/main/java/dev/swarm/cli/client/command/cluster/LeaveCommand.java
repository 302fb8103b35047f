package dev.swarm.cli.client.command.cluster;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm leave}. */
public final class LeaveCommand {
  private LeaveCommand() {}

  public static Command command() {
    return Command.of(
        "leave",
        "",
        0,
        0,
        "Leave the swarm",
        List.of(
            Flag.toggle(
                    "force",
                    "Leave even if this node is a manager and the swarm could lose its quorum or"
                        + " state")
                .withLetter('f')),
        LeaveCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    RequestTarget requestTarget = RequestTarget.of("swarm", "leave");
    commandContext
        .api()
        .post(parsedFlags.on("force") ? requestTarget.with("force", "1") : requestTarget, null);
    commandContext.line("Node left the swarm.");
    return 0;
  }
}
