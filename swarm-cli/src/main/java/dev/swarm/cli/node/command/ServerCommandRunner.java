package dev.swarm.cli.node.command;

import dev.swarm.cli.terminal.ExitCode;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.cli.terminal.HelpPageFormatter;
import dev.swarm.host.TextFileReader;
import java.io.File;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Runs the daemon, dashboard and demo commands with picocli, and formats their help and errors like
 * those of the client commands.
 */
final class ServerCommandRunner {
  private ServerCommandRunner() {}

  /** Builds a picocli command from a list of flags instead of annotations. */
  static CommandSpec spec(
      String name, String description, List<Flag> flags, Callable<Integer> action) {
    CommandSpec spec = CommandSpec.wrapWithoutInspection(action).name(name);
    spec.mixinStandardHelpOptions(true).usageMessage().description(description);
    for (Flag flag : flags) {
      spec.addOption(option(flag));
    }
    return spec;
  }

  private static OptionSpec option(Flag flag) {
    OptionSpec.Builder option =
        flag.letter() == '\0'
            ? OptionSpec.builder(flag.display())
            : OptionSpec.builder("-" + flag.letter(), flag.display());
    option.description(flag.help()).paramLabel(flag.label());
    return switch (flag.kind()) {
      case SWITCH -> option.type(boolean.class).arity("0").build();
      case VALUE -> option.type(String.class).arity("1").build();
      case LIST -> option.type(List.class).auxiliaryTypes(String.class).arity("1").build();
    };
  }

  /** Runs {@code command}: an object with picocli annotations, or a {@link CommandSpec}. */
  static int run(Object command, String[] arguments) {
    CommandLine line = new CommandLine(command);
    CommandSpec spec = line.getCommandSpec();
    if (Arrays.stream(arguments).anyMatch(word -> word.equals("--help") || word.equals("-h"))) {
      System.out.print(helpPage(spec));
      return 0;
    }
    line.setParameterExceptionHandler(
        (wrong, words) -> {
          System.err.print(
              "swarm: "
                  + errorMessage(wrong, spec)
                  + "\n\nUsage:  "
                  + usage(spec)
                  + "\n\nRun '"
                  + spec.name()
                  + " --help' for more information\n");
          return isOperand(wrong) ? 1 : ExitCode.FLAGS;
        });
    line.setExecutionExceptionHandler(
        (error, _, _) -> {
          if (error instanceof InvalidPathException path) {
            System.err.println("swarm: " + TextFileReader.explain(path));
            return ExitCode.FLAGS;
          }
          throw error;
        });
    // Picocli reads further arguments from @FILE, and prints a stack trace if FILE is a directory.
    for (String word : arguments) {
      if (word.startsWith("@") && new File(word.substring(1)).isDirectory()) {
        System.err.println("swarm: cannot read arguments from " + word + ": it is a directory");
        return ExitCode.FLAGS;
      }
    }
    return line.execute(arguments);
  }

  /** Rewords a picocli parse error to match the client commands, such as "unknown flag: --x". */
  static String errorMessage(ParameterException wrong, CommandSpec spec) {
    if (wrong instanceof UnmatchedArgumentException unmatched) {
      String word = unmatched.getUnmatched().getFirst();
      return isOperand(wrong)
          ? "'" + spec.name() + "' accepts no arguments: \"" + word + "\""
          : "unknown flag: " + word.replaceFirst("=.*", "");
    }
    if (wrong instanceof MissingParameterException missing) {
      return name(missing.getMissing().getFirst()) + " needs a value";
    }
    return wrong.getArgSpec() == null || wrong.getValue() == null
        ? String.valueOf(wrong.getMessage())
        : name(wrong.getArgSpec()) + " does not take \"" + wrong.getValue() + "\"";
  }

  private static String name(ArgSpec flag) {
    return flag instanceof OptionSpec option ? option.longestName() : flag.paramLabel();
  }

  private static boolean isOperand(ParameterException wrong) {
    return wrong instanceof UnmatchedArgumentException unmatched
        && !unmatched.getUnmatched().getFirst().startsWith("-");
  }

  private static String usage(CommandSpec spec) {
    return spec.name() + " [OPTIONS]";
  }

  static String helpPage(CommandSpec spec) {
    List<Flag> flags = new ArrayList<>();
    for (OptionSpec option : spec.options()) {
      if (!option.usageHelp() && !option.versionHelp()) {
        flags.add(flag(option));
      }
    }
    return HelpPageFormatter.of(
        usage(spec), String.join("\n", spec.usageMessage().description()), flags);
  }

  private static Flag flag(OptionSpec option) {
    String name = option.longestName().substring("--".length());
    String help = String.join(" ", option.description()).replace("(default: ", "(default ");
    String label = option.arity().max() == 0 ? "" : option.paramLabel();
    Flag flag = label.isEmpty() ? Flag.toggle(name, help) : Flag.value(name, label, help);
    String shortest = option.shortestName();
    return shortest.startsWith("--") ? flag : flag.withLetter(shortest.charAt(1));
  }
}
