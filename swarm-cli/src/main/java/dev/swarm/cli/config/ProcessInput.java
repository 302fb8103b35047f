package dev.swarm.cli.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the process's arguments and environment variables. Java decodes them with the locale's
 * character set, which the launcher sets to UTF-8, and replaces malformed bytes with U+FFFD.
 */
public final class ProcessInput {
  /**
   * The name prefix under which the launcher script saves the environment variables that it
   * overrides. The saved value is {@code =value}, or empty if the variable was unset.
   */
  private static final String SAVED = "SWARM_CALLER_";

  private static final String MALFORMED =
      " is not valid UTF-8, or the locale is not UTF-8; convert it with iconv, or install and"
          + " select the locale C.UTF-8";

  private ProcessInput() {}

  /** Rejects an argument that Java could not decode. */
  public static void checkArguments(String[] arguments) throws IOException {
    for (int i = 0; i < arguments.length; i++) {
      if (isMalformed(arguments[i])) {
        throw new IOException("argument " + (i + 1) + MALFORMED);
      }
    }
  }

  /**
   * Returns the environment as it was before the launcher script changed it. Looking up a value
   * that Java could not decode throws {@link UncheckedIOException}.
   *
   * @param launched the environment of the JVM
   */
  public static Map<String, String> environment(Map<String, String> launched) {
    Map<String, String> variables = new HashMap<>(launched);
    for (String saved : launched.keySet()) {
      if (saved.startsWith(SAVED)) {
        String name = saved.substring(SAVED.length());
        String value = variables.remove(saved);
        variables.remove(name);
        if (value != null && !value.isEmpty()) {
          variables.put(name, value.substring(1));
        }
      }
    }
    return new CheckedVariables(Collections.unmodifiableMap(variables));
  }

  private static boolean isMalformed(String text) {
    return text.indexOf('\uFFFD') >= 0;
  }

  private static final class CheckedVariables extends AbstractMap<String, String> {
    private final Map<String, String> variables;

    private CheckedVariables(Map<String, String> variables) {
      this.variables = variables;
    }

    @Override
    public @Nullable String get(Object name) {
      String value = variables.get(name);
      if (value != null && isMalformed(value)) {
        throw new UncheckedIOException(
            "the environment variable " + name + MALFORMED, new CharacterCodingException());
      }
      return value;
    }

    @Override
    public Set<Map.Entry<String, String>> entrySet() {
      return variables.entrySet();
    }
  }
}
