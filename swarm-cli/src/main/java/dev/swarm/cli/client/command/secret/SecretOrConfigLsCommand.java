package dev.swarm.cli.client.command.secret;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ListCommandFlags;
import dev.swarm.cli.client.render.SecretAndConfigTableFormatter;
import java.io.IOException;
import java.time.Instant;

/** Implements {@code swarm secret ls} and {@code swarm config ls}. */
public final class SecretOrConfigLsCommand {
  private SecretOrConfigLsCommand() {}

  public static Command command(SecretOrConfigKind kind) {
    return Command.of(
        kind.noun() + " ls",
        "",
        0,
        0,
        "List " + kind.noun() + "s",
        ListCommandFlags.all(),
        (commandContext, parsedFlags, operands) -> run(commandContext, parsedFlags, kind));
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, SecretOrConfigKind kind)
      throws IOException {
    JsonNode objects =
        commandContext
            .api()
            .get(CommandContext.filtered(kind.all(), CommandContext.filters(parsedFlags)));
    Instant now = commandContext.clientEnvironment().clock().instant();
    String format = ListCommandFlags.format(parsedFlags);
    commandContext.print(
        switch (kind) {
          case SECRET -> SecretAndConfigTableFormatter.secrets(objects, format, now);
          case CONFIG -> SecretAndConfigTableFormatter.configs(objects, format, now);
        });
    return 0;
  }
}
