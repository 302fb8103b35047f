package dev.swarm.manager.report.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.report.health.HealthCheckResult;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.manager.Manager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class HealthMonitorTest {
  private final VirtualTime time = new VirtualTime();
  private final List<CompletableFuture<HealthCheckResult>> checks = new ArrayList<>();
  private final HealthMonitor monitor = new HealthMonitor(this::check, time, time);

  private CompletionStage<HealthCheckResult> check() {
    checks.add(new CompletableFuture<>());
    return checks.getLast();
  }

  private static HealthCheckResult result() {
    try (Manager manager = Manager.inMemory()) {
      return manager
          .ready()
          .thenCompose(ready -> manager.checkHealth())
          .toCompletableFuture()
          .join();
    }
  }

  @Test
  void readsNeitherWaitForACheckNorAddOne() {
    time.pass(Duration.ofMinutes(1));
    assertEquals(0, checks.size());

    for (int read = 0; read < 100; read++) {
      assertTrue(monitor.latest().isEmpty());
      time.pass(Duration.ofSeconds(1));
    }

    assertEquals(1, checks.size());
  }

  @Test
  void checksContinueAfterAFailureAndAnOldResultExpires() {
    HealthCheckResult result = result();
    monitor.start();
    time.pass(Duration.ofSeconds(1));
    checks.getLast().completeExceptionally(new IllegalStateException("a bug"));
    time.pass(Duration.ofSeconds(6));

    checks.getLast().complete(result);
    assertEquals(Optional.of(result), monitor.latest());

    time.pass(Duration.ofMinutes(2));
    assertEquals(3, checks.size());
    assertEquals(Optional.empty(), monitor.latest());
  }
}
