package dev.swarm.core.base.text;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Rejects the arguments and environment variables that Java could not decode. Java decodes them
 * with the locale's character set, and replaces malformed bytes with U+FFFD.
 */
public final class ProcessText {
  private static final String MALFORMED =
      " is not valid UTF-8, or the locale is not UTF-8; convert it with iconv, or install and"
          + " select the locale C.UTF-8";

  private ProcessText() {}

  public static void checkArguments(String[] arguments) throws IOException {
    for (int i = 0; i < arguments.length; i++) {
      if (isMalformed(arguments[i])) {
        throw new IOException("argument " + (i + 1) + MALFORMED);
      }
    }
  }

  /**
   * Returns a variable's value, or null if it is not set.
   *
   * @throws UncheckedIOException if the value is malformed
   */
  public static @Nullable String variable(Map<String, String> variables, String name) {
    String value = variables.get(name);
    if (value != null && isMalformed(value)) {
      throw new UncheckedIOException(
          "the environment variable " + name + MALFORMED, new CharacterCodingException());
    }
    return value;
  }

  private static boolean isMalformed(String text) {
    return text.indexOf('\uFFFD') >= 0;
  }
}
