package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.host.Timeouts;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Reads the counters and the health of task containers from Docker Engine. A container that hangs,
 * as in a mount, is left out.
 *
 * @param containerOf finds a task's container ID; may block
 */
record ContainerUsageReader(
    EngineApi api, EngineCallRunner calls, Function<String, Optional<String>> containerOf) {
  /** High, because Engine 20.10 answers each call only at its next one-second tick. */
  private static final int CONCURRENCY = 128;

  /** Leaves time for the two readings of a sample. */
  private static final Duration USAGE_LIMIT = Duration.ofSeconds(3);

  /** Shorter than the time that the leader waits. */
  private static final Duration HEALTH_LIMIT = Duration.ofMillis(1500);

  CompletableFuture<Map<String, UsageReading>> read(List<Task> tasks) {
    return readEach(
        tasks,
        USAGE_LIMIT,
        id ->
            api.find("/containers/" + id + "/stats?stream=false&one-shot=true")
                .flatMap(ContainerUsageReader::parse));
  }

  CompletableFuture<Map<String, String>> health(List<Task> tasks) {
    return readEach(
        tasks,
        HEALTH_LIMIT,
        id ->
            api.find("/containers/" + id + "/json")
                .map(InspectedContainer::new)
                .filter(InspectedContainer::hasHealth)
                .map(InspectedContainer::health));
  }

  /** Returns the results that arrive within the limit, by task ID. */
  private <T> CompletableFuture<Map<String, T>> readEach(
      List<Task> tasks, Duration limit, Function<String, Optional<T>> ofContainer) {
    Queue<Task> waiting = new ConcurrentLinkedQueue<>(tasks);
    Map<String, T> results = new ConcurrentHashMap<>();
    CompletableFuture<?>[] readers = new CompletableFuture<?>[Math.min(CONCURRENCY, tasks.size())];
    for (int i = 0; i < readers.length; i++) {
      readers[i] = calls.run(() -> readAll(waiting, ofContainer, results));
    }
    CompletableFuture<Map<String, T>> all =
        CompletableFuture.allOf(readers).thenApply(_ -> results);
    return Timeouts.completeAfter(all, results, limit.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((_, error) -> waiting.clear())
        .thenApply(Map::copyOf);
  }

  private <T> Map<String, T> readAll(
      Queue<Task> waiting, Function<String, Optional<T>> ofContainer, Map<String, T> results) {
    for (Task task = waiting.poll(); task != null; task = waiting.poll()) {
      String id = task.getId();
      containerOf.apply(id).flatMap(ofContainer).ifPresent(result -> results.put(id, result));
    }
    return results;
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
