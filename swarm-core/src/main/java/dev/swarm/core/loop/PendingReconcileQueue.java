package dev.swarm.core.loop;

import dev.swarm.core.store.plan.Key;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.stream.Stream;

/**
 * A queue of the objects that controllers must reconcile, filled by state changes or by a full
 * resync.
 */
final class PendingReconcileQueue {
  private final LinkedHashSet<Key> woken = new LinkedHashSet<>();
  private Iterator<Key> sweep = Collections.emptyIterator();
  private boolean sweepNext;

  boolean isEmpty() {
    return woken.isEmpty() && !sweep.hasNext();
  }

  /** Whether a full resync has objects left. */
  boolean isSweeping() {
    return sweep.hasNext();
  }

  /** Returns the objects that changes or timers have queued, in order. */
  Collection<Key> woken() {
    return Collections.unmodifiableCollection(woken);
  }

  void add(Key key) {
    woken.add(key);
  }

  /** Starts a full resync of {@code all}, replacing any unfinished one. */
  void sweep(Stream<Key> all) {
    sweep = all.iterator();
  }

  /**
   * Removes the next object to reconcile; there must be one. Changed objects alternate with those
   * of a full resync, so that the resync does not delay users' changes.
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
