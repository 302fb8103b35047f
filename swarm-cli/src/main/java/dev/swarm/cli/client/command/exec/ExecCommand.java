package dev.swarm.cli.client.command.exec;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm exec}. */
public final class ExecCommand {

  private ExecCommand() {}

  public static Command command() {
    List<Flag> flags = new ArrayList<>(ExecClient.optionFlags());
    flags.add(Flag.toggle("interactive", "Send standard input to the command").withLetter('i'));
    flags.add(Flag.toggle("tty", "Give the command a pseudo-terminal").withLetter('t'));
    flags.add(Flag.value("node", "NODE", "Use the service's task on this node").notEmpty());
    return Command.of(
            "exec",
            "SERVICE|TASK COMMAND [ARG...]",
            2,
            Command.ANY,
            "Run a command in a running task on any node",
            flags,
            ExecCommand::run)
        .withFlagsFirst();
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands) {
    List<String> command = commandLine(operands);
    ExecClient client =
        ExecClient.withOptions(context, flags, flags.on("interactive"), flags.on("tty"));
    try {
      if (flags.has("node")) {
        client.selectNode(context.nodeReference(flags.text("node")));
      }
      return client.run(operands.getFirst(), command);
    } catch (IOException e) {
      CommandContext.report(context.err(), e);
      return ExecClient.NOT_RUN;
    }
  }

  /** Returns the words after the target, without the separator that kubectl users type. */
  public static List<String> commandLine(List<String> operands) {
    boolean separated = operands.get(1).equals("--");
    List<String> command = operands.subList(separated ? 2 : 1, operands.size());
    if (command.isEmpty()) {
      throw UsageError.flag("specify a command after --");
    }
    if (!separated && command.getFirst().startsWith("-")) {
      throw UsageError.flag(
          "flags such as " + command.getFirst() + " must come before the service or task");
    }
    return command;
  }
}
