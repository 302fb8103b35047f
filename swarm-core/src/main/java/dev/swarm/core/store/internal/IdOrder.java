package dev.swarm.core.store.internal;

import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Sorts many objects by their IDs. A plain comparator follows three pointers from each object to
 * its ID's text, and those cache misses would take a quarter of the time to list 20,000 tasks.
 */
public final class IdOrder {
  private static final int HEAD_CHARS = Long.SIZE / Character.SIZE;

  /** An object with the first characters of its ID, which decide almost all comparisons. */
  private record Keyed<T>(long head, String id, T object) implements Comparable<Keyed<T>> {
    @Override
    public int compareTo(Keyed<T> other) {
      return head == other.head ? id.compareTo(other.id) : Long.compareUnsigned(head, other.head);
    }
  }

  private IdOrder() {}

  /** Returns the objects in the natural order of their IDs. */
  public static <T> Stream<T> sorted(Stream<T> objects, Function<T, String> id) {
    return objects.map(object -> keyed(id.apply(object), object)).sorted().map(Keyed::object);
  }

  private static <T> Keyed<T> keyed(String id, T object) {
    long head = 0;
    for (int i = 0; i < HEAD_CHARS; i++) {
      head = (head << Character.SIZE) | (i < id.length() ? id.charAt(i) : 0);
    }
    return new Keyed<>(head, id, object);
  }
}
