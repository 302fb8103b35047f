package dev.swarm.core.network.gossip;

/** A Lamport clock: each new event gets a greater time than every event received before it. */
final class LamportClock {
  // Counting never reaches this limit. A larger received time could overflow the clock.
  private static final long MAX = 1L << 62;

  private long time;

  long now() {
    return time;
  }

  long next() {
    return ++time;
  }

  /** Advances the clock past a received time. Returns false if that time is out of range. */
  boolean witness(long received) {
    if (received < 0 || received > MAX) {
      return false;
    }
    if (received >= time) {
      time = received + 1;
    }
    return true;
  }
}
