package dev.swarm.core.loop;

import dev.swarm.core.store.plan.Key;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * Tracks when each object must next be reconciled. Timers are not persisted, because reconciling an
 * object recomputes its timer.
 */
final class ReconcileTimers {
  private record Timer(Instant at, Key key, long number) implements Comparable<Timer> {
    @Override
    public int compareTo(Timer other) {
      int byTime = at.compareTo(other.at);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }

  private final PriorityQueue<Timer> queue = new PriorityQueue<>();
  private final Map<Key, Instant> current = new HashMap<>();
  private long numbers;

  /** Sets when an object must next be reconciled; {@link Instant#MAX} cancels its timer. */
  void set(Key key, Instant at) {
    if (at.equals(Instant.MAX)) {
      current.remove(key);
    } else if (!at.equals(current.put(key, at))) {
      queue.add(new Timer(at, key, numbers++));
    }
  }

  List<Key> due(Instant now) {
    List<Key> keys = new ArrayList<>();
    for (Timer head = queue.peek(); head != null && !head.at.isAfter(now); head = queue.peek()) {
      queue.poll();
      if (current.remove(head.key, head.at)) {
        keys.add(head.key);
      }
    }
    return keys;
  }

  /** Returns when the next reconciliation is due, or {@link Instant#MAX} if there is none. */
  Instant next() {
    while (!queue.isEmpty() && !queue.peek().at.equals(current.get(queue.peek().key))) {
      queue.poll(); // was moved or turned off
    }
    return queue.isEmpty() ? Instant.MAX : queue.peek().at;
  }

  void clear() {
    queue.clear();
    current.clear();
  }
}
