package dev.swarm.core.base.text;

import java.util.List;
import java.util.stream.Stream;

/**
 * Embeds warnings in a task's status message, as in {@code started; warning: …}. The error field is
 * avoided because clients would report a failure.
 */
public final class StatusWarnings {
  private static final String SEPARATOR = "; warning: ";

  private StatusWarnings() {}

  public static List<String> in(String message) {
    return Stream.of(message.split(SEPARATOR, -1)).skip(1).toList();
  }

  /**
   * Returns {@code message} followed by the distinct warnings from the {@code previous} message and
   * {@code added}.
   */
  public static String message(String message, String previous, List<String> added) {
    StringBuilder text = new StringBuilder(message.split(SEPARATOR, 2)[0]);
    Stream.concat(in(previous).stream(), added.stream())
        .distinct()
        .forEach(warning -> text.append(SEPARATOR).append(warning));
    return text.toString();
  }
}
