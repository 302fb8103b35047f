package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.flag.CommandLineParser;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.cli.terminal.FlagScanner;
import dev.swarm.cli.terminal.InvalidFlagException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Applies {@link ComposeOmissions} to a command line. A command's own flags take precedence. */
public final class ComposeCompatibility {
  private static final String GROUP = "compose ";

  private final Command command;
  private final List<Flag> known;
  private final Consumer<String> warnings;

  /**
   * Compares by identity, because the first call of a record's hashCode generates code, which would
   * delay every command.
   */
  private final Map<Flag, ComposeOmissions.Rule> rules = new IdentityHashMap<>();

  private final List<String> translated = new ArrayList<>();

  private ComposeCompatibility(Command command, List<Flag> declared, Consumer<String> warnings) {
    this.warnings = warnings;
    this.command = command;
    known = new ArrayList<>(declared);
    Stream.concat(
            ComposeOmissions.ofFlags(command.path().substring(GROUP.length())).stream(),
            ComposeOmissions.GLOBAL.stream())
        .forEach(rule -> rule.flags().forEach(flag -> add(flag, rule)));
  }

  /** Returns the error message for a command that only Docker Compose has. */
  public static Optional<String> refusal(String path) {
    return Optional.of(path)
        .filter(text -> text.startsWith(GROUP))
        .flatMap(text -> ComposeOmissions.ofCommand(text.substring(GROUP.length())))
        .map(advice -> "'swarm %s' is not supported: %s".formatted(path, advice));
  }

  /**
   * Returns the arguments of a {@code compose} command with only its declared flags.
   *
   * @throws UsageError for a flag that is refused or unknown
   */
  public static List<String> translate(
      Command command, List<Flag> declared, List<String> words, Consumer<String> warnings) {
    return new ComposeCompatibility(command, declared, warnings).scan(words);
  }

  static Stream<Flag> globalFlags() {
    return ComposeOmissions.GLOBAL.stream().flatMap(ComposeOmissions.Rule::flags);
  }

  /**
   * Adds a flag at the front of the list. The scanner prefers later flags, so the new flag gets
   * only the spellings that no other flag has.
   */
  private void add(Flag flag, ComposeOmissions.Rule rule) {
    // The exception is -p of "run", whose value shows whether it is a port or the project's name.
    known.add(isPublish(flag) ? known.size() : 0, flag);
    rules.putIfAbsent(flag, rule);
  }

  private static boolean isPublish(Flag flag) {
    return flag.name().equals("publish-or-project");
  }

  private boolean isDeclared(Flag flag) {
    return command.flags().stream().anyMatch(own -> own.name().equals(flag.name()));
  }

  private List<String> scan(List<String> words) {
    try {
      FlagScanner.Remainder rest =
          FlagScanner.scan(known, command.flagsFirst(), words, this::accept);
      translated.add(rest.help() ? "--help" : "--");
      translated.addAll(rest.operands());
      return translated;
    } catch (InvalidFlagException e) {
      throw UsageError.flag(String.valueOf(e.getMessage()));
    }
  }

  private void accept(Flag flag, String value) {
    ComposeOmissions.Rule rule = rules.get(flag);
    if (rule == null) {
      translated.add(flag.display() + "=" + value);
    } else if (isPublish(flag) && !value.matches("\\d{1,5}")) {
      translated.add((value.matches(".*[:/].*") ? "--publish=" : "--project-name=") + value);
    } else if (isPublish(flag)
        && translated.stream().noneMatch(word -> word.startsWith("--project-name="))) {
      warnings.accept(
          "-p %1$s names the project; to publish a port, pass --publish %1$s".formatted(value));
      translated.add("--project-name=" + value);
    } else {
      switch (rule.treatment()) {
        case IGNORED -> {}
        case ALIAS -> {
          if (isOn(flag, value)) {
            translated.add("--" + rule.instead());
          }
        }
        case REFUSED ->
            throw UsageError.flag(
                "'swarm %s' does not support %s: %s"
                    .formatted(
                        command.path(),
                        (isDeclared(flag) || isPublish(flag))
                            ? "-" + flag.letter()
                            : flag.display(),
                        rule.instead()));
      }
    }
  }

  private static boolean isOn(Flag flag, String value) {
    return CommandLineParser.parse(List.of(flag), false, List.of(flag.display() + "=" + value))
        .flags()
        .on(flag.name());
  }
}
