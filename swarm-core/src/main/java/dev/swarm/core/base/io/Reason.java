package dev.swarm.core.base.io;

import dev.swarm.core.api.CommandLineError;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;

/** Formats an exception as a message for users, without Java class names. */
public final class Reason {
  /**
   * Matches an exception class name in a message. The repetition limit prevents a stack overflow.
   */
  private static final Pattern CLASS =
      Pattern.compile("(?:[a-z_]\\w*\\.){1,32}[A-Z][\\w$]*(?:Exception|Error|Throwable)(?:: |$)");

  private static final Pattern KIND = Pattern.compile("(?:Exception|Error)$");
  private static final Pattern CAMEL_CASE_BOUNDARY = Pattern.compile("(?<=[a-z])(?=[A-Z])");

  private Reason() {}

  /** Returns the exception's message or, if it has none, its type in words. Never empty. */
  public static String of(Throwable error) {
    Throwable cause = error;
    for (Throwable inner = cause.getCause(); isWrapper(cause) && inner != null; ) {
      cause = inner;
      inner = cause.getCause();
    }
    String message =
        cause instanceof CommandLineError commandLineError
            ? commandLineError.commandLineMessage()
            : cause.getMessage();
    String text = message == null ? "" : CLASS.matcher(message).replaceAll("").strip();
    String kind = kind(cause);
    if (text.isEmpty()) {
      return kind;
    }
    // The message of these exceptions is only a file name.
    return cause.getClass().getName().startsWith("java.nio.file.") ? kind + ": " + text : text;
  }

  private static boolean isWrapper(Throwable error) {
    return error instanceof CompletionException || error instanceof ExecutionException;
  }

  private static String kind(Throwable error) {
    String name = KIND.matcher(error.getClass().getSimpleName()).replaceAll("");
    return name.isEmpty()
        ? "failure"
        : String.join(" ", CAMEL_CASE_BOUNDARY.split(name)).toLowerCase(Locale.ROOT);
  }
}
