package dev.swarm.worker.agent.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.sim.VirtualTime;
import dev.swarm.v1.ResourceAmount;
import dev.swarm.v1.SampleUsageRequest;
import dev.swarm.v1.SampleUsageResponse;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.UsageReading;
import dev.swarm.worker.engine.support.ForwardingEngine;
import dev.swarm.worker.engine.support.NoEngine;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class UsageSamplerTest {
  private final VirtualTime time = new VirtualTime();

  @Test
  void cpuUsageIsTheRateBetweenTwoReadingsOfTheRequestedTasks() {
    var response =
        sample(tasks ->
            CompletableFuture.completedFuture(
                tasks.stream().collect(Collectors.toMap(Task::getId, task -> halfACore()))));

    assertEquals(
        Map.of("a", ResourceAmount.newBuilder().setNanoCpus(500_000_000).setMemoryBytes(7).build()),
        response.join().getUsageMap());
  }

  @Test
  void engineThatHangsOrThrowsFailsTheSample() {
    assertTrue(sample(_ -> new CompletableFuture<>()).isCompletedExceptionally());
    assertTrue(
        sample(
                _ -> {
                  throw new IllegalStateException("broken");
                })
            .isCompletedExceptionally());
  }

  private UsageReading halfACore() {
    return new UsageReading(time.now(), Duration.ofNanos(time.nanoTime() / 2).plusHours(1), 7);
  }

  private CompletableFuture<SampleUsageResponse> sample(
      Function<List<Task>, CompletionStage<Map<String, UsageReading>>> usage) {
    Engine engine =
        new ForwardingEngine(new NoEngine("test")) {
          @Override
          public CompletionStage<Map<String, UsageReading>> usage(List<Task> tasks) {
            return usage.apply(tasks);
          }
        };
    List<Task> assigned =
        Stream.of("a", "b").map(id -> Task.newBuilder().setId(id).build()).toList();
    var request = SampleUsageRequest.newBuilder().addTaskIds("a").addTaskIds("unknown").build();
    var response = new UsageSampler(engine, time, () -> assigned).sample(request);
    time.pass(UsageSampler.TIME_LIMIT.plusSeconds(1));
    return response.toCompletableFuture();
  }
}
