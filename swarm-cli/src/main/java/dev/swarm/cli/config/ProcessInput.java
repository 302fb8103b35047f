package dev.swarm.cli.config;

import dev.swarm.core.base.text.ProcessText;
import java.io.UncheckedIOException;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The process's environment, without the launcher's changes. */
public final class ProcessInput {
  /**
   * The name prefix under which the launcher script saves the environment variables that it
   * overrides. The saved value is {@code =value}, or empty if the variable was unset.
   */
  private static final String SAVED = "SWARM_CALLER_";

  private ProcessInput() {}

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

  private static final class CheckedVariables extends AbstractMap<String, String> {
    private final Map<String, String> variables;

    private CheckedVariables(Map<String, String> variables) {
      this.variables = variables;
    }

    @Override
    public @Nullable String get(Object name) {
      return name instanceof String text ? ProcessText.variable(variables, text) : null;
    }

    @Override
    public Set<Map.Entry<String, String>> entrySet() {
      return variables.entrySet();
    }
  }
}
