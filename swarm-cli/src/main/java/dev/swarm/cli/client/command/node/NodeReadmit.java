package dev.swarm.cli.client.command.node;

import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.http.Target;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm node readmit}, which lets a node with an expired certificate rejoin. */
public final class NodeReadmit {
  private NodeReadmit() {}

  public static Command command() {
    return Command.of(
        "node readmit",
        "NODE",
        1,
        1,
        "Print a command to rejoin a node whose certificate has expired",
        List.of(Flag.toggle("quiet", "Only display the token").or('q')),
        NodeReadmit::run);
  }

  private static int run(Context context, Flags flags, List<String> operands) throws IOException {
    String reference = context.nodeReference(operands.getFirst());
    String token =
        context.api().post(Target.of("nodes", reference, "readmit"), null).path("Token").asText();
    if (flags.on("quiet")) {
      context.line(token);
      return 0;
    }
    String self = context.info().path("Swarm").path("NodeID").asText();
    context.print(
        """
        To rejoin %s with its tasks, run the following command on that node within 15 minutes:

            swarm join --rejoin --token %s %s

        """
            .formatted(
                operands.getFirst(),
                token,
                context.node(self).path("ManagerStatus").path("Addr").asText()));
    return 0;
  }
}
