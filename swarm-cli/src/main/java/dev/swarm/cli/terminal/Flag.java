package dev.swarm.cli.terminal;

import java.util.List;

/**
 * The definition of a command-line flag.
 *
 * @param letter the one-letter form, or 0
 * @param label the value's placeholder in the help; empty for a switch
 * @param choices the allowed values; empty if any value is allowed
 * @param rejectsEmpty whether an empty value is rejected
 */
public record Flag(
    String name,
    char letter,
    Kind kind,
    String label,
    String help,
    List<String> choices,
    boolean rejectsEmpty) {
  /** Whether a flag takes no value, one value or a list of values. */
  public enum Kind {
    /** A boolean flag: {@code --flag} turns it on, and {@code --flag=false} turns it off. */
    SWITCH,
    /** One value; the last occurrence wins. */
    VALUE,
    /** A repeatable flag that keeps every value. */
    LIST
  }

  public static Flag toggle(String name, String help) {
    return new Flag(name, '\0', Kind.SWITCH, "", help, List.of(), false);
  }

  public static Flag value(String name, String label, String help) {
    return new Flag(name, '\0', Kind.VALUE, label, help, List.of(), false);
  }

  public static Flag list(String name, String label, String help) {
    return new Flag(name, '\0', Kind.LIST, label, help, List.of(), false);
  }

  public Flag withLetter(char letter) {
    return new Flag(name, letter, kind, label, help, choices, rejectsEmpty);
  }

  public Flag notEmpty() {
    return new Flag(name, letter, kind, label, help, choices, true);
  }

  /** Returns a copy whose help text includes the default. */
  public Flag withDefault(String value) {
    String all = help + " (default " + value + ")";
    return new Flag(name, letter, kind, label, all, choices, rejectsEmpty);
  }

  /** Returns a copy whose help text omits the default, for update commands. */
  public Flag withoutDefault() {
    String plain = help.replaceFirst(" \\(default [^()]*\\)$", "");
    return new Flag(name, letter, kind, label, plain, choices, rejectsEmpty);
  }

  public Flag withChoices(String... words) {
    return new Flag(name, letter, kind, label, help, List.of(words), rejectsEmpty);
  }

  /** Returns the name with dashes: {@code --quiet}. */
  public String display() {
    return "--" + name;
  }
}
