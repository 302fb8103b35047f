package dev.swarm.cli.e2e.torture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Records the time of every acknowledged write, across all clients. Thread-safe. */
final class AcknowledgedWrites {
  private final List<Long> nanos = new ArrayList<>();

  synchronized void acknowledged() {
    nanos.add(System.nanoTime());
  }

  synchronized int count() {
    return nanos.size();
  }

  synchronized Duration longestGapSince(long fromNanos) {
    long longest = 0;
    for (int i = 1; i < nanos.size(); i++) {
      boolean within = nanos.get(i) - fromNanos > 0;
      longest = within ? Math.max(longest, nanos.get(i) - nanos.get(i - 1)) : longest;
    }
    return Duration.ofNanos(longest);
  }
}
