package dev.swarm.cli.release;

import static dev.swarm.cli.release.ReleasedDataIT.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.Faketime;
import dev.swarm.cli.e2e.lab.NeedsFaketime;
import dev.swarm.cli.e2e.lab.NeedsRestic;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the packaged daemon opens each release's swarm of one node, and restores that swarm
 * from its restic repository. {@code src/test/releases/single-node.sh} recorded both.
 */
@NeedsFaketime
@NeedsRestic
class ReleasedSingleNodeIT {
  /** The manager's address is in the recorded data. */
  static final int MANAGER_PORT = 23781;

  /** Of the recorded certificates, only those of the CAs last this long. */
  private static final Duration YEARS = Duration.ofDays(10 * 365);

  @TempDir Path directory;
  private final ScenarioLog scenarioLog =
      ScenarioLog.of(
          "released-single-node",
          Path.of(System.getProperty("swarm.e2e.records", "target/e2e"))
              .resolve("released-single-node"));

  static Stream<Recording> swarms() throws IOException {
    return Stream.concat(
        Recording.since("0def8e524", "single-log"),
        Recording.sampleSince("0def8e524", "single-snapshot"));
  }

  static Stream<Recording> repositories() throws IOException {
    return Recording.sampleSince("0def8e524", "repository");
  }

  @AfterEach
  void deleteClockFiles() throws IOException {
    Faketime.deleteStaleFiles();
  }

  @ParameterizedTest
  @MethodSource("swarms")
  void theDataDirectoryOpensWithAllObjectsAndTheNodeResumes(Recording recording) throws Exception {
    ReleasedApiObjectsFixture recorded = unpack(recording);
    RecordedClock clock = RecordedClock.after(directory, Duration.ofMinutes(1));
    try (var _ = RecordedHostPaths.link(directory, "manager");
        StubEngineWorker node = node("manager")) {
      node.start(clock.environment());
      ManagerApi manager = new ManagerApi(node.endpoint());
      manager.awaitSupportedLevel();

      assertEquals(List.of(), recorded.differences(manager));
      if (!recording.runsScenario()) {
        return;
      }

      Poller.await(
          "the node is Ready",
          LIMIT,
          () -> manager.get("nodes/manager").at("/Status/State").asText().equals("ready"));
      FeatureLevel9Checks checks = new FeatureLevel9Checks(manager, node, directory, clock);
      checks.assertARestartDoesNotRefillTheAnonymousVolume();
      checks.assertStoredStateApplies();
      checks.assertTheDeployContinuesOnceItsDependencyIsHealthy();
      FeatureLevel10Checks level10 = new FeatureLevel10Checks(manager, node, directory, clock);
      if (recorded.featureLevel() >= 10) {
        level10.assertTheAdoptedProjectKeepsItsPathsAndImages();
        level10.assertANewRouteGetsTheOptionsAndTheWildcardCertificate();
        level10.assertAnOlderCopyBringsBackItsDeclarations(scenarioLog.processLog("copy"));
      }
      var level11 = new FeatureLevel11Checks.SingleNode(manager, node, directory, clock);
      if (recorded.featureLevel() >= 11) {
        level11.assertStoredStateApplies();
      }
      try (RecordedStore store = store()) {
        store.awaitListening();
        checks.assertTheUnfinishedRestoreHoldsItsTaskUntilRepeated();
        if (recorded.featureLevel() >= 10) {
          level10.assertAHostPathReturnsToItsOlderBackup();
        }
        if (recorded.featureLevel() >= 11) {
          level11.assertAMoveToAnotherRepositoryIsRejected();
        }
        checks.assertANewBackupJoinsTheRecordedOnes();
      }
    }
  }

  @ParameterizedTest
  @MethodSource("repositories")
  void theRepositoryRestoresTheStateAndTheVolumesYearsLater(Recording recording) throws Exception {
    ReleasedApiObjectsFixture recorded = unpack(recording);
    RecordedClock clock = RecordedClock.after(directory, YEARS);
    try (RecordedStore store = store();
        var _ = RecordedHostPaths.link(directory, "replacement");
        StubEngineWorker node = node("replacement")) {
      node.start(clock.environment());
      ManagerApi manager = new ManagerApi(node.endpoint());
      store.awaitListening();
      Poller.await("the daemon answers", LIMIT, () -> manager.get("version").isObject());
      String address = "127.0.0.1:" + MANAGER_PORT;

      node.swarm(
              clock.environment(),
              "restore",
              "--from=" + directory.resolve("swarm.recovery"),
              "--listen-addr=" + address,
              "--advertise-addr=" + address)
          .ok();
      manager.awaitSupportedLevel();

      assertEquals(List.of(), recorded.afterRestore().afterExpiry().differences(manager));
      assertEquals(ReleasedDataIT.SECRET, manager.storedSecret("password"));
      manager.awaitRunning("db");
      manager.awaitRunning("wiki_app");
      assertEquals("row 1, row 2", node.read("rows"));
      assertEquals(
          VolumeListing.of(directory.resolve("manager-volumes")),
          VolumeListing.of(directory.resolve("replacement-volumes")));
      assertEquals("wiki program", node.readPulled("program"));
      FeatureLevel10Checks level10 = new FeatureLevel10Checks(manager, node, directory, clock);
      if (recorded.featureLevel() >= 10) {
        level10.assertTheHostPathsAreRestored();
      }
      if (recording.runsScenario()) {
        new FeatureLevel9Checks(manager, node, directory, clock).assertStoredStateApplies();
        if (recorded.featureLevel() >= 10) {
          level10.assertTheAdoptedProjectKeepsItsPathsAndImages();
        }
      }
    }
  }

  private ReleasedApiObjectsFixture unpack(Recording recording) throws IOException {
    scenarioLog.step(recording.toString());
    return recording.unpack(directory).withoutAssignedTasks().withoutGeneratedProxyFields();
  }

  private StubEngineWorker node(String name) {
    return new StubEngineWorker(directory.resolve(name), scenarioLog.processLog(name));
  }

  private RecordedStore store() throws IOException {
    return RecordedStore.start(directory, scenarioLog.processLog("store"));
  }
}
