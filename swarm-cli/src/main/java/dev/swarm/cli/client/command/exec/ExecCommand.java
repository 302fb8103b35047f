package dev.swarm.cli.client.command.exec;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.cli.terminal.Terminal;
import dev.swarm.core.base.io.Reason;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm exec}. */
public final class ExecCommand {

  static final Flag NODE =
      Flag.value("node", "NODE", "Use the service's task on this node").notEmpty();

  /** The engine's error if a debug container cannot start, because its image lacks the program. */
  private static final String DEBUG_PROGRAM_MISSING =
      "(?s).*runtime create failed.*exec: .*(not found|no such file).*";

  private static final int NOT_FOUND = 127;

  private ExecCommand() {}

  public static Command command() {
    List<Flag> flags = new ArrayList<>(ExecClient.optionFlags());
    flags.add(Flag.toggle("interactive", "Send standard input to the command").withLetter('i'));
    flags.add(Flag.toggle("tty", "Give the command a pseudo-terminal").withLetter('t'));
    flags.add(NODE);
    flags.add(
        Flag.value(
                "image",
                "IMAGE",
                "Run in a temporary container of this image, which shares the task's network and"
                    + " processes")
            .notEmpty());
    return Command.of(
            "exec",
            "SERVICE|TASK [COMMAND [ARG...]]",
            1,
            Command.ANY,
            "Run a command in a running task on any node",
            flags,
            ExecCommand::run)
        .withFlagsFirst();
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands) {
    boolean hasCommand = operands.size() > 1;
    if (!hasCommand && !flags.has("image")) {
      throw UsageError.flag("specify a command, or --image for a debug container's shell");
    }
    List<String> command = hasCommand ? commandLine(operands) : List.of();
    // An image's own command is usually a shell, which would exit immediately without input.
    boolean input = flags.on("interactive") || !hasCommand;
    boolean tty =
        flags.on("tty")
            || (!hasCommand
                && context.clientEnvironment().terminal()
                && Terminal.current().suppliesInput());
    ExecClient client = ExecClient.withOptions(context, flags, input, tty);
    try {
      if (flags.has("node")) {
        client.selectNode(context.nodeReference(flags.text("node")));
      }
      return flags.has("image")
          ? client.runInImage(flags.text("image"), operands.getFirst(), command)
          : client.run(operands.getFirst(), command);
    } catch (IOException e) {
      CommandContext.report(context.err(), e);
      return Reason.of(e).matches(DEBUG_PROGRAM_MISSING) ? NOT_FOUND : ExecClient.NOT_RUN;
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
