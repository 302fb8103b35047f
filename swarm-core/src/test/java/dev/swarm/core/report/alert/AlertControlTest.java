package dev.swarm.core.report.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.AlertOutbox;
import dev.swarm.v1.ReceiverSpec;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AlertControlTest {
  private final ClusterFixture cluster = new ClusterFixture();

  @BeforeEach
  void init() {
    cluster.cluster(FeatureLevel.MINIMUM, 5);
  }

  private static ReceiverSpec spec(String name, String url) {
    return ReceiverSpec.newBuilder().setName(name).setUrl(url).build();
  }

  /** Returns the error, or an empty string. */
  private String run(Decision<?> request) {
    return switch (request.decide(
        cluster.snapshot(), new Decision.Context(cluster.now(), 1, () -> "id"))) {
      case Verdict.Rejected<?> rejected -> rejected.rejection().message();
      case Verdict.Accepted<?> accepted -> {
        accepted.changes().forEach(cluster::apply);
        yield "";
      }
    };
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "secret",
        "ftp://a/secret",
        "https:///secret",
        "http://a/secret b",
        "http://a:70000/secret"
      })
  void invalidUrlIsRejectedWithoutQuotingIt(String url) {
    String error = run(AlertControl.add(spec("ops", url)));
    assertTrue(error.contains("URL") && !error.contains("secret"), error);
  }

  @Test
  void listShowsOnlyTheHost() {
    run(AlertControl.add(spec("ops", "https://me:secret@chat.example:8443/secret?secret#secret")));
    assertEquals(
        "https://chat.example:8443",
        AlertControl.list(cluster.snapshot(), cluster.now()).getReceivers(0).getSpec().getUrl());
  }

  @Test
  void onlyAnEqualReceiverCanBeAddedAgainAndTheirNumberIsLimited() {
    for (int i = 0; i < 2 * AlertControl.RECEIVERS_MAX; i++) {
      assertEquals("", run(AlertControl.add(spec("r" + i / 2, "http://a"))));
    }
    assertTrue(run(AlertControl.add(spec("r0", "http://b"))).contains("already exists"));
    assertTrue(run(AlertControl.add(spec("more", "http://a"))).contains("maximum"));
  }

  @Test
  void failedDeliveryIsAProblemAndDoesNotReviveARemovedReceiver() {
    ReceiverSpec ops = spec("ops", "http://a");
    run(AlertControl.add(ops));
    var failure =
        AlertControl.store(
            ops,
            AlertOutbox.getDefaultInstance(),
            AlertOutbox.newBuilder().setFailure("HTTP status 500").build());
    run(failure);
    assertEquals(
        "AlertDeliveryFailed receiver/ops",
        ProblemKind.key(Diagnoses.of(cluster).problems().getFirst()));
    run(AlertControl.remove("ops"));
    run(failure);
    assertEquals(List.of(), AlertControl.receivers(cluster.snapshot()));
  }
}
