package dev.swarm.cli.client.command.network;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.spec.NetworkRequestBuilder;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm network create}. */
public final class NetworkCreateCommand {
  private NetworkCreateCommand() {}

  public static Command command() {
    return Command.of(
        "network create",
        "NETWORK",
        1,
        1,
        "Create a network",
        NetworkRequestBuilder.flags(),
        NetworkCreateCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    JsonNode answer =
        commandContext
            .api()
            .post(
                RequestTarget.of("networks", "create"),
                NetworkRequestBuilder.create(parsedFlags, operands.getFirst()));
    commandContext.warn(answer);
    commandContext.line(ApiViews.Named.of(answer).id());
    return 0;
  }
}
