package dev.swarm.cli.client.command.flag;

import dev.swarm.cli.terminal.Flag;
import dev.swarm.cli.terminal.FlagScanner;
import dev.swarm.cli.terminal.InvalidFlagException;
import dev.swarm.core.base.text.InvalidValueException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads a client command's arguments with {@link FlagScanner}, and validates the flag values. */
public final class CommandLineParser {
  public record ParsedArguments(ParsedFlags flags, List<String> operands, boolean help) {}

  private final Map<String, List<String>> given = new LinkedHashMap<>();

  private CommandLineParser() {}

  /**
   * Parses a command's arguments.
   *
   * @param flagsFirst whether everything after the first operand is an operand too
   * @throws UsageError for an unknown flag or a missing value
   */
  public static ParsedArguments parse(List<Flag> flags, boolean flagsFirst, List<String> words) {
    Map<String, Flag> declared = new LinkedHashMap<>();
    for (Flag flag : flags) {
      declared.put(flag.name(), flag);
    }
    CommandLineParser parser = new CommandLineParser();
    try {
      FlagScanner.Remainder rest = FlagScanner.scan(flags, flagsFirst, words, parser::put);
      return new ParsedArguments(
          new ParsedFlags(declared, parser.given), rest.operands(), rest.help());
    } catch (InvalidFlagException e) {
      throw UsageError.flag(String.valueOf(e.getMessage()));
    }
  }

  private void put(Flag flag, String value) {
    String checked = flag.kind() == Flag.Kind.SWITCH ? bool(flag, value) : choice(flag, value);
    given.computeIfAbsent(flag.name(), name -> new ArrayList<>()).add(checked);
  }

  /** Validates a value against the flag's allowed values, ignoring case. */
  private static String choice(Flag flag, String value) {
    if (flag.rejectsEmpty() && value.isBlank()) {
      throw UsageError.conflict(flag.display() + " cannot be empty");
    }
    if (flag.choices().isEmpty()) {
      return value;
    }
    return flag.choices().stream()
        .filter(value::equalsIgnoreCase)
        .findFirst()
        .orElseThrow(() -> UsageError.choice(flag, value));
  }

  private static String bool(Flag flag, String value) {
    return switch (value) {
      case "1", "t", "T", "true", "TRUE", "True" -> "true";
      case "0", "f", "F", "false", "FALSE", "False" -> "false";
      default ->
          throw UsageError.value(flag, value, new InvalidValueException("true or false", value));
    };
  }
}
