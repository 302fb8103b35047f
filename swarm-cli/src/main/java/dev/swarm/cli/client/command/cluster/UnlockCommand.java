package dev.swarm.cli.client.command.cluster;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.KeyReader;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.RequestTarget;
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
    switch (state(commandContext)) {
      case "locked" -> {}
      case "inactive" -> throw new IOException("this node is not part of a swarm");
      default -> throw new IOException("this node is not locked");
    }
    String key = KeyReader.ask(commandContext, "the unlock key");
    commandContext
        .api()
        .post(RequestTarget.of("swarm", "unlock"), Json.object().put("UnlockKey", key));
    return 0;
  }

  private static String state(CommandContext commandContext) throws IOException {
    try {
      return commandContext.info().path("Swarm").path("LocalNodeState").asText();
    } catch (DaemonErrorException engineStopped) {
      // Unlocking needs no engine, and the daemon rejects it if the node is not locked.
      return "locked";
    }
  }
}
