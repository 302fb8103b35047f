package dev.swarm.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.testkit.TestCluster;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.engine.SimpleEngine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class UpdatesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @Test
  void canariesAreAwaitedPausedResumedAndPromoted() {
    SimpleEngine.Body idle = context -> new CountDownLatch(1).await();
    try (TestCluster cluster = TestCluster.start(1, node -> SimpleEngine.of("idle", idle))) {
      Services services = cluster.client().services();
      Updates updates = cluster.client().updates();
      var _ =
          services
              .create(Specs.generic("web", "idle", "").replicas(2).canaries(1))
              .awaitRunning(TIMEOUT);
      assertThrows(InvalidRequestException.class, () -> updates.promote("web"));

      var _ =
          services.update(
              "web",
              web ->
                  web.task(task -> task.setForceUpdate(1))
                      .spec(spec ->
                          spec.getUpdateBuilder()
                              .setMonitor(Durations.toWire(Duration.ofMillis(1)))));
      updates.pause("web");
      var _ = updates.resume("web");
      updates.awaitCanaries("web", TIMEOUT);

      assertEquals(
          List.of(1L, 1L),
          updates.promote("web").awaitRunning(TIMEOUT).stream()
              .map(task -> task.getSpec().getForceUpdate())
              .toList());
    }
  }
}
