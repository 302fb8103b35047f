package dev.swarm.core.model.wire;

import java.time.Duration;

/**
 * Decides how much data a transfer keeps in flight. The window grows with the distance, so a nearby
 * peer costs little memory. It shrinks when data only queues up, so that calls on a slow link meet
 * their deadlines. Not thread-safe.
 */
public final class TransferWindow {
  /** Allows 55 MB/s at a round-trip time of 150 ms. */
  public static final int BYTES_MAX = 8 << 20;

  private static final int STEP_BYTES = PushProtocol.CHUNK_BYTES_MAX;

  /** The window need not fill a link faster than 1 Gbit/s. */
  private static final int NANOS_PER_BYTE = 8;

  private static final Duration ROUND_TRIP_MAX = Duration.ofSeconds(1);

  private long fastestNanos = Long.MAX_VALUE;
  private int bytes = STEP_BYTES;

  public int bytes() {
    return bytes;
  }

  /** Records the time from sending a piece of data, or a request for it, until the answer. */
  public void answeredAfter(long nanos) {
    fastestNanos = Math.min(fastestNanos, nanos);
    boolean queued = nanos > Math.min(2 * fastestNanos, ROUND_TRIP_MAX.toNanos());
    long wanted = queued ? bytes - STEP_BYTES : bytes + 2 * STEP_BYTES;
    long useful = STEP_BYTES + fastestNanos / NANOS_PER_BYTE;
    bytes = Math.clamp(Math.min(wanted, useful), STEP_BYTES, BYTES_MAX);
  }
}
