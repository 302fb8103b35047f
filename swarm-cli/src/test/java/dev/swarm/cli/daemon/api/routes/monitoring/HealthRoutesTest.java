package dev.swarm.cli.daemon.api.routes.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.json.ApiViews;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.report.health.HealthCheckResult;
import dev.swarm.core.report.health.HealthFacts;
import dev.swarm.core.report.health.HealthRules;
import dev.swarm.core.report.health.NodeHealth;
import dev.swarm.core.store.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HealthRoutesTest {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

  @Test
  void certificateFromTheFutureHasNoDaysLeftAndNeedsReadmission() {
    Duration life = Duration.ofDays(90);
    Instant from = NOW.plus(Duration.ofDays(3650));
    var node =
        new NodeHealth(
            new NodeId("n1"),
            "a",
            Node.State.READY,
            NOW,
            false,
            false,
            Optional.empty(),
            Optional.of(from.plus(life)),
            life,
            List.of(),
            "",
            Optional.of(from),
            false);

    HealthFacts facts =
        HealthFacts.of(NOW, Snapshot.EMPTY, List.of(), List.of(node), List.of(), true);
    JsonNode json =
        HealthRoutes.json(
            new HealthCheckResult(
                facts, HealthRules.diagnose(facts, Snapshot.EMPTY, Optional.empty())));
    assertEquals("CertificateInvalid", json.at("/ProblemDetails/1/Kind").asText());
    assertEquals("node/a", json.at("/ProblemDetails/1/Object").asText());

    assertEquals("0", json.at("/Nodes/0/CertificateDaysLeft").asText());
    assertEquals(
        List.of(new ApiViews.HealthNode("n1", "a", true, true)),
        RecordJson.readResponse(ApiViews.Health.class, json).nodes());
  }
}
