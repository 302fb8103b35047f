package dev.swarm.core.loop;

import dev.swarm.core.plan.Key;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.stream.Stream;

/**
 * The keys that await reconciliation: those queued by changes, and those of a sweep over all keys.
 */
final class PendingKeys {
  private final LinkedHashSet<Key> woken = new LinkedHashSet<>();
  private Iterator<Key> sweep = Collections.emptyIterator();
  private boolean sweepNext;

  boolean isEmpty() {
    return woken.isEmpty() && !sweep.hasNext();
  }

  void add(Key key) {
    woken.add(key);
  }

  /** Starts a sweep over {@code all}, replacing any unfinished sweep. */
  void sweep(Stream<Key> all) {
    sweep = all.iterator();
  }

  /**
   * Removes the next key; there must be one. Queued keys alternate with sweep keys, so that users
   * do not wait for a sweep over a million tasks.
   */
  Key poll() {
    sweepNext = !sweepNext;
    return sweep.hasNext() && (sweepNext || woken.isEmpty()) ? sweep.next() : woken.removeFirst();
  }

  void clear() {
    woken.clear();
    sweep = Collections.emptyIterator();
  }
}
