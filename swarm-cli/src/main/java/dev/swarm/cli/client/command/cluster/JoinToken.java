package dev.swarm.cli.client.command.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.flag.Words;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm join-token}, which shows or rotates a join token. */
public final class JoinToken {
  private JoinToken() {}

  public static Command command() {
    return Command.of(
        "join-token",
        "(worker|manager)",
        1,
        1,
        "Show or rotate a join token",
        flags(),
        JoinToken::run);
  }

  private static List<Flag> flags() {
    List<Flag> flags = new ArrayList<>(MachineData.flags());
    flags.add(Flag.toggle("quiet", "Only display the token").or('q'));
    flags.add(Flag.toggle("rotate", "Replace the join token with a new one"));
    return flags;
  }

  /** Validates that the operand is {@code worker} or {@code manager}. */
  static String role(String operand) {
    if (!operand.equals("worker") && !operand.equals("manager")) {
      throw UsageError.conflict(
          "the role must be 'worker' or 'manager', not " + Words.quoted(operand));
    }
    return operand;
  }

  private static int run(Context context, Flags flags, List<String> operands) throws IOException {
    String role = role(operands.getFirst());
    boolean worker = role.equals("worker");
    if (MachineData.isWanted(flags)) {
      MachineData data = MachineData.of(flags, role);
      context.print(data.render(JoinHint.managers(context), JoinTokenCreate.make(context, role)));
      return 0;
    }
    if (flags.on("rotate")) {
      String which = worker ? "rotateWorkerToken" : "rotateManagerToken";
      SwarmUpdate.change(
          context,
          context.swarm(),
          spec -> {},
          swarm -> SwarmUpdate.target(swarm).with(which, "true"));
      if (!flags.on("quiet")) {
        context.print("Successfully rotated " + role + " join token.\n\n");
      }
    }
    if (flags.on("quiet")) {
      JsonNode tokens = context.swarm().path("JoinTokens");
      context.line(tokens.path(worker ? "Worker" : "Manager").asText());
      return 0;
    }
    context.swarm();
    JoinHint.print(context, context.info().path("Swarm").path("NodeID").asText(), role);
    return 0;
  }
}
