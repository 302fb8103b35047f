package dev.swarm.cli.client.command;

import dev.swarm.cli.client.command.flag.CommandLineParser;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.cli.terminal.FlagScanner;
import dev.swarm.cli.terminal.FlagSuggester;
import dev.swarm.cli.terminal.InvalidFlagException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Recognizes operands that were meant as flags, or as the values of flags. */
final class MisplacedArguments {
  private static final String TOKEN_PREFIX = "SWMTKN-";

  /** The other commands with a command line check it themselves, because it names a program. */
  private static final Set<String> TAKE_CONTAINER_ARGUMENTS =
      Set.of("service create", "compose run");

  /** Flags that a container's program rarely has, unlike {@code --user} or {@code --config}. */
  private static final Set<String> ORCHESTRATION_FLAGS =
      Set.of("replicas", "publish", "constraint", "mount", "with-registry-auth");

  private MisplacedArguments() {}

  /** Rejects a join token among the operands, which later errors would print as an address. */
  static void requireNoToken(Command command, List<String> operands) {
    if (declares(command, "token")
        && operands.stream().anyMatch(operand -> operand.startsWith(TOKEN_PREFIX))) {
      throw UsageError.conflict(
          "the join token needs its flag"
              + FlagSuggester.question(List.of("--token TOKEN " + command.operands())));
    }
  }

  /** Returns a hint for an error about too many operands, or an empty string. */
  static String hint(Command command, List<String> operands) {
    List<String> meant = new ArrayList<>();
    for (String operand : operands) {
      meant.addAll(FlagSuggester.withChoice(operand, command.flags()));
      if (declares(command, operand)) {
        meant.add("--" + operand);
      }
    }
    if (meant.isEmpty() && command.maxOperands() == 0 && declares(command, "advertise-addr")) {
      meant.add("--advertise-addr ADDRESS");
    }
    return FlagSuggester.question(meant);
  }

  /**
   * Returns a warning if the container's arguments look like the command's own flags. That is no
   * error, because the container's program may have the same flags.
   */
  static Optional<String> warning(Command command, CommandLineParser.ParsedArguments parsed) {
    if (!TAKE_CONTAINER_ARGUMENTS.contains(command.path())
        || parsed.flags().has("entrypoint")
        || parsed.operands().size() < 2) {
      return Optional.empty();
    }
    List<String> arguments = parsed.operands().subList(1, parsed.operands().size());
    return leadingFlag(command, arguments)
        .or(() -> orchestrationFlag(command, arguments))
        .map(flag ->
            "Warning: %1$s comes after %2$s, so the container gets it as an argument. If it is not meant for the container, put it before %2$s."
                .formatted(flag, parsed.operands().getFirst()));
  }

  /** Returns the first argument, if the arguments begin with flags that the command has too. */
  private static Optional<String> leadingFlag(Command command, List<String> arguments) {
    List<Flag> found = new ArrayList<>();
    try {
      var _ = FlagScanner.scan(command.flags(), true, arguments, (flag, _) -> found.add(flag));
    } catch (InvalidFlagException ownFlag) {
      return Optional.empty();
    }
    // A value may be secret. One that is attached to a letter may also be a program's long flag.
    String first = nameOf(arguments.getFirst());
    return found.stream()
        .findFirst()
        .filter(flag -> first.equals(flag.display()) || first.equals("-" + flag.letter()))
        .map(_ -> first);
  }

  private static Optional<String> orchestrationFlag(Command command, List<String> arguments) {
    return arguments.stream()
        .filter(argument -> argument.startsWith("--"))
        .map(argument -> nameOf(argument).substring(2))
        .filter(name -> ORCHESTRATION_FLAGS.contains(name) && declares(command, name))
        .findFirst()
        .map(name -> "--" + name);
  }

  private static String nameOf(String argument) {
    int equals = argument.indexOf('=');
    return equals < 0 ? argument : argument.substring(0, equals);
  }

  private static boolean declares(Command command, String name) {
    for (Flag flag : command.flags()) {
      if (flag.name().equals(name)) {
        return true;
      }
    }
    return false;
  }
}
