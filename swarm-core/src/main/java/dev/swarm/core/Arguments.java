package dev.swarm.core;

import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks the arguments of public methods, whose callers need not use a nullness checker. */
public final class Arguments {
  private Arguments() {}

  /**
   * Throws a {@link NullPointerException} that names the first argument that is null, or that is an
   * array, collection or map with a null in it.
   *
   * @param more further names and values, alternating
   */
  public static void notNull(String name, @Nullable Object value, @Nullable Object... more) {
    check(name, value);
    for (int i = 0; i < more.length; i += 2) {
      check(String.valueOf(more[i]), more[i + 1]);
    }
  }

  private static void check(String name, @Nullable Object value) {
    switch (value) {
      case null -> throw new NullPointerException(name + " must not be null");
      case Object[] array -> check(name, Arrays.asList(array));
      case Map<?, ?> map -> {
        check(name, map.keySet());
        check(name, map.values());
      }
      case Collection<?> elements -> {
        for (Object element : elements) {
          if (element == null) {
            throw new NullPointerException(name + " must not contain null");
          }
        }
      }
      default -> {}
    }
  }
}
