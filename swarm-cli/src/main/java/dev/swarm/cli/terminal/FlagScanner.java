package dev.swarm.cli.terminal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Splits a command's arguments into flags and operands, with Docker's syntax: {@code --name value},
 * {@code --name=value}, {@code -nvalue}, {@code -n=value}, combined switches such as {@code -dq},
 * and {@code --} before operands that look like flags.
 */
public final class FlagScanner {
  /** The arguments other than the declared flags. */
  public record Remainder(List<String> operands, boolean help) {}

  private final Map<String, Flag> byName = new HashMap<>();
  private final Map<Character, Flag> byLetter = new HashMap<>();
  private final List<Flag> flags;
  private final boolean flagsFirst;
  private final List<String> words;
  private final BiConsumer<Flag, String> receiver;
  private final List<String> operands = new ArrayList<>();
  private int at;
  private boolean help;

  private FlagScanner(
      List<Flag> flags, boolean flagsFirst, List<String> words, BiConsumer<Flag, String> receiver) {
    this.receiver = receiver;
    this.flags = flags;
    this.flagsFirst = flagsFirst;
    this.words = words;
    for (Flag flag : flags) {
      byName.put(flag.name(), flag);
      if (flag.letter() != '\0') {
        byLetter.put(flag.letter(), flag);
      }
    }
  }

  /**
   * Passes each flag and its unchecked value to {@code receiver}. A switch without a value has the
   * value {@code true}.
   *
   * @param flagsFirst whether everything after the first operand is an operand too
   * @throws InvalidFlagException for an unknown flag or a missing value
   */
  public static Remainder scan(
      List<Flag> flags, boolean flagsFirst, List<String> words, BiConsumer<Flag, String> receiver) {
    return new FlagScanner(flags, flagsFirst, words, receiver).scan();
  }

  private Remainder scan() {
    while (at < words.size() && !help) {
      String word = words.get(at++);
      if (word.equals("--")) {
        takeRest();
      } else if (word.startsWith("--")) {
        longFlag(word);
      } else if (word.startsWith("-") && word.length() > 1) {
        letters(word);
      } else {
        operands.add(word);
        if (flagsFirst) {
          takeRest();
        }
      }
    }
    return new Remainder(List.copyOf(operands), help);
  }

  private void takeRest() {
    operands.addAll(words.subList(at, words.size()));
    at = words.size();
  }

  private void longFlag(String word) {
    int equals = word.indexOf('=');
    String name = word.substring(2, equals < 0 ? word.length() : equals);
    Flag flag = byName.get(name);
    if (flag == null) {
      if (name.equals("help")) {
        help = true;
        return;
      }
      throw new InvalidFlagException("unknown flag: --" + name + FlagSuggester.hint(name, flags));
    }
    if (equals >= 0) {
      receiver.accept(flag, word.substring(equals + 1));
    } else if (flag.kind() == Flag.Kind.SWITCH) {
      receiver.accept(flag, "true");
    } else {
      receiver.accept(flag, next("--" + name));
    }
  }

  private void letters(String word) {
    for (int i = 1; i < word.length() && !help; i++) {
      char letter = word.charAt(i);
      Flag flag = byLetter.get(letter);
      if (flag == null) {
        if (letter == 'h') {
          help = true;
          return;
        }
        String name = word.substring(1).replaceFirst("=.*", ""); // perhaps it lacks a dash
        throw new InvalidFlagException(
            "unknown flag: -"
                + letter
                + (word.length() > 2 ? " in " + word : "")
                + FlagSuggester.hint(name, flags));
      }
      String rest = word.substring(i + 1);
      if (rest.startsWith("=")) {
        receiver.accept(flag, rest.substring(1));
        return;
      }
      if (flag.kind() != Flag.Kind.SWITCH) {
        receiver.accept(flag, rest.isEmpty() ? next(flag.display()) : rest);
        return;
      }
      receiver.accept(flag, "true");
    }
  }

  private String next(String name) {
    if (at >= words.size()) {
      throw new InvalidFlagException(name + " needs a value");
    }
    return words.get(at++);
  }
}
