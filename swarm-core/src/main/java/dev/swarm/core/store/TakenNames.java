package dev.swarm.core.store;

import dev.swarm.core.model.Payload;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An immutable, case-insensitive index of all secret names or all config names.
 *
 * @param bearers the number of objects with each name; request validation enforces uniqueness, the
 *     store does not
 */
public record TakenNames(Table<String, Integer> bearers) {
  static final TakenNames NONE = new TakenNames(Table.empty());

  public boolean contains(String name) {
    return bearers.contains(key(name));
  }

  /**
   * Returns a copy with the name of {@code old} removed and the name of {@code made} added; either
   * may be null.
   */
  TakenNames after(@Nullable Payload<?> old, @Nullable Payload<?> made) {
    Table.Builder<String, Integer> edit = bearers.edit();
    if (old != null) {
      edit.compute(key(old.name()), count -> count == null || count == 1 ? null : count - 1);
    }
    if (made != null) {
      edit.compute(key(made.name()), count -> count == null ? 1 : count + 1);
    }
    return new TakenNames(edit.build());
  }

  private static String key(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
