package dev.swarm.host.exec;

import java.util.List;
import java.util.stream.Stream;

/** Prepares every program that Swarm starts, so that it receives its arguments unchanged. */
public final class Programs {
  private static final boolean WINDOWS = System.getProperty("os.name", "").startsWith("Windows");

  private Programs() {}

  public static ProcessBuilder builder(String... command) {
    return builder(List.of(command));
  }

  /** Returns a builder whose command must not be changed. */
  public static ProcessBuilder builder(List<String> command) {
    // If an application sets this property, the JDK escapes the arguments itself.
    boolean escapedByJdk =
        "false".equalsIgnoreCase(System.getProperty("jdk.lang.Process.allowAmbiguousCommands"));
    return new ProcessBuilder(WINDOWS && !escapedByJdk ? quotedForWindows(command) : command);
  }

  /**
   * Windows passes one command line, which the program splits. The JDK puts quotes around an
   * argument with spaces, but does not escape the quotes inside it.
   */
  static List<String> quotedForWindows(List<String> command) {
    return Stream.concat(command.stream().limit(1), command.stream().skip(1).map(Programs::quote))
        .toList();
  }

  /** Backslashes are doubled only before a quote, including the closing one. */
  private static String quote(String argument) {
    if (!argument.contains("\"") && argument.chars().noneMatch(Character::isWhitespace)) {
      return argument;
    }
    StringBuilder quoted = new StringBuilder("\"");
    int backslashes = 0;
    for (int i = 0; i < argument.length(); i++) {
      char next = argument.charAt(i);
      if (next == '"') {
        quoted.append("\\".repeat(backslashes + 1));
      }
      quoted.append(next);
      backslashes = next == '\\' ? backslashes + 1 : 0;
    }
    return quoted.append("\\".repeat(backslashes)).append('"').toString();
  }
}
