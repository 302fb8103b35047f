package dev.swarm.cli.release;

import static dev.swarm.cli.release.ReleasedDataIT.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Poller;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Checks that a manager still acts on the state that feature level 7 added. {@code record-data}
 * creates the objects that this class names.
 *
 * @param directory the unpacked recording
 * @param clock the variables that give a client the manager's time
 */
record FeatureLevel7Checks(ManagerApi manager, Path directory, Map<String, String> clock) {
  /** Runs the checks that need no worker. */
  void assertStoredStateApplies() throws IOException {
    assertRunsContinueTheirHistory();
    assertTheDeployContinuesOnceItsUserUnblocksIt();
    assertANewReplicaAvoidsTheCanaryVersion();
    assertTheVolumeCopiesAreKnown();
  }

  /** A restore has revoked the deployer's credential, and cancelled its deploy. */
  void assertRestoredStateApplies() throws IOException {
    assertRunsContinueTheirHistory();
    Poller.await("the deploy is cancelled", LIMIT, () -> deployState().equals("failed"));
    scaleAsDeployer("blog_db=0").assertRejected("user ci");
    Files.writeString(directory.resolve("ci.pem"), manager.renew("ci"));
    scaleAsDeployer("web=0").assertRejected("user ci");
    scaleAsDeployer("blog_db=0").ok();
    assertANewReplicaAvoidsTheCanaryVersion();
    assertTheVolumeCopiesAreKnown();
  }

  private void assertTheDeployContinuesOnceItsUserUnblocksIt() throws IOException {
    scaleAsDeployer("web=0").assertRejected("user ci");
    assertEquals("running", deployState());

    scaleAsDeployer("blog_db=0").ok();

    Poller.await(
        "the deploy creates the next service",
        LIMIT,
        () -> manager.get("services/blog_web").has("ID"));
    JsonNode task = manager.get("services/blog_web").at("/Spec/TaskTemplate");
    assertEquals("ROLE=blog_web", task.at("/ContainerSpec/Env/0").asText());
    manager.scale("blog_web", 0);
    Poller.await("the deploy succeeds", LIMIT, () -> deployState().equals("succeeded"));
  }

  private CommandResult scaleAsDeployer(String replicas) {
    String credential = "--credential=" + directory.resolve("ci.pem");
    String swarm = DaemonProcess.program().toString();
    List<String> command = List.of(swarm, credential, "service", "scale", "-d", replicas);
    return UserCommands.onceThePortIsOpen(() -> ExternalCommands.run(command, clock, LIMIT));
  }

  private String deployState() throws IOException {
    return manager.get("stacks/blog/deploy").at("/Deployment/State").asText();
  }

  private void assertANewReplicaAvoidsTheCanaryVersion() throws IOException {
    manager.scale("canary", 2);

    awaitImages("canary", "/DesiredState", "app:1", "app:1", "app:2");
  }

  private void assertRunsContinueTheirHistory() throws IOException {
    assertEquals(
        1, manager.post("services/report/runs?request=first", Map.of()).path("Number").asInt());
    assertEquals(
        2, manager.post("services/report/runs?request=second", Map.of()).path("Number").asInt());
  }

  private void assertTheVolumeCopiesAreKnown() throws IOException {
    assertEquals(
        List.of("source left-behind", "target current"),
        manager
            .get("swarm/volumes?name=photos")
            .path("Volumes")
            .valueStream()
            .map(copy -> copy.path("NodeName").asText() + " " + copy.path("State").asText())
            .sorted()
            .toList());
    JsonNode missing = manager.get("swarm/health").at("/MissingData/0");
    assertEquals("cache", missing.path("Volume").asText());
    assertEquals("source", missing.path("DataLeftOn").asText());
  }

  /** The workers "source" and "target" must be running. */
  void assertTheMoveCompletes() throws IOException {
    String route = "swarm/volumes/ledger/move";
    Poller.await("the move ends", LIMIT, () -> manager.get(route).path("Ended").asBoolean());

    JsonNode move = manager.get(route);
    assertEquals("done", move.path("State").asText(), move.toString());
    assertTrue(
        manager.tasksOf("ledger").stream()
            .filter(task -> task.at("/Status/State").asText().equals("running"))
            .anyMatch(task -> task.path("NodeID").equals(move.path("DestinationNodeID"))));
  }

  /** The manager's clock must have passed the job's scheduled time. */
  void assertTheScheduleStartsARun() {
    Poller.await(
        "the scheduled run starts",
        LIMIT,
        () ->
            manager
                .get("services/report/runs")
                .path("Runs")
                .valueStream()
                .filter(run -> run.has("StartedAt"))
                .anyMatch(run -> run.path("ScheduledAt").asText().equals("2026-01-15T12:30:00Z")));
  }

  /** The worker "source" must be running. */
  void assertTheHeldUpdatesContinueOnRequest() throws IOException {
    awaitImages("canary", "/Status/State", "app:1", "app:2");
    var _ = manager.post("services/canary/promote", Map.of());
    awaitImages("canary", "/Status/State", "app:2");

    assertEquals("paused", manager.get("services/paused").at("/UpdateStatus/State").asText());
    var _ = manager.post("services/paused/resume", Map.of());
    assertEquals("updating", manager.get("services/paused").at("/UpdateStatus/State").asText());
  }

  /** Waits until the tasks whose field at {@code state} is "running" have these images. */
  private void awaitImages(String service, String state, String... images) {
    Poller.await(
        "the tasks of " + service,
        LIMIT,
        () -> {
          assertEquals(
              List.of(images),
              manager.tasksOf(service).stream()
                  .filter(task -> task.at(state).asText().equals("running"))
                  .map(task -> task.at("/Spec/ContainerSpec/Image").asText())
                  .sorted()
                  .toList());
          return true;
        });
  }
}
