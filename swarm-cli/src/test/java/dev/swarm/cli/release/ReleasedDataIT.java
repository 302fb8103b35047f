package dev.swarm.cli.release;

import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.e2e.lab.Faketime;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.LoopbackNode;
import dev.swarm.cli.e2e.lab.NeedsFaketime;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.testing.TestSuite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the packaged daemon opens the data directories and backups of each release, which
 * {@code src/test/releases/record-data} recorded. Their certificates expire, so the daemons run
 * with the clock set to the time of the recording. The default suite compares the Raft log of every
 * release, but continues to use the swarm only for the newest.
 */
@NeedsFaketime
class ReleasedDataIT {
  static final Duration LIMIT = Duration.ofMinutes(2);

  /** The manager's address is in the recorded data. */
  static final int MANAGER_PORT = 23771;

  static final String SECRET = "secret\0\u00ff";

  @TempDir Path directory;
  private final List<LoopbackNode> nodes = new ArrayList<>();
  private final List<StubEngineWorker> workers = new ArrayList<>();
  @AutoClose private final MockAlertReceiver receiver = new MockAlertReceiver();
  private Map<String, String> clock = Map.of();
  private final ScenarioLog scenarioLog =
      ScenarioLog.of(
          "released-data",
          Path.of(System.getProperty("swarm.e2e.records", "target/e2e")).resolve("released-data"));

  ReleasedDataIT() throws IOException {}

  static Stream<Recording> swarms() throws IOException {
    return Stream.of(
            Recording.since("414014ca", "log"),
            Recording.sampleSince("414014ca", "snapshot"),
            Recording.sampleSince("414014ca", "autolocked"))
        .flatMap(recordings -> recordings);
  }

  static Stream<Recording> backups() throws IOException {
    return Recording.sampleSince("e4b9a3fb", "log");
  }

  static Stream<Recording> adoptions() throws IOException {
    return Recording.sampleSince("9eaaee2e", "adopted");
  }

  static Stream<Recording> volumeMoves() throws IOException {
    return Recording.since("4d35e443", "snapshot");
  }

  static Stream<Recording> restoredSwarms() throws IOException {
    return Recording.since("4288f1659", "restored");
  }

  static Stream<Recording> copies() throws IOException {
    return Recording.since("4288f1659", "copies");
  }

  @AfterEach
  void stopDaemons() throws IOException {
    workers.forEach(StubEngineWorker::close);
    nodes.forEach(LoopbackNode::close);
    Faketime.deleteStaleFiles();
  }

  @ParameterizedTest
  @MethodSource("swarms")
  void dataDirectoriesOpenWithAllObjectsAndTheClusterResumes(Recording recording) throws Exception {
    ReleasedApiObjectsFixture recorded = unpack(recording);
    ManagerApi manager = openManager();
    // Compare before the worker is marked Down, because the leader then changes its tasks.
    assertEquals(List.of(), recorded.differences(manager));
    FeatureLevel8Checks level8 = new FeatureLevel8Checks(manager, directory, clock);
    if (recorded.featureLevel() >= 8) {
      level8.assertTheLastBackupIs("last-backup");
    }
    assertEquals(SECRET, manager.storedSecret("password"));
    if (!recording.runsScenario()) {
      return;
    }

    assertTheWorkerReturns(manager, recorded);
    assertTheServicesScale(manager);
    if (recorded.featureLevel() >= 11) {
      new FeatureLevel11Checks.Cluster(manager).assertStoredStateApplies();
    }
    if (recorded.featureLevel() >= 6) {
      FeatureLevel6Checks checks = new FeatureLevel6Checks(manager);
      checks.assertStoredStateApplies();
      checks.assertTheDrainContinues();
      checks.assertAbortingTheMaintenanceReactivatesTheNode();
    }
    if (recorded.featureLevel() >= 7) {
      new FeatureLevel7Checks(manager, directory, clock).assertStoredStateApplies();
    }
    if (recorded.featureLevel() >= 8) {
      level8.assertStoredStateApplies(receiver);
      StubEngineWorker edge = stubWorker("edge");
      level8.reconnect(edge);
      level8.assertTheFailedNodeResumes(edge);
    }
  }

  @FullSuiteOnly
  @ParameterizedTest
  @MethodSource("volumeMoves")
  void unfinishedWorkCompletesOnceItsWorkersReturn(Recording recording) throws Exception {
    ReleasedApiObjectsFixture recorded = unpack(recording);
    setClockAfterRecording(Duration.ofMinutes(40));
    StubEngineWorker source = stubWorker("source");
    StubEngineWorker target = stubWorker("target");
    source.start(clock);
    target.start(clock);
    ManagerApi manager = openManager();
    FeatureLevel7Checks checks = new FeatureLevel7Checks(manager, directory, clock);

    checks.assertTheMoveCompletes();
    assertEquals("ledger data", target.read("ledger"));
    checks.assertTheScheduleStartsARun();
    checks.assertTheHeldUpdatesContinueOnRequest();
    if (recorded.featureLevel() >= 8) {
      new FeatureLevel8Checks(manager, directory, clock).assertOnlyTheRenewedCredentialWorks();
    }
  }

  private StubEngineWorker stubWorker(String name) {
    var worker = new StubEngineWorker(directory.resolve(name), scenarioLog.processLog(name));
    workers.add(worker);
    return worker;
  }

  @ParameterizedTest
  @MethodSource("backups")
  void aBackupRestoresAllObjects(Recording recording) throws Exception {
    ReleasedApiObjectsFixture recorded = unpack(recording);
    LoopbackNode node = start("replacement", MANAGER_PORT);
    ManagerApi manager = new ManagerApi(node.endpoint());

    manager.restore(directory.resolve("backup"), read("backup-key"), node.address());
    manager.awaitSupportedLevel();

    assertEquals(List.of(), recorded.afterRestore().differences(manager));
    FeatureLevel8Checks level8 = new FeatureLevel8Checks(manager, directory, clock);
    if (recorded.featureLevel() >= 8) {
      level8.assertTheLastBackupIs("previous-backup");
    }
    assertEquals(SECRET, manager.storedSecret("password"));
    if (!TestSuite.FULL) {
      return;
    }

    StubEngineWorker edge = stubWorker("edge");
    if (recorded.featureLevel() >= 8) {
      level8.assertAPushBringsBackTheSameImage();
      // The restore procedure reconnects the workers before it resumes orchestration.
      level8.reconnect(edge);
    }
    if (recorded.featureLevel() >= 6) {
      var _ = manager.post("swarm/restore/finish", Map.of());
      FeatureLevel6Checks checks = new FeatureLevel6Checks(manager);
      checks.assertStoredStateApplies();
      checks.assertAbortingTheMaintenanceReactivatesTheNode();
    }
    if (recorded.featureLevel() >= 7) {
      new FeatureLevel7Checks(manager, directory, clock).assertRestoredStateApplies();
    }
    if (recorded.featureLevel() >= 8) {
      level8.renewRevokedCredentials();
      level8.assertStoredStateApplies(receiver);
      level8.assertTheFailedNodeResumes(edge);
    }
  }

  @ParameterizedTest
  @MethodSource("adoptions")
  void anAdoptedSwarmStaysPausedUntilItsMissingNodeIsRemoved(Recording recording) throws Exception {
    ReleasedApiObjectsFixture recorded = unpack(recording);
    ManagerApi manager = openManager();
    Poller.await(
        "the manager's agent registers",
        LIMIT,
        () -> manager.get("nodes/manager").at("/Status/State").asText().equals("ready"));
    assertEquals(List.of(), recorded.differences(manager));
    assertEquals("not a real password", manager.storedSecret("password"));
    if (!recording.runsScenario()) {
      return;
    }
    manager.scale("web", 4);
    assertTrue(manager.get("swarm/restore").path("HoldsStill").asBoolean());

    manager.delete("nodes/h1?force=1");

    Poller.await(
        "the adoption ends its pause",
        LIMIT,
        () -> manager.get("swarm/adopt").path("Phase").asText().equals("adopted"));
    Poller.await(
        "the orchestrator creates the fourth replica",
        LIMIT,
        () -> manager.tasksOf("web").stream().anyMatch(task -> task.path("Slot").asInt() == 4));
  }

  @ParameterizedTest
  @MethodSource("restoredSwarms")
  void aRestoredSwarmResumesAboveTheNumbersOfItsBackup(Recording recording) throws Exception {
    ReleasedApiObjectsFixture recorded = unpack(recording).withoutGeneratedProxyFields();
    ManagerApi manager = openManager();
    assertEquals(List.of(), recorded.differences(manager));
    if (recording.runsScenario()) {
      new FeatureLevel11Checks.Restored(manager).assertStoredStateApplies();
    }
  }

  @FullSuiteOnly
  @ParameterizedTest
  @MethodSource("copies")
  void embeddedCopiesOpenTheirDirectoriesAndFollowANewPeerList(Recording recording)
      throws Exception {
    scenarioLog.step(recording.toString());
    recording.unpackFiles(directory);

    FeatureLevel11Checks.assertAShorterPeerListDemotesTheFormerPeer(
        directory,
        RecordedClock.after(directory, Duration.ofMinutes(1)),
        scenarioLog.processLog("copies"));
  }

  /**
   * The worker's processes ended with the recording. Their replacements are Ready during the
   * restart delay, which this does not wait for.
   */
  private void assertTheWorkerReturns(ManagerApi manager, ReleasedApiObjectsFixture recorded)
      throws IOException {
    LoopbackNode node = start("worker", MANAGER_PORT + 1);
    Poller.await("the worker is a member", LIMIT, node::isMember);
    String worker = node.ask("info").at("/Swarm/NodeID").asText();
    Map<String, String> lost = tasksBySlot(recorded.objects("tasks").stream(), worker, "running");
    assertFalse(lost.isEmpty(), "the worker must keep its recorded ID");
    Poller.await(
        "the worker prepares a replacement for each lost task",
        LIMIT,
        () -> {
          Map<String, String> live =
              tasksBySlot(manager.get("tasks").valueStream(), worker, "ready|running");
          return live.keySet().containsAll(lost.keySet())
              && Collections.disjoint(live.values(), lost.values());
        });
    assertEquals(recorded.objects("nodes").size(), manager.get("nodes").size());
  }

  private static Map<String, String> tasksBySlot(
      Stream<JsonNode> tasks, String node, String states) {
    return tasks
        .filter(task -> task.path("NodeID").asText().equals(node))
        .filter(task -> task.at("/Status/State").asText().matches(states))
        .collect(
            toMap(
                task -> task.path("ServiceID").asText() + "." + task.path("Slot").asText(),
                task -> task.path("ID").asText()));
  }

  /** The recorded specs must pass today's validation, and the process services must run. */
  private static void assertTheServicesScale(ManagerApi manager) throws IOException {
    for (String service : List.of("web", "limited", "sleeper")) {
      manager.scale(service, 0);
      Poller.await(service + " has no tasks", LIMIT, () -> manager.tasksOf(service).isEmpty());
    }
    for (String service : List.of("limited", "sleeper")) {
      manager.scale(service, 1);
      Poller.await(
          service + " runs",
          LIMIT,
          () -> manager.tasksOf(service).getFirst().at("/Status/State").asText().equals("running"));
    }
  }

  private ManagerApi openManager() throws IOException {
    ManagerApi manager = new ManagerApi(start("manager", MANAGER_PORT).endpoint());
    if (Files.exists(directory.resolve("unlock-key"))) {
      Poller.await(
          "the manager is locked",
          LIMIT,
          () -> manager.get("info").at("/Swarm/LocalNodeState").asText().equals("locked"));
      var _ = manager.post("swarm/unlock", Map.of("UnlockKey", read("unlock-key")));
    }
    manager.awaitSupportedLevel();
    return manager;
  }

  private void setClockAfterRecording(Duration later) throws IOException {
    clock = RecordedClock.after(directory, later).environment();
  }

  private LoopbackNode start(String name, int port) {
    LoopbackNode node = new LoopbackNode(name, directory, scenarioLog, port, clock);
    nodes.add(node);
    return node;
  }

  private ReleasedApiObjectsFixture unpack(Recording recording) throws IOException {
    scenarioLog.step(recording.toString());
    ReleasedApiObjectsFixture recorded = recording.unpack(directory);
    setClockAfterRecording(Duration.ofMinutes(1));
    return recorded;
  }

  private String read(String name) throws IOException {
    return Files.readString(directory.resolve(name)).strip();
  }
}
