package dev.swarm.node.client;

import static dev.swarm.node.client.ImageEngine.TIMEOUT;
import static dev.swarm.node.client.Specs.container;
import static dev.swarm.node.client.Specs.stack;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.api.ResolveImage;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.testkit.TestCluster;
import dev.swarm.v1.KeepData;
import dev.swarm.worker.api.InvalidRequestException;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class KeepDataTest {
  @AutoClose private final TestCluster cluster = TestCluster.start(1, node -> new ImageEngine());
  private final List<String> warnings = new ArrayList<>();
  private final SwarmClient client = cluster.client().withWarningListener(warnings::add);
  private final SwarmClient careful =
      client.withKeepData(KeepData.KEEP_DATA_ALL).withTimeout(TIMEOUT);

  private static ServiceBuilder database() {
    return container("db", "postgres").volume("rows", "/data").neverReschedule();
  }

  @Test
  void droppedMountIsRejectedOrReported() {
    careful.services().apply(database()).awaitRunning(TIMEOUT);
    Service before = client.services().get("db");
    warnings.clear();
    assertThrows(
        DataLossException.class, () -> careful.services().apply(container("db", "postgres")));
    assertThrows(
        DataLossException.class,
        () -> careful.services().update("db", db -> db.volume("other", "/data")));
    assertEquals(before, client.services().get("db"));
    Rollout rollout = client.services().apply(container("db", "postgres"));
    assertEquals(warnings, rollout.warnings());
    assertTrue(warnings.toString().contains("no longer mounts volume rows"), warnings::toString);
  }

  @Test
  void updateThatDropsAMountNeedsConsentByDefault() {
    client.services().create(database()).awaitRunning(TIMEOUT);
    Consumer<ServiceBuilder> rename = db -> db.volume("other", "/data");

    DataLossException refusal =
        assertThrows(DataLossException.class, () -> client.services().update("db", rename));
    assertTrue(String.valueOf(refusal.getMessage()).contains("KEEP_DATA_NONE"), refusal::toString);
    assertThrows(DataLossException.class, () -> client.services().updateIfChanged("db", rename));

    Rollout renamed = client.services().update("db", rename.andThen(ServiceBuilder::leaveVolumes));
    assertFalse(renamed.service().getSpec().getAnnotations().containsLabels(LeaveVolumes.LABEL));
    renamed.awaitRunning(TIMEOUT);
    client.services().rollback("db").awaitRunning(TIMEOUT);
    client.withKeepData(KeepData.KEEP_DATA_NONE).services().update("db", rename);
  }

  @Test
  void deployThatDropsAMountNeedsConsentByDefault() {
    DeployOptions options = DeployOptions.defaults().resolveImage(ResolveImage.NEVER);
    StackBuilder without =
        stack().service(container("db", "postgres").constraint("node.role==worker"));
    client.stacks().deploy("shop", stack().service(database()), options);
    cluster.advance(Duration.ofSeconds(30));

    assertThrows(DataLossException.class, () -> client.stacks().deploy("shop", without, options));
    client.stacks().deploy("shop", without, options.leaveVolumes());
    cluster.advance(Duration.ofSeconds(30));

    ServiceSpec stored = client.services().get("db").getSpec();
    assertEquals(0, stored.getTask().getContainer().getMountsCount());
    assertFalse(stored.getAnnotations().containsLabels(LeaveVolumes.LABEL));
    assertFalse(client.stacks().plan("shop", without, options.leaveVolumes()).getChanged());
  }

  @Test
  void secondWriterNeedsConsent() {
    client.services().create(database()).awaitRunning(TIMEOUT);

    assertThrows(InvalidRequestException.class, () -> client.services().scale("db", 2));
    client.services().update("db", db -> db.multipleWriters(true).replicas(2));
  }

  @Test
  void removalOfTheVolumesNodeIsRejectedOrReported() {
    String node = client.services().create(database()).awaitRunning(TIMEOUT).getFirst().getNodeId();
    assertThrows(DataLossException.class, () -> careful.nodes().forceRemove(node));
    warnings.clear();
    client.withKeepData(KeepData.KEEP_DATA_MOUNTED).nodes().forceRemove(node);
    assertTrue(warnings.toString().contains("volume rows"), warnings::toString);
  }

  @Test
  void deployAndRollbackThatDropAMountAreRejected() {
    DeployOptions options = DeployOptions.defaults().resolveImage(ResolveImage.NEVER);
    StackBuilder without = stack().service(container("db", "postgres"));
    for (StackBuilder version : List.of(without, stack().service(database()))) {
      careful.stacks().deploy("shop", version, options);
      cluster.advance(Duration.ofSeconds(30));
    }
    assertThrows(DataLossException.class, () -> careful.stacks().deploy("shop", without, options));
    assertThrows(DataLossException.class, () -> careful.stacks().rollback("shop"));
  }

  @Test
  void rescheduleDelayIsStoredButTheRequestToMoveVolumesIsNot() {
    client.services().create(database());
    Service db =
        client
            .services()
            .update("db", spec -> spec.rescheduleAfter(Duration.ofMinutes(1)).moveVolumes())
            .service();
    assertEquals(
        Map.of("dev.swarm.reschedule-after", "60s"), db.getSpec().getAnnotations().getLabelsMap());
  }

  @Test
  void listenerThatThrowsDoesNotFailTheWrite() {
    client
        .withWarningListener(warning -> {
          warnings.add(warning);
          throw new IllegalStateException("broken listener");
        })
        .nodes()
        .setLabel(cluster.nodes().getFirst().id(), "dev.swarm.unknown", "1");
    assertEquals(1, warnings.size());
  }
}
