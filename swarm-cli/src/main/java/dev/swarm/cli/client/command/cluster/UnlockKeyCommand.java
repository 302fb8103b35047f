package dev.swarm.cli.client.command.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.SwarmBodies;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm unlock-key}. */
public final class UnlockKeyCommand {
  private UnlockKeyCommand() {}

  public static Command command() {
    return Command.of(
        "unlock-key",
        "",
        0,
        0,
        "Show or rotate the unlock key",
        List.of(
            Flag.toggle("quiet", "Only display the key").withLetter('q'),
            Flag.toggle("rotate", "Replace the unlock key with a new one")),
        UnlockKeyCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    if (parsedFlags.on("rotate")) {
      JsonNode swarm = commandContext.swarm();
      if (!ApiObjects.isAutolocked(swarm)) {
        throw new IOException(
            "cannot rotate the unlock key: autolock is off; 'swarm update --autolock' turns it on");
      }
      SwarmUpdateCommand.change(
          commandContext,
          swarm,
          spec -> {},
          target -> target.with("rotateManagerUnlockKey", "true"));
      if (!parsedFlags.on("quiet")) {
        commandContext.print("Successfully rotated manager unlock key.\n\n");
      }
    }
    String key = key(commandContext);
    if (key.isEmpty()) {
      throw new IOException("there is no unlock key: autolock is off");
    }
    if (parsedFlags.on("quiet")) {
      commandContext.line(key);
    } else {
      print(commandContext);
    }
    return 0;
  }

  private static String key(CommandContext commandContext) throws IOException {
    return commandContext
        .get(SwarmBodies.Unlock.class, RequestTarget.of("swarm", "unlockkey"))
        .unlockKey();
  }

  static void print(CommandContext commandContext) throws IOException {
    String key = key(commandContext);
    if (!key.isEmpty()) {
      commandContext.print(
          "To unlock a swarm manager after it restarts, run the `swarm unlock`\n"
              + "command and provide the following key:\n\n    "
              + key
              + "\n\nKeep this key in a password manager: without it the manager cannot be\n"
              + "started again.\n");
    }
  }
}
