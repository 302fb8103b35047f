package dev.swarm.cli.daemon.command;

import dev.swarm.cli.config.Build;
import dev.swarm.cli.config.ServerCommand;
import dev.swarm.cli.terminal.ExitCode;
import dev.swarm.cli.terminal.HelpPageFormatter;
import dev.swarm.cli.terminal.InvalidFlagException;
import dev.swarm.cli.terminal.Terminal;
import dev.swarm.host.TextFileReader;
import java.nio.file.InvalidPathException;
import java.util.List;

/**
 * Runs the daemon, dashboard and demo commands, and formats their help and errors like those of the
 * client commands.
 */
final class ServerCommandRunner {
  /** Runs a command and returns its exit code. */
  interface Action {
    int run(ServerArguments arguments) throws InterruptedException;
  }

  private ServerCommandRunner() {}

  static int run(ServerCommand command, String[] arguments, Action action) {
    try {
      return dispatch(command, List.of(arguments), action);
    } catch (InvalidFlagException e) {
      printUsageError(command, String.valueOf(e.getMessage()));
      return ExitCode.FLAGS;
    } catch (InvalidPathException e) {
      System.err.println("swarm: " + TextFileReader.explain(e));
      return ExitCode.FLAGS;
    } catch (InterruptedException | RuntimeException e) {
      // If the exception ended only the main thread, the other threads would keep the JVM alive.
      e.printStackTrace();
      return 1;
    }
  }

  private static int dispatch(ServerCommand command, List<String> words, Action action)
      throws InterruptedException {
    boolean help = words.contains("--help") || words.contains("-h");
    ServerArguments arguments = ServerArguments.parse(command, help ? List.of() : words);
    if (help || arguments.value("help").isPresent()) {
      var formatter = HelpPageFormatter.of(System.getenv(), Terminal.current().showsOutput());
      System.out.print(helpPage(command, formatter));
      return 0;
    }
    if (arguments.value("version").isPresent()) {
      System.out.println("swarm version " + Build.VERSION);
      return 0;
    }
    if (!arguments.operands().isEmpty()) {
      String operand = arguments.operands().getFirst();
      printUsageError(
          command,
          operand.startsWith("@")
              ? "cannot read arguments from " + operand + ": the file is missing or not readable"
              : "'swarm %s' accepts no arguments: \"%s\"".formatted(command.path(), operand));
      return 1;
    }
    return action.run(arguments);
  }

  private static void printUsageError(ServerCommand command, String message) {
    System.err.printf(
        "swarm: %s\n\nUsage:  %s\n\nRun 'swarm %s --help' for more information\n",
        message, usage(command), command.path());
  }

  private static String usage(ServerCommand command) {
    return "swarm " + command.path() + " [OPTIONS]";
  }

  static String helpPage(ServerCommand command, HelpPageFormatter formatter) {
    return formatter.page(command.path(), usage(command), command.description(), command.flags());
  }
}
