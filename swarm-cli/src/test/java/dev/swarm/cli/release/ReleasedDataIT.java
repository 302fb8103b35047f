package dev.swarm.cli.release;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Faketime;
import dev.swarm.cli.e2e.lab.LoopbackNode;
import dev.swarm.cli.e2e.lab.NeedsFaketime;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.http.ApiClient;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.manager.backup.BackupFile;
import dev.swarm.manager.backup.BackupKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the packaged daemon opens the data directories and backups of each release, which
 * {@code src/test/releases/record-data} recorded. Their certificates have expired, so the daemons
 * run with the clock set to the time of the recording.
 */
@NeedsFaketime
class ReleasedDataIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** The manager's address is in the recorded data. */
  private static final int MANAGER_PORT = 23771;

  private static final byte[] SECRET = "secret\0\u00ff".getBytes(StandardCharsets.ISO_8859_1);

  @TempDir Path directory;
  private final List<LoopbackNode> nodes = new ArrayList<>();
  private final ScenarioLog scenarioLog =
      ScenarioLog.of(
          "released-data",
          Path.of(System.getProperty("swarm.e2e.records", "target/e2e")).resolve("released-data"));

  static List<Path> recordings() throws IOException {
    try (Stream<Path> files = Files.walk(PublicInterfaceKind.RELEASES)) {
      List<Path> archives =
          files.filter(file -> file.toString().endsWith(".tar.gz")).sorted().toList();
      assertTrue(archives.size() >= 6, "two releases recorded three variants each");
      return archives;
    }
  }

  @AfterEach
  void stopDaemons() {
    nodes.forEach(LoopbackNode::close);
  }

  @ParameterizedTest
  @MethodSource("recordings")
  void dataDirectoriesOpenWithAllObjectsAndTheClusterResumes(Path archive) throws Exception {
    unpack(archive);
    LoopbackNode manager = start("manager", MANAGER_PORT);
    if (Files.exists(directory.resolve("unlock-key"))) {
      unlock(manager);
    }
    // Compare before the worker is marked Down, because the leader then changes its tasks.
    Poller.await("the manager leads", LIMIT, () -> manager.ask("swarm").has("ID"));
    assertEquals(List.of(), recorded().differences(manager));
    assertArrayEquals(SECRET, storedSecret(manager));

    assertTheWorkerResumes(manager);
    for (String service : List.of("web", "limited", "sleeper")) {
      manager.swarm("service", "scale", "-d", service + "=0").ok();
    }
    Poller.await("only the global service runs", LIMIT, () -> runningTasks(manager).size() == 1);
  }

  @Test
  void aBackupOfFormat1RestoresAllObjects() throws Exception {
    unpack(PublicInterfaceKind.RELEASES.resolve("e4b9a3fb/data-log.tar.gz"));
    LoopbackNode manager = start("replacement", MANAGER_PORT);

    manager
        .swarm(
            "restore",
            file("backup"),
            "--key-file",
            file("backup-key"),
            "--advertise-addr",
            manager.address())
        .ok();

    // A restore replaces the old manager's node with a new one.
    assertEquals(List.of(), recorded().withoutManagers().differences(manager));
    assertArrayEquals(SECRET, storedSecret(manager));
  }

  private void assertTheWorkerResumes(LoopbackNode manager) throws IOException {
    Set<String> before = recorded().ids("tasks");
    LoopbackNode worker = start("worker", MANAGER_PORT + 1);
    Poller.await(
        "the process services run again",
        LIMIT,
        () -> runningTasks(manager).stream().filter(id -> !before.contains(id)).count() == 4);
    assertTrue(recorded().ids("nodes").contains(worker.ask("info").at("/Swarm/NodeID").asText()));
    assertEquals(2, manager.ask("nodes").size());
  }

  private static List<String> runningTasks(LoopbackNode manager) throws IOException {
    return manager
        .ask("tasks")
        .valueStream()
        .filter(task -> task.at("/Status/State").asText().equals("running"))
        .map(task -> task.path("ID").asText())
        .toList();
  }

  private void unlock(LoopbackNode manager) throws IOException {
    Poller.await(
        "the manager is locked",
        LIMIT,
        () -> manager.ask("info").at("/Swarm/LocalNodeState").asText().equals("locked"));
    JsonNode request = new ObjectMapper().createObjectNode().put("UnlockKey", read("unlock-key"));
    try (ApiClient client = new ApiClient(manager.endpoint())) {
      var _ = client.post(RequestTarget.of("swarm", "unlock"), request);
    }
  }

  /** The API never returns a secret's data, so this reads it from a new backup. */
  private byte[] storedSecret(LoopbackNode manager) throws IOException {
    manager.swarm("backup", "--key-file", file("new-key"), file("new-backup")).ok();
    try (InputStream in = Files.newInputStream(directory.resolve("new-backup"))) {
      return BackupFile.read(in, BackupKey.parse(read("new-key")), new SecureRandom())
          .secrets()
          .stream()
          .findFirst()
          .orElseThrow()
          .object()
          .getSpec()
          .getData()
          .toByteArray();
    }
  }

  private LoopbackNode start(String name, int port) throws IOException {
    Duration age =
        Duration.between(Instant.parse(read("recorded-at")), Instant.now()).minusMinutes(1);
    Map<String, String> clock = Faketime.environment("FAKETIME", "%+d".formatted(-age.toSeconds()));
    LoopbackNode node = new LoopbackNode(name, directory, scenarioLog, port, clock);
    nodes.add(node);
    return node;
  }

  private void unpack(Path archive) {
    scenarioLog.step(archive.toString());
    ExternalCommands.run(List.of("tar", "-C", directory.toString(), "-xpzf", archive.toString()))
        .ok();
  }

  private ReleasedApiObjectsFixture recorded() throws IOException {
    return ReleasedApiObjectsFixture.read(directory.resolve("objects"));
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }

  private String read(String name) throws IOException {
    return Files.readString(directory.resolve(name)).strip();
  }
}
