package dev.swarm.core.report.health;

import dev.swarm.v1.HostMemory;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Whether a host is short of memory. A shortage begins and ends only after a minute, and ends at a
 * higher level than it begins, so neither a peak nor a level near the limit makes it flap.
 *
 * @param changingSince since when all readings contradict {@code low}, by the monotonic clock
 */
public record MemoryShortage(boolean low, OptionalLong changingSince) {
  public static final MemoryShortage NONE = new MemoryShortage(false, OptionalLong.empty());

  private static final Duration CHANGES_AFTER = Duration.ofMinutes(1);

  /** Hosts with under 20 GiB use a tenth of their memory instead. */
  private static final long AVAILABLE_BYTES_MIN = 2L << 30;

  /** Returns the state after one more reading. */
  public MemoryShortage after(HostMemory memory, long nowNanos) {
    boolean lowNow = low ? !hasRecovered(memory) : memory.getAvailableBytes() < limit(memory);
    long since = changingSince.orElse(nowNanos);
    return lowNow == low || nowNanos - since >= CHANGES_AFTER.toNanos()
        ? new MemoryShortage(lowNow, OptionalLong.empty())
        : new MemoryShortage(low, OptionalLong.of(since));
  }

  static boolean hasRecovered(HostMemory memory) {
    return memory.getAvailableBytes() >= limit(memory) + limit(memory) / 4;
  }

  private static long limit(HostMemory memory) {
    return Math.min(AVAILABLE_BYTES_MIN, memory.getTotalBytes() / 10);
  }
}
