package dev.swarm.worker.agent.stats;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.v1.ResourceAmount;
import dev.swarm.v1.SampleUsageRequest;
import dev.swarm.v1.SampleUsageResponse;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.UsageReading;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Measures the usage of this node's tasks from two readings, one second apart. It does nothing
 * between requests. Confined to the event loop.
 */
public final class UsageSampler {
  static final Duration INTERVAL = Duration.ofSeconds(1);
  static final Duration TIME_LIMIT = Duration.ofSeconds(8);
  private static final double NANOS_PER_SECOND = 1e9;

  private final Engine engine;
  private final EventLoop loop;
  private final Supplier<Collection<Task>> tasks;

  public UsageSampler(Engine engine, EventLoop loop, Supplier<Collection<Task>> tasks) {
    this.engine = engine;
    this.loop = loop;
    this.tasks = tasks;
  }

  /** Measures the requested tasks that are assigned to this node. */
  public CompletionStage<SampleUsageResponse> sample(SampleUsageRequest request) {
    Set<String> ids = Set.copyOf(request.getTaskIdsList());
    List<Task> selected = tasks.get().stream().filter(task -> ids.contains(task.getId())).toList();
    if (request.getHealth()) {
      return engine
          .health(selected)
          .thenApply(health -> SampleUsageResponse.newBuilder().putAllHealth(health).build());
    }
    CompletableFuture<SampleUsageResponse> result = new CompletableFuture<>();
    Cancellable timer =
        loop.schedule(
            TIME_LIMIT,
            () ->
                result.completeExceptionally(
                    new EngineException("the node's engine did not report usage in time")));
    readAfter(Duration.ZERO, selected)
        .thenCompose(first -> readAfter(INTERVAL, selected).thenApply(last -> rates(first, last)))
        .whenComplete((response, failure) -> {
          timer.cancel();
          if (failure == null) {
            result.complete(response);
          } else {
            result.completeExceptionally(failure);
          }
        });
    return result;
  }

  private CompletionStage<Map<String, UsageReading>> readAfter(Duration delay, List<Task> tasks) {
    CompletableFuture<List<Task>> due = new CompletableFuture<>();
    loop.execute(() -> loop.schedule(delay, () -> due.complete(tasks)));
    return due.thenCompose(engine::usage);
  }

  private static SampleUsageResponse rates(
      Map<String, UsageReading> first, Map<String, UsageReading> last) {
    SampleUsageResponse.Builder response = SampleUsageResponse.newBuilder();
    last.forEach((id, after) -> {
      UsageReading before = first.get(id);
      if (before != null && after.at().isAfter(before.at())) {
        // The counter of a group of processes falls when one of them exits.
        long used = Math.max(0, after.cpuTime().minus(before.cpuTime()).toNanos());
        long elapsed = Duration.between(before.at(), after.at()).toNanos();
        response.putUsage(
            id,
            ResourceAmount.newBuilder()
                .setNanoCpus(Math.round(used * NANOS_PER_SECOND / elapsed))
                .setMemoryBytes(after.memoryBytes())
                .build());
      }
    });
    return response.build();
  }
}
