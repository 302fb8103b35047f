package dev.swarm.cli.client.command.cluster;

import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.Target;
import dev.swarm.core.text.TextDecoder;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm unlock}. */
public final class Unlock {
  private static final int KEY_BYTES_MAX = 4096;

  private Unlock() {}

  public static Command command() {
    return Command.of(
        "unlock", "", 0, 0, "Unlock this manager with the unlock key", List.of(), Unlock::run);
  }

  private static int run(Context context, Flags flags, List<String> operands) throws IOException {
    String state = context.info().path("Swarm").path("LocalNodeState").asText();
    switch (state) {
      case "locked" -> {}
      case "inactive" -> throw new IOException("this node is not part of a swarm");
      default -> throw new IOException("this node is not locked");
    }
    if (context.surroundings().terminal()) {
      context.print("Enter unlock key: ");
    }
    String key =
        TextDecoder.firstNonBlankLine(context.surroundings().in(), "the unlock key", KEY_BYTES_MAX);
    context.api().post(Target.of("swarm", "unlock"), Json.object().put("UnlockKey", key));
    return 0;
  }
}
