package dev.swarm.cli.client.command.cluster;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.KeyReader;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.SwarmBodies;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm unlock}, which unlocks an autolocked manager. */
public final class UnlockCommand {
  private UnlockCommand() {}

  public static Command command() {
    return Command.of(
        "unlock",
        "",
        0,
        0,
        "Unlock this manager with the unlock key",
        List.of(),
        UnlockCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    requireLocked(commandContext);
    String key = KeyReader.ask(commandContext, "the unlock key");
    commandContext.post(RequestTarget.of("swarm", "unlock"), new SwarmBodies.Unlock(key));
    return 0;
  }

  private static void requireLocked(CommandContext commandContext) throws IOException {
    try {
      SwarmBodies.LocalNode node = commandContext.localNode();
      if (node.isIn(SwarmBodies.State.INACTIVE)) {
        throw new IOException("this node is not part of a swarm");
      }
      if (!node.isIn(SwarmBodies.State.LOCKED)) {
        throw new IOException("this node is not locked");
      }
    } catch (DaemonErrorException engineStopped) {
      // Unlocking needs no engine, and the daemon rejects it if the node is not locked.
    }
  }
}
