package dev.swarm.cli.client.command.volume;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm volume rm}, which deletes one node's copy of each volume. */
public final class VolumeRmCommand {
  private VolumeRmCommand() {}

  public static Command command() {
    return Command.of(
        "volume rm",
        "VOLUME [VOLUME...]",
        1,
        Command.ANY,
        "Delete a copy of a volume that no task uses",
        List.of(
            Flag.toggle(
                    "force",
                    "Also delete the current copy of an existing service, or forget a copy on an"
                        + " unreachable node")
                .withLetter('f'),
            VolumeRequests.nodeFlag("node", "Node whose copy to delete, if there are several")),
        (context, flags, names) -> context.forEach(names, name -> remove(context, flags, name)));
  }

  private static void remove(CommandContext context, ParsedFlags flags, String name)
      throws IOException {
    RequestTarget target =
        VolumeRequests.onNode(
            context, RequestTarget.of("swarm", "volumes", name), flags.text("node"));
    context.api().delete(flags.on("force") ? target.with("force", "1") : target);
    context.line(name);
  }
}
