package dev.swarm.cli.release;

import static dev.swarm.cli.release.ReleasedDataIT.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.e2e.lab.Poller;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * Checks that a manager still acts on the state that feature level 6 added. {@code record-data}
 * creates the objects that this class names.
 */
record FeatureLevel6Checks(ManagerApi manager) {
  /** Runs the checks that need no worker. */
  void assertStoredStateApplies() throws IOException {
    assertTheFormerHeartbeatPeriodIsStored();
    assertADeployCannotUndoTheRotation();
    assertTheStackRollsBack();
    assertTheVolumePinsItsTask();
    assertTheDrainedNodeKeepsItsTasks();
  }

  private void assertTheFormerHeartbeatPeriodIsStored() throws IOException {
    var cluster = manager.storedState().cluster().orElseThrow().object();
    assertEquals(Duration.ofHours(2).toSeconds(), cluster.getFormerHeartbeatPeriod().getSeconds());
    assertTrue(cluster.hasHeartbeatPeriodChangedAt());
  }

  /** The first value's version was pruned, so only its stored hash identifies that value. */
  private void assertADeployCannotUndoTheRotation() throws IOException {
    assertEquals("unchanged 3", previewDeployOfToken("token 1"));
    assertEquals("new-version 4", previewDeployOfToken("token 4"));
  }

  private String previewDeployOfToken(String value) throws IOException {
    ObjectNode spec = (ObjectNode) manager.get("secrets/shop_token").path("Spec");
    spec.put("Data", Base64.getEncoder().encodeToString(value.getBytes(UTF_8)));
    JsonNode reply = manager.post("secrets/apply?dryRun=1", spec);
    return reply.path("Action").asText() + " " + reply.path("DataVersion");
  }

  /** The rollback restores the revision's config version, but not its rotated secret. */
  private void assertTheStackRollsBack() throws IOException {
    JsonNode reply = manager.post("stacks/shop/rollback", Map.of("Revision", 1));

    assertEquals(1, reply.path("RestoredRevision").asInt());
    JsonNode container = manager.get("services/shop_front").at("/Spec/TaskTemplate/ContainerSpec");
    JsonNode config = manager.get("configs/" + container.at("/Configs/0/ConfigID").asText());
    assertEquals("shop_page", config.at("/Spec/Name").asText());
    assertEquals(
        "page 1", new String(Base64.getDecoder().decode(config.at("/Spec/Data").asText()), UTF_8));
    JsonNode secret = manager.get("secrets/" + container.at("/Secrets/0/SecretID").asText());
    assertEquals(3, secret.path("DataVersion").asInt());
  }

  private void assertTheVolumePinsItsTask() throws IOException {
    assertEquals(List.of(), manager.tasksOf("db"), "a task would reveal the volume's location");

    manager.scale("db", 1);

    Poller.await("the scheduler explains the task", LIMIT, () -> !whyDbIsPending().isEmpty());
    String reason = whyDbIsPending();
    assertTrue(
        reason.startsWith("waiting for node storage, which has volume rows, to become active"),
        reason);
  }

  private String whyDbIsPending() throws IOException {
    return manager.tasksOf("db").getFirst().at("/Status/Err").asText();
  }

  /** The system service is exempt from the drain, and a replica of "drained" is still queued. */
  private void assertTheDrainedNodeKeepsItsTasks() throws IOException {
    String storage = manager.get("nodes/storage").path("ID").asText();
    for (String service : List.of("logs", "drained")) {
      assertEquals(
          1,
          manager.tasksOf(service).stream()
              .filter(task -> task.path("NodeID").asText().equals(storage))
              .filter(task -> task.path("DesiredState").asText().equals("running"))
              .count(),
          service);
    }
  }

  /** Raises the update parallelism that holds up the drain. The worker must be Ready. */
  void assertTheDrainContinues() throws IOException {
    manager.update("drained", "/UpdateConfig", "Parallelism", 2);

    Poller.await(
        "the drain moves the second replica",
        LIMIT,
        () ->
            manager
                    .get("nodes/storage/drain")
                    .path("Tasks")
                    .valueStream()
                    .filter(task -> task.path("Name").asText().startsWith("drained."))
                    .filter(task -> task.path("Destination").asText().equals("worker"))
                    .count()
                == 2);
  }

  /** The run has stored that it drained the node, and the node's availability before that. */
  void assertAbortingTheMaintenanceReactivatesTheNode() throws IOException {
    assertEquals("drain", manager.get("nodes/storage").at("/Spec/Availability").asText());

    var _ = manager.post("swarm/maintenance/abort", Map.of());

    assertEquals("active", manager.get("nodes/storage").at("/Spec/Availability").asText());
  }
}
