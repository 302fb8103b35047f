package dev.swarm.cli.release;

import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Faketime;
import dev.swarm.cli.e2e.lab.LoopbackNode;
import dev.swarm.cli.e2e.lab.NeedsFaketime;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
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
 * with the clock set to the time of the recording.
 */
@NeedsFaketime
class ReleasedDataIT {
  static final Duration LIMIT = Duration.ofMinutes(2);

  /** The manager's address is in the recorded data. */
  static final int MANAGER_PORT = 23771;

  private static final String SECRET = "secret\0\u00ff";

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

  static List<Path> swarms() throws IOException {
    return archives("data-(log|snapshot|autolocked)", 15);
  }

  /** Release 414014ca had no backups. */
  static Stream<Path> backups() throws IOException {
    return archives("data-log", 5).stream()
        .filter(archive -> !archive.startsWith(PublicInterfaceKind.RELEASES.resolve("414014ca")));
  }

  static List<Path> adoptions() throws IOException {
    return archives("data-adopted", 3);
  }

  /** Omits the releases that wrote a feature level below 7. */
  static Stream<Path> volumeMoves() throws IOException {
    return archives("data-snapshot", 5).stream()
        .filter(archive -> !archive.toString().matches(".*/(414014ca|e4b9a3fb|9eaaee2e)/.*"));
  }

  private static List<Path> archives(String name, int atLeast) throws IOException {
    try (Stream<Path> files = Files.walk(PublicInterfaceKind.RELEASES)) {
      List<Path> archives =
          files
              .filter(file -> file.toString().matches(".*/" + name + "\\.tar\\.gz"))
              .sorted()
              .toList();
      assertTrue(archives.size() >= atLeast, "a recording is missing from " + archives);
      return archives;
    }
  }

  @AfterEach
  void stopDaemons() throws IOException {
    workers.forEach(StubEngineWorker::close);
    nodes.forEach(LoopbackNode::close);
    Faketime.deleteStaleFiles();
  }

  @ParameterizedTest
  @MethodSource("swarms")
  void dataDirectoriesOpenWithAllObjectsAndTheClusterResumes(Path archive) throws Exception {
    ReleasedApiObjectsFixture recorded = unpack(archive);
    ManagerApi manager = openManager();
    // Compare before the worker is marked Down, because the leader then changes its tasks.
    assertEquals(List.of(), recorded.differences(manager));
    FeatureLevel8Checks level8 = new FeatureLevel8Checks(manager, directory, clock);
    if (recorded.featureLevel() >= 8) {
      level8.assertTheLastBackupIs("last-backup");
    }
    assertEquals(SECRET, storedPassword(manager));

    assertTheWorkerReturns(manager, recorded);
    assertTheServicesScale(manager);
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

  @ParameterizedTest
  @MethodSource("volumeMoves")
  void unfinishedWorkCompletesOnceItsWorkersReturn(Path archive) throws Exception {
    ReleasedApiObjectsFixture recorded = unpack(archive);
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
  void aBackupRestoresAllObjects(Path archive) throws Exception {
    ReleasedApiObjectsFixture recorded = unpack(archive);
    LoopbackNode node = start("replacement", MANAGER_PORT);
    ManagerApi manager = new ManagerApi(node.endpoint());

    manager.restore(directory.resolve("backup"), read("backup-key"), node.address());

    assertEquals(List.of(), recorded.afterRestore().differences(manager));
    FeatureLevel8Checks level8 = new FeatureLevel8Checks(manager, directory, clock);
    StubEngineWorker edge = stubWorker("edge");
    if (recorded.featureLevel() >= 8) {
      level8.assertTheLastBackupIs("previous-backup");
      level8.assertAPushBringsBackTheSameImage();
      // The restore procedure reconnects the workers before it resumes orchestration.
      level8.reconnect(edge);
    }
    assertEquals(SECRET, storedPassword(manager));
    if (recorded.featureLevel() >= 6) {
      var _ = manager.post("swarm/restore/finish", Map.of());
      FeatureLevel6Checks checks = new FeatureLevel6Checks(manager);
      checks.assertStoredStateApplies();
      checks.assertAbortingTheMaintenanceReactivatesTheNode();
    }
    if (recorded.featureLevel() >= 7) {
      new FeatureLevel7Checks(manager, directory, clock).assertStoredStateApplies();
    }
    if (recorded.featureLevel() >= 8) {
      level8.assertStoredStateApplies(receiver);
      level8.assertTheFailedNodeResumes(edge);
    }
  }

  @ParameterizedTest
  @MethodSource("adoptions")
  void anAdoptedSwarmStaysPausedUntilItsMissingNodeIsRemoved(Path archive) throws Exception {
    ReleasedApiObjectsFixture recorded = unpack(archive);
    ManagerApi manager = openManager();
    Poller.await(
        "the manager's agent registers",
        LIMIT,
        () -> manager.get("nodes/manager").at("/Status/State").asText().equals("ready"));
    assertEquals(List.of(), recorded.differences(manager));
    assertEquals("not a real password", storedPassword(manager));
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
    Poller.await("the manager leads", LIMIT, () -> manager.get("swarm").has("ID"));
    return manager;
  }

  private static String storedPassword(ManagerApi manager) throws IOException {
    return manager.storedState().secrets().stream()
        .map(secret -> secret.object().getSpec())
        .filter(spec -> spec.getAnnotations().getName().equals("password"))
        .findFirst()
        .orElseThrow()
        .getData()
        .toString(StandardCharsets.ISO_8859_1);
  }

  private void setClockAfterRecording(Duration later) throws IOException {
    Duration offset =
        Duration.between(Instant.now(), Instant.parse(read("recorded-at")).plus(later));
    clock = Faketime.environment("FAKETIME", "%+d".formatted(offset.toSeconds()));
  }

  private LoopbackNode start(String name, int port) {
    LoopbackNode node = new LoopbackNode(name, directory, scenarioLog, port, clock);
    nodes.add(node);
    return node;
  }

  private ReleasedApiObjectsFixture unpack(Path archive) throws IOException {
    scenarioLog.step(archive.toString());
    ExternalCommands.run(List.of("tar", "-C", directory.toString(), "-xpzf", archive.toString()))
        .ok();
    setClockAfterRecording(Duration.ofMinutes(1));
    return ReleasedApiObjectsFixture.read(directory.resolve("objects"));
  }

  private String read(String name) throws IOException {
    return Files.readString(directory.resolve(name)).strip();
  }
}
