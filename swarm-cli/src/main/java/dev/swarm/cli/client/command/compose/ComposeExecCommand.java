package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.exec.ExecClient;
import dev.swarm.cli.client.command.exec.ExecCommand;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.cli.terminal.Terminal;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.operation.deploy.StackNamespace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm compose exec}. */
public final class ComposeExecCommand {
  private ComposeExecCommand() {}

  public static Command command() {
    List<Flag> flags = new ArrayList<>(ExecClient.optionFlags());
    flags.add(indexFlag());
    flags.addAll(streamFlags());
    return Command.of(
            "compose exec",
            "SERVICE COMMAND [ARG...]",
            2,
            Command.ANY,
            "Run a command in a running task of a project",
            ComposeInvocation.flags(flags),
            ComposeExecCommand::run)
        .withFlagsFirst();
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    List<String> command = ExecCommand.commandLine(operands);
    return ExecClient.withOptions(context, flags, wantsInput(flags), wantsTerminal(context, flags))
        .runInNewestVersion(
            target(new ComposeInvocation(context, flags), operands.getFirst()), command);
  }

  static List<Flag> streamFlags() {
    return List.of(
        Flag.toggle("interactive", "Send standard input to the command (default true)")
            .withLetter('i'),
        Flag.toggle("no-tty", "Give the command no pseudo-terminal").withLetter('T'),
        Flag.toggle("tty", "Give the command a pseudo-terminal (default on a terminal)")
            .withLetter('t'));
  }

  static boolean wantsInput(ParsedFlags flags) {
    return !flags.has("interactive") || flags.on("interactive");
  }

  static boolean wantsTerminal(CommandContext context, ParsedFlags flags) {
    if (flags.on("no-tty")) {
      return false;
    }
    return flags.has("tty")
        ? flags.on("tty")
        : context.clientEnvironment().terminal() && Terminal.current().suppliesInput();
  }

  static Flag indexFlag() {
    return Flag.value("index", "number", "The replica, if the service has several");
  }

  /** Returns the target of an exec. */
  static String target(ComposeInvocation compose, String service) throws IOException {
    return new StackNamespace(compose.stack()).scope(service)
        + compose.flags().value("index", NumberParser::uint).map(index -> "." + index).orElse("");
  }
}
