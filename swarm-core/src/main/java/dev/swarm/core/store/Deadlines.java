package dev.swarm.core.store;

import dev.swarm.core.model.Slot;
import java.time.Instant;
import org.pcollections.PSortedSet;
import org.pcollections.TreePSet;

/** An immutable set of deadlines, at most one per slot. All operations take logarithmic time. */
final class Deadlines {
  static final Deadlines NONE = new Deadlines(TreePSet.empty());

  /** A slot that sorts before every real slot. */
  private static final Slot FIRST_SLOT = new Slot.Replica(Integer.MIN_VALUE);

  private final PSortedSet<Deadline> sorted;

  private record Deadline(Instant at, Slot slot) implements Comparable<Deadline> {
    @Override
    public int compareTo(Deadline other) {
      int byTime = at.compareTo(other.at);
      return byTime != 0 ? byTime : slot.compareTo(other.slot);
    }
  }

  private Deadlines(PSortedSet<Deadline> sorted) {
    this.sorted = sorted;
  }

  /** Changes a replica's deadline; {@link Instant#MIN} stands for no deadline. */
  Deadlines move(Slot slot, Instant from, Instant to) {
    if (from.equals(to)) {
      return this;
    }
    PSortedSet<Deadline> others =
        from.equals(Instant.MIN) ? sorted : sorted.minus(new Deadline(from, slot));
    return new Deadlines(to.equals(Instant.MIN) ? others : others.plus(new Deadline(to, slot)));
  }

  int countAfter(Instant now) {
    return sorted.tailSet(justAfter(now), true).size();
  }

  /** Returns the earliest deadline after {@code now}; {@link Instant#MAX} if there is none. */
  Instant firstAfter(Instant now) {
    Deadline first = sorted.ceiling(justAfter(now));
    return first == null ? Instant.MAX : first.at;
  }

  private static Deadline justAfter(Instant now) {
    return new Deadline(now.plusNanos(1), FIRST_SLOT);
  }
}
