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
  private static final Duration SETTLED = Duration.ofSeconds(40);
  @AutoClose private final TestCluster cluster = TestCluster.start(1, node -> new ImageEngine());

  @Test
  void eachHandleKeepsTheOutcomeOfItsOwnVersion() {
    Services services = cluster.client().services();
    Rollout first =
        services.create(Specs.container("web", "nginx:1").label("dev.swarm.update-canary", "1"));
    first.awaitRunning(ImageEngine.TIMEOUT);
    cluster.advance(SETTLED);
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

  @Test
  void waitForAFailedChangeOfPortsEndsWithItsRepairOrItsRollback() {
    Services services = cluster.client().services();
    services.create(Specs.container("web", "nginx"));
    cluster.advance(SETTLED);

    Rollout rolledBack = services.update("web", web -> web.publish(ImageEngine.TAKEN_PORT, 80));
    cluster.advance(SETTLED);
    services.rollback("web");
    cluster.advance(SETTLED);
    services.update("web", web -> web.label("team", "a"));
    assertThrows(RolloutFailedException.class, () -> rolledBack.awaitRunning(ImageEngine.TIMEOUT));

    Rollout repaired = services.update("web", web -> web.publish(ImageEngine.TAKEN_PORT, 80));
    cluster.advance(SETTLED);
    services.update(
        "web",
        web ->
            web.spec(spec -> spec.getEndpointBuilder().getPortsBuilder(0).setPublishedPort(8080)));
    cluster.advance(SETTLED);
    assertEquals(Outcome.FAILED, repaired.outcome());
    assertEquals(1, repaired.awaitRunning(ImageEngine.TIMEOUT).size());
  }
}
