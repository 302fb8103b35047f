package dev.swarm.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.testkit.TestCluster;
import dev.swarm.v1.ServiceRollout.Outcome;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class RolloutOutcomesTest {
  @AutoClose private final TestCluster cluster = TestCluster.start(1, node -> new ImageEngine());

  @Test
  void eachHandleKeepsTheOutcomeOfItsOwnVersion() {
    Services services = cluster.client().services();
    Rollout first =
        services.create(Specs.container("web", "nginx:1").label("dev.swarm.update-canary", "1"));
    first.awaitRunning(ImageEngine.TIMEOUT);
    cluster.advance(Duration.ofSeconds(40));
    Rollout second = services.update("web", web -> web.image("nginx:2"));
    assertEquals(Outcome.OPEN, second.outcome());
    Rollout third = services.update("web", web -> web.image("nginx:3"));
    services.rollback("web");
    assertEquals(
        List.of(Outcome.COMPLETED, Outcome.SUPERSEDED, Outcome.ABORTED),
        List.of(first.outcome(), second.outcome(), third.outcome()));
    services.remove("web");
    assertThrows(NotFoundException.class, first::outcome);
  }
}
