package dev.swarm.worker.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.port.Clock;
import dev.swarm.worker.engine.UsageReading;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

/**
 * Reads the CPU and memory counters of task containers from Docker Engine.
 *
 * @param containerOf finds a task's container ID; may block
 */
record ContainerUsageReader(
    EngineApi api,
    EngineCallRunner calls,
    Clock clock,
    Function<String, Optional<String>> containerOf) {
  /** High, because Engine 20.10 answers each call only at its next one-second tick. */
  private static final int CONCURRENCY = 128;

  /** No call starts after this time, so that a crowded node still reports most of its tasks. */
  private static final Duration TIME_LIMIT = Duration.ofSeconds(2);

  CompletableFuture<Map<String, UsageReading>> read(List<Task> tasks) {
    Queue<Task> waiting = new ConcurrentLinkedQueue<>(tasks);
    Map<String, UsageReading> readings = new ConcurrentHashMap<>();
    long deadline = clock.nanoTime() + TIME_LIMIT.toNanos();
    CompletableFuture<?>[] readers = new CompletableFuture<?>[Math.min(CONCURRENCY, tasks.size())];
    for (int i = 0; i < readers.length; i++) {
      readers[i] = calls.run(() -> readAll(waiting, deadline, readings));
    }
    return CompletableFuture.allOf(readers).thenApply(unused -> readings);
  }

  private Map<String, UsageReading> readAll(
      Queue<Task> waiting, long deadline, Map<String, UsageReading> readings) {
    for (Task task = waiting.poll();
        task != null && clock.nanoTime() - deadline < 0;
        task = waiting.poll()) {
      String id = task.getId();
      containerOf
          .apply(id)
          .flatMap(found -> api.find("/containers/" + found + "/stats?stream=false&one-shot=true"))
          .flatMap(ContainerUsageReader::parse)
          .ifPresent(reading -> readings.put(id, reading));
    }
    return readings;
  }

  /** Returns empty for a container that is not running, whose reading has no valid time. */
  static Optional<UsageReading> parse(JsonNode stats) {
    Instant at;
    try {
      at = OffsetDateTime.parse(stats.path("read").asText()).toInstant();
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
    if (!at.isAfter(Instant.EPOCH)) {
      return Optional.empty();
    }
    long cpuNanos = stats.path("cpu_stats").path("cpu_usage").path("total_usage").asLong();
    return Optional.of(
        new UsageReading(at, Duration.ofNanos(cpuNanos), memory(stats.path("memory_stats"))));
  }

  /** Excludes the inactive file cache, as {@code docker stats} does. */
  private static long memory(JsonNode memory) {
    long usage = memory.path("usage").asLong();
    JsonNode details = memory.path("stats");
    // The first name is that of cgroup v1, and the second that of v2.
    long cache = details.path("total_inactive_file").asLong(details.path("inactive_file").asLong());
    return cache < usage ? usage - cache : usage;
  }
}
