package dev.swarm.cli.client.command.cluster;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.core.text.TextDecoder;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm unlock}, which unlocks an autolocked manager. */
public final class UnlockCommand {
  private static final int KEY_BYTES_MAX = 4096;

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
    String state = commandContext.info().path("Swarm").path("LocalNodeState").asText();
    switch (state) {
      case "locked" -> {}
      case "inactive" -> throw new IOException("this node is not part of a swarm");
      default -> throw new IOException("this node is not locked");
    }
    if (commandContext.clientEnvironment().terminal()) {
      commandContext.print("Enter unlock key: ");
    }
    String key =
        TextDecoder.firstNonBlankLine(
            commandContext.clientEnvironment().in(), "the unlock key", KEY_BYTES_MAX);
    commandContext
        .api()
        .post(RequestTarget.of("swarm", "unlock"), Json.object().put("UnlockKey", key));
    return 0;
  }
}
