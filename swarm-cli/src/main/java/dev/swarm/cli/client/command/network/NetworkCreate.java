package dev.swarm.cli.client.command.network;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.client.command.spec.NetworkSpecs;
import dev.swarm.cli.http.Target;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm network create}. */
public final class NetworkCreate {
  private NetworkCreate() {}

  public static Command command() {
    return Command.of(
        "network create",
        "NETWORK",
        1,
        1,
        "Create a network",
        NetworkSpecs.flags(),
        NetworkCreate::run);
  }

  private static int run(Context context, Flags flags, List<String> operands) throws IOException {
    JsonNode answer =
        context
            .api()
            .post(Target.of("networks", "create"), NetworkSpecs.create(flags, operands.getFirst()));
    context.warn(answer);
    context.line(answer.path("Id").asText());
    return 0;
  }
}
