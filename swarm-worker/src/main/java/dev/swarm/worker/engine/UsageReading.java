package dev.swarm.worker.engine;

import dev.swarm.core.PublicApi;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

/**
 * One reading of a task's resource counters. The worker derives CPU usage from two readings.
 *
 * @param at when the counters were read
 * @param cpuTime the CPU time that the task has used since it started
 * @param memoryBytes the memory in use, without file cache that the kernel can easily reclaim
 */
@PublicApi
public record UsageReading(Instant at, Duration cpuTime, long memoryBytes) {
  public UsageReading {
    Objects.requireNonNull(at, "at");
    Objects.requireNonNull(cpuTime, "cpuTime");
  }
}
