package dev.swarm.cli.client.command.cluster;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.TextSplitter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm join-token}, which shows or rotates a join token. */
public final class JoinTokenCommand {
  private JoinTokenCommand() {}

  public static Command command() {
    return Command.of(
        "join-token",
        "(worker|manager)",
        1,
        1,
        "Show or rotate a join token",
        flags(),
        JoinTokenCommand::run);
  }

  private static List<Flag> flags() {
    List<Flag> flags = new ArrayList<>(JoinBootScriptOptions.flags());
    flags.add(Flag.toggle("quiet", "Only display the token").withLetter('q'));
    flags.add(Flag.toggle("rotate", "Replace the join token with a new one"));
    return flags;
  }

  /** Validates that the operand is {@code worker} or {@code manager}. */
  static String role(String operand) {
    if (!operand.equals("worker") && !operand.equals("manager")) {
      throw UsageError.conflict(
          "the role must be 'worker' or 'manager', not " + TextSplitter.quoted(operand));
    }
    return operand;
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    String role = role(operands.getFirst());
    boolean worker = role.equals("worker");
    if (JoinBootScriptOptions.isWanted(parsedFlags)) {
      JoinBootScriptOptions data = JoinBootScriptOptions.of(parsedFlags, role);
      commandContext.print(
          data.render(
              JoinInstructionsPrinter.managers(commandContext),
              JoinTokenCreateCommand.make(commandContext, role)));
      return 0;
    }
    if (parsedFlags.on("rotate")) {
      String which = worker ? "rotateWorkerToken" : "rotateManagerToken";
      SwarmUpdateCommand.change(
          commandContext, commandContext.swarm(), spec -> {}, target -> target.with(which, "true"));
      if (!parsedFlags.on("quiet")) {
        commandContext.print("Successfully rotated " + role + " join token.\n\n");
      }
    }
    if (parsedFlags.on("quiet")) {
      commandContext.line(JoinInstructionsPrinter.token(commandContext, role));
      return 0;
    }
    commandContext.swarm();
    JoinInstructionsPrinter.print(commandContext, commandContext.localNode().nodeId(), role);
    return 0;
  }
}
