package dev.swarm.cli.client.command.system;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.UpgradedConnection;
import java.io.IOException;
import java.util.List;

/**
 * Implements {@code swarm system dial-stdio}, which a client runs over SSH. It is not listed in the
 * help.
 */
public final class DialStdioCommand {
  private DialStdioCommand() {}

  public static Command command() {
    return Command.of(
        "system dial-stdio",
        "",
        0,
        0,
        "Connect standard input and output to the daemon",
        List.of(),
        (context, _, _) -> run(context));
  }

  private static int run(CommandContext context) throws IOException {
    try (UpgradedConnection daemon = context.api().dial()) {
      daemon.forward(context.clientEnvironment().in());
      byte[] piece = new byte[64 * 1024];
      for (int count = daemon.input().read(piece); count >= 0; count = daemon.input().read(piece)) {
        context.out().write(piece, 0, count);
        // Also flushes.
        if (context.out().checkError()) {
          return 1;
        }
      }
      return 0;
    }
  }
}
