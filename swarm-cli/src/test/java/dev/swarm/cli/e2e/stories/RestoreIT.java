package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.LoopbackNode;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@FullSuiteOnly
final class RestoreIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String ONLY_WORKERS = "node.role == worker";

  @TempDir Path directory;
  private final List<LoopbackNode> nodes = new ArrayList<>();
  private final ScenarioLog scenarioLog =
      ScenarioLog.of(
          "restore",
          Path.of(System.getProperty("swarm.e2e.records", "target/e2e")).resolve("restore"));

  private LoopbackNode manager;
  private LoopbackNode worker;

  @BeforeEach
  void begin() throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    manager = started(new LoopbackNode("m1", directory, scenarioLog));
    manager.swarm("init", "--advertise-addr", manager.address()).ok();
    worker = started(new LoopbackNode("w1", directory, scenarioLog));
    String token = manager.swarm("join-token", "-q", "worker").line();
    worker.swarm("join", "--token", token, manager.address());
    Poller.await("the worker is in the swarm", LIMIT, worker::isMember);
    create("web", 3);
  }

  private void create(String name, int replicas) {
    manager
        .swarm(
            "service",
            "create",
            "--name",
            name,
            "--replicas",
            "" + replicas,
            "--constraint",
            ONLY_WORKERS,
            "--runtime",
            "process",
            "sleep",
            "100000")
        .ok();
  }

  @AfterEach
  void end() {
    nodes.forEach(LoopbackNode::close);
  }

  private LoopbackNode started(LoopbackNode node) {
    nodes.add(node);
    return node;
  }

  private static String tasks(LoopbackNode asked, String service) {
    return asked.swarm("service", "ps", "-q", "--filter", "desired-state=running", service).out();
  }

  private static boolean isBack(LoopbackNode asked) {
    return asked
        .swarm("node", "ls", "--format", "{{.Hostname}} {{.Status}}")
        .out()
        .contains("w1 Ready");
  }

  @Test
  void restoreAtSameAddressReconnectsWorkerAndKeepsItsTasks() {
    Path file = directory.resolve("swarm.backup");
    manager.swarm("backup", file.toString()).ok(); // the next backup overwrites this one
    String made = manager.swarm("backup", file.toString()).ok();
    String key =
        made.lines()
            .map(String::strip)
            .filter(line -> line.startsWith("SWMBKP-"))
            .findFirst()
            .orElseThrow();
    String swarm = manager.swarm("info", "--format", "{{.Swarm.Cluster.ID}}").line();
    // Changes after the backup: web's running tasks will be adopted, but "later" is unknown to it.
    manager.swarm("service", "scale", "web=4").ok();
    create("later", 1);
    String before = tasks(manager, "web");
    Map<Long, Instant> running = worker.running("sleep");
    assertEquals(5, running.size());

    manager.losePower();
    LoopbackNode found = started(LoopbackNode.inPlaceOf(manager, "m2"));
    Path keyFile = directory.resolve("key");
    write(keyFile, key);
    String restored =
        found
            .swarm(
                "restore",
                "--key-file",
                keyFile.toString(),
                "--advertise-addr",
                found.address(),
                file.toString())
            .ok();
    assertTrue(restored.contains("join --rejoin " + found.address()), restored);
    assertEquals(swarm, found.swarm("info", "--format", "{{.Swarm.Cluster.ID}}").line());
    found.swarm("node", "readmit", "w1").ok();
    Poller.await("the worker is back", LIMIT, () -> isBack(found));
    assertTrue(found.swarm("health").out().contains("swarm restore --finish"));
    assertEquals(running, worker.running("sleep"));

    // The confirmation prompt gets no answer.
    CommandResult asked = found.swarm("restore", "--finish");
    assertEquals(1, asked.code());
    assertTrue(asked.out().contains("Nodes that have not reconnected: m1"), asked.out());
    assertTrue(asked.out().contains("A task of later on w1 will be stopped"), asked.out());
    found.swarm("restore", "--finish", "--force").ok();
    Poller.await(
        "what is not in the backup ends", LIMIT, () -> worker.running("sleep").size() == 3);
    assertTrue(running.entrySet().containsAll(worker.running("sleep").entrySet()));
    assertTrue(before.lines().toList().containsAll(tasks(found, "web").lines().toList()));
    found.swarm("service", "scale", "web=5").ok();
    Poller.await("the swarm goes on", LIMIT, () -> worker.running("sleep").size() == 5);
  }

  @Test
  void repeatedBackupsAreRotatedVerifiableAndRestorable() throws IOException {
    Path all = directory.resolve("backups/swarm");
    Path key = directory.resolve("backup.key");
    String[] nightly = {
      "backup", "--to", all.toString(), "--keep", "2", "--key-file", key.toString()
    };
    assertTrue(manager.swarm(nightly).ok().contains("A new encryption key was saved"));
    for (int night = 2; night <= 4; night++) {
      List<Path> before = files(all);
      Poller.await(
          "there is another backup",
          LIMIT,
          () -> {
            assertFalse(manager.swarm(nightly).ok().contains("key"));
            return !files(all).equals(before);
          });
    }
    assertEquals(2, files(all).size());
    assertEquals("rwx------", mode(all));
    for (Path file : files(all)) {
      assertEquals("rw-------", mode(file));
      String output = manager.swarm("backup", "inspect", file.toString()).ok();
      assertTrue(output.contains("Services: 1") && output.contains("checksum verified"), output);
    }
    assertEquals("rw-------", mode(key));

    Path damaged = files(all).getFirst();
    byte[] bytes = Files.readAllBytes(damaged);
    bytes[bytes.length / 2]++;
    Files.write(damaged, bytes);
    CommandResult refused = manager.swarm("backup", "inspect", damaged.toString());
    assertNotEquals(0, refused.code());
    assertTrue(refused.err().contains("damaged"), refused.err());

    // Restore at a different address, which the worker must be given.
    manager.losePower();
    LoopbackNode found = started(new LoopbackNode("m2", directory, scenarioLog));
    Map<Long, Instant> running = worker.running("sleep");
    found
        .swarm(
            "restore",
            "--key-file",
            key.toString(),
            "--advertise-addr",
            found.address(),
            files(all).getLast().toString())
        .ok();
    found.swarm("node", "readmit", "w1").ok();
    worker.swarm("join", "--rejoin", found.address()).ok();
    Poller.await("the worker is back", LIMIT, () -> isBack(found));
    found.swarm("restore", "--finish", "--force").ok();
    Poller.await("the worker stays", LIMIT, () -> isBack(found));
    assertEquals(running, worker.running("sleep"));
  }

  private static List<Path> files(Path all) throws IOException {
    try (Stream<Path> files = Files.list(all)) {
      return files.sorted().toList();
    }
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  private static void write(Path file, String text) {
    try {
      Files.writeString(file, text);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
