package dev.swarm.cli.release;

import static dev.swarm.cli.release.ReleasedDataIT.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.core.control.node.ReadmissionGate;
import dev.swarm.host.tls.UserCredential;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks that a manager still acts on the state that feature level 8 added. {@code record-data}
 * creates the objects that this class names.
 *
 * @param directory the unpacked recording
 * @param clock the variables that give a client or a worker the manager's time
 */
record FeatureLevel8Checks(ManagerApi manager, Path directory, Map<String, String> clock) {
  /**
   * Must run before the test takes a backup.
   *
   * @param file the recording's file that has the expected time
   */
  void assertTheLastBackupIs(String file) throws IOException {
    assertEquals(read(file), manager.get("swarm/health").path("LastBackup").asText());
  }

  /** Runs the checks that need no worker. */
  void assertStoredStateApplies(MockAlertReceiver receiver) throws IOException {
    assertBothCredentialsHaveOnlyTheGrants();
    assertARetryIsNotAppliedAgain();
    assertTheReceiversGetTestMessages(receiver);
    assertTheReplacedRolloutHasCompleted();
  }

  private void assertBothCredentialsHaveOnlyTheGrants() {
    createAsWriter(
            "writer.pem",
            "--secret=pin",
            "--config=site",
            "--mount=type=volume,source=archive,target=/archive",
            "--ulimit=memlock=-1")
        .ok();
    createAsWriter("writer-previous.pem", "--secret=password")
        .assertRejected("user writer", "--secret-add password");
  }

  /** Checks that a restore has revoked both credentials, and replaces them with a new one. */
  void renewRevokedCredentials() throws IOException {
    List<String> files = List.of("writer.pem", "writer-previous.pem");
    files.forEach(file -> createAsWriter(file).assertRejected("user writer"));
    String renewed = manager.renew("writer");
    for (String file : files) {
      Files.writeString(directory.resolve(file), renewed);
    }
  }

  /** The manager's clock must have passed the end of the renewal's overlap. */
  void assertOnlyTheRenewedCredentialWorks() {
    createAsWriter("writer-previous.pem").assertRejected("credential of user writer expired");
    createAsWriter("writer.pem").ok();
  }

  private CommandResult createAsWriter(String credential, String... options) {
    List<String> words = new ArrayList<>(List.of("--credential=" + directory.resolve(credential)));
    words.addAll(List.of("service", "create", "-d", "--replicas=0", "--no-resolve-image"));
    words.addAll(List.of("--name=notes_" + credential.replace(".pem", "")));
    words.add("--label=com.docker.stack.namespace=notes");
    words.addAll(List.of(options));
    words.add("app:1");
    return UserCommands.onceThePortIsOpen(() -> swarm(words));
  }

  private void assertARetryIsNotAppliedAgain() throws IOException {
    RepeatedRequest request =
        new RepeatedRequest(
            UserCredential.read(directory.resolve("writer.pem")),
            Instant.parse(read("recorded-at")));

    var conflict = assertThrows(StatusRuntimeException.class, () -> request.send("recorded"));

    assertTrue(conflict.toString().contains("the request was applied"), conflict.toString());
    request.send("another");
  }

  /** No route returns the secret part of a receiver's URL. */
  private void assertTheReceiversGetTestMessages(MockAlertReceiver receiver) throws IOException {
    var _ = manager.post("swarm/alerts/ops/test", Map.of());
    var _ = manager.post("swarm/alerts/pager/test", Map.of());

    List<MockAlertReceiver.Request> requests = receiver.requests();
    assertEquals(
        List.of("/hooks/ops-key", "/hooks/pager-key"),
        requests.stream().map(MockAlertReceiver.Request::path).toList());
    ObjectMapper json = new ObjectMapper();
    assertTrue(json.readTree(requests.getFirst().body()).has("text"), "Slack's format");
    assertTrue(json.readTree(requests.getLast().body()).has("alerts"), "Alertmanager's format");
  }

  private void assertTheReplacedRolloutHasCompleted() throws IOException {
    JsonNode progress = manager.get("services/billing/progress?rollout=" + read("first-rollout"));

    assertTrue(progress.path("Replaced").asBoolean(), progress.toString());
    assertEquals("completed", progress.at("/Rollout/Outcome").asText(), progress.toString());
  }

  /** A backup has the image's record, but not its blobs. */
  void assertAPushBringsBackTheSameImage() throws IOException {
    JsonNode image = manager.get("swarm/images/pushed").at("/Images/0");
    assertEquals(0, image.path("Copies").asInt(), image.toString());

    String input = "--input=" + directory.resolve("wiki-image.tar");
    String pushed = asAdministrator("image", "push", "-q", "--stack=wiki", input, "wiki:1").line();

    assertEquals(image.path("Reference").asText(), pushed);
    assertEquals(pushed, manager.taskTemplate("wiki_app").at("/ContainerSpec/Image").asText());
  }

  /** Starts the worker "edge", which was Down, with an outdated copy of the volume "journal". */
  void reconnect(StubEngineWorker edge) throws IOException {
    assertEquals(
        "complete",
        taskOn("import", "target").path("DesiredState").asText(),
        "the failover must still be pending");
    edge.replaceVolume("journal", directory.resolve("outdated-journal"));
    if (manager.get("nodes/edge").at("/Spec/Labels").has(ReadmissionGate.LABEL)) {
      var _ = manager.post("nodes/edge/readmit", Map.of());
    }
    edge.start(clock);
    Poller.await(
        "edge is Ready",
        LIMIT,
        () -> manager.get("nodes/edge").at("/Status/State").asText().equals("ready"));
  }

  /**
   * Runs the checks that need the worker "edge", which must have {@link #reconnect reconnected}.
   */
  void assertTheFailedNodeResumes(StubEngineWorker edge) throws IOException {
    assertTheFailoverIsReversed();
    assertTheOutdatedCopyIsNotUsed();
    assertANewInstanceFencesOffTheRecordedOne(edge);
    assertTheProjectKeepsItsDataAndImage(edge);
  }

  private void assertTheFailoverIsReversed() throws IOException {
    Poller.await(
        "the stand-in is marked for shutdown",
        LIMIT,
        () -> taskOn("import", "target").path("DesiredState").asText().equals("shutdown"));
    assertEquals(taskOn("import", "edge").path("ID").asText(), manager.runningTask("import"));
  }

  /** Only a comparison of the copy's mark with the managers' mark reveals the copy's age. */
  private void assertTheOutdatedCopyIsNotUsed() throws IOException {
    Poller.await(
        "the outdated copy counts as missing",
        LIMIT,
        () -> copies("journal").equals(List.of("edge missing")));

    manager.scale("journal", 1);

    Poller.await(
        "the task waits for its data",
        LIMIT,
        () -> {
          JsonNode status = manager.tasksOf("journal").getFirst().path("Status");
          assertEquals("pending", status.path("State").asText());
          return status.path("Err").asText().contains("volume journal");
        });
  }

  private void assertANewInstanceFencesOffTheRecordedOne(StubEngineWorker edge) throws IOException {
    Map<String, String> recorded =
        new ObjectMapper().readValue(read("fencing.json"), new TypeReference<>() {});

    Map<String, String> next = edge.environment(restart("billing"));

    assertEquals(recorded.get("RUN"), next.get("RUN"));
    for (String counter : List.of("TOKEN", "ATTEMPT")) {
      assertTrue(
          Long.parseLong(next.get(counter)) > Long.parseLong(recorded.get(counter)),
          next + " must follow " + recorded);
    }
  }

  /** The volume was edited after the first deploy had filled it from the project's directory. */
  private void assertTheProjectKeepsItsDataAndImage(StubEngineWorker edge) throws IOException {
    JsonNode recorded = manager.taskTemplate("wiki_app");

    // Version 0.1.0 kept no record of the sent files, so the task's edit needs consent.
    asAdministrator("compose", "up", "-q", "--yes", "-f", directory + "/wiki/compose.yaml").ok();

    assertEquals(recorded, manager.taskTemplate("wiki_app"), "a change would restart the service");
    assertEquals(List.of("wiki_dir-data"), edge.volumes(restart("wiki_app")));
    assertEquals(List.of("edge current"), copies("wiki_dir-data"));
    assertEquals("first page, edited", edge.read("wiki_dir-data"));
    assertEquals("wiki program", edge.readPulled("program"));
  }

  /** Replaces the service's only task, and returns the ID of the new task once it runs. */
  private String restart(String service) throws IOException {
    int forced = manager.taskTemplate(service).path("ForceUpdate").asInt() + 1;
    manager.update(service, "/TaskTemplate", "ForceUpdate", forced);
    Poller.await(
        "a new task of " + service + " runs",
        LIMIT,
        () ->
            manager.get("tasks/" + manager.runningTask(service)).at("/Spec/ForceUpdate").asInt()
                == forced);
    return manager.runningTask(service);
  }

  private JsonNode taskOn(String service, String node) throws IOException {
    JsonNode id = manager.get("nodes/" + node).path("ID");
    return manager.tasksOf(service).stream()
        .filter(task -> task.path("NodeID").equals(id))
        .findFirst()
        .orElseThrow();
  }

  private List<String> copies(String volume) throws IOException {
    return manager
        .get("swarm/volumes?name=" + volume)
        .path("Volumes")
        .valueStream()
        .map(copy -> copy.path("NodeName").asText() + " " + copy.path("State").asText())
        .toList();
  }

  private CommandResult asAdministrator(String... arguments) {
    List<String> words = new ArrayList<>(List.of("--host=" + manager.endpoint()));
    words.addAll(List.of(arguments));
    return swarm(words);
  }

  private CommandResult swarm(List<String> arguments) {
    List<String> words = new ArrayList<>(List.of(DaemonProcess.program().toString()));
    words.addAll(arguments);
    return ExternalCommands.run(words, clock, LIMIT);
  }

  private String read(String file) throws IOException {
    return Files.readString(directory.resolve(file)).strip();
  }
}
