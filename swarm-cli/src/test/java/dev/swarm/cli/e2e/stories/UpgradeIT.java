package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.ConfigWriter;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.LoopbackNode;
import dev.swarm.cli.e2e.lab.NextVersion;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.core.base.level.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@FullSuiteOnly
final class UpgradeIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Map<String, String> THIS_VERSION = Map.of();
  private static final int LEVEL = FeatureLevel.known();

  private static final String TOO_NEW = "feature level " + (LEVEL + 1);

  /** A unique sleep argument that identifies this test's task processes. */
  private static final String SECONDS = "100814";

  @TempDir Path directory;
  private final Map<String, LoopbackNode> nodes = new TreeMap<>();
  private final ScenarioLog scenarioLog =
      ScenarioLog.of(
          "upgrade",
          Path.of(System.getProperty("swarm.e2e.records", "target/e2e")).resolve("upgrade"));

  @AfterEach
  void end() {
    nodes.values().forEach(LoopbackNode::close);
    tasks()
        .keySet()
        .forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
  }

  private LoopbackNode start(String name) {
    LoopbackNode node = new LoopbackNode(name, directory, scenarioLog);
    nodes.put(name, node);
    return node;
  }

  private LoopbackNode node(String name) {
    return Objects.requireNonNull(nodes.get(name), name);
  }

  private void join(String name, LoopbackNode manager, String role) {
    LoopbackNode node = start(name);
    String token = manager.swarm("join-token", "-q", role).line();
    node.swarm("join", "--token", token, manager.address());
    Poller.await(name + " is in the swarm", LIMIT, node::isMember);
  }

  private static Map<Long, Instant> tasks() {
    return ProcessHandle.allProcesses()
        .filter(one -> one.info().arguments().map(List::of).equals(Optional.of(List.of(SECONDS))))
        .collect(
            Collectors.toMap(
                ProcessHandle::pid, one -> one.info().startInstant().orElse(Instant.EPOCH)));
  }

  @Test
  void upgradeAndDowngradeLoseNoWritesAndRestartNoTasks() throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    final Map<String, String> nextVersion =
        NextVersion.build(Files.createDirectory(directory.resolve("next")));
    LoopbackNode first = start("m1");
    first.swarm("init", "--advertise-addr", first.address()).ok();
    join("m2", first, "manager");
    join("m3", first, "manager");
    join("w1", first, "worker");
    // The next version starts without the AOT cache, too slowly for the default heartbeat timeout.
    runWithRetry("update", "--dispatcher-heartbeat", "30s", "--feature-level", "" + LEVEL);
    runWithRetry(
        "service",
        "create",
        "-d",
        "--name",
        "web",
        "--replicas",
        "4",
        "--runtime",
        "process",
        "sleep",
        SECONDS);
    Poller.await("its tasks run", LIMIT, () -> tasks().size() == 4);
    Map<Long, Instant> running = tasks();

    Set<String> acknowledged;
    try (ConfigWriter configWriter =
        new ConfigWriter(
            List.of("m1", "m2", "m3").stream().map(n -> node(n).endpoint()).toList())) {
      scenarioLog.step("there, in the order that 'node upgrade-order' says");
      List<String> order = new ArrayList<>();
      while (order.size() < nodes.size()) {
        order.add(next());
        replace(order.getLast(), nextVersion);
      }
      assertEquals(nodes.keySet(), Set.copyOf(order));
      assertEquals("w1", order.getFirst());
      assertEquals("w1", next());
      assertEquals(LEVEL, level());

      scenarioLog.step("back, as far as one likes");
      replace(order.get(1), THIS_VERSION);
      replace(order.get(3), THIS_VERSION);
      assertEquals(LEVEL, level());
      replace(order.get(1), nextVersion);
      runWithRetry("update", "--feature-level", "newest");
      Poller.assertStaysTrue(
          "one manager holds the others back", Duration.ofSeconds(6), () -> level() == LEVEL);

      scenarioLog.step("there for good");
      replace(order.get(3), nextVersion);
      Poller.await("the level is raised", LIMIT, () -> level() == LEVEL + 1);
      int before = configWriter.acknowledged().size();
      Poller.await("it writes on", LIMIT, () -> configWriter.acknowledged().size() > before + 20);
      acknowledged = configWriter.acknowledged();
    }
    assertEquals(running, tasks());
    Set<String> stored =
        first
            .swarm("config", "ls", "--format", "{{.Name}}")
            .ok()
            .lines()
            .collect(Collectors.toSet());
    assertTrue(stored.containsAll(acknowledged), acknowledged.size() + " were acknowledged");
    scenarioLog.step(acknowledged.size() + " writes were acknowledged, and all are there");

    scenarioLog.step("the older program is refused");
    node("m3").restartAsVersion(THIS_VERSION);
    Poller.await(
        "m3 says why it is no manager",
        LIMIT,
        () -> node("m3").ask("info").at("/Swarm/Error").asText().contains(TOO_NEW));
    CommandResult lowered = first.swarm("update", "--feature-level", "" + LEVEL);
    assertTrue(lowered.err().contains("cannot be lowered"), lowered.toString());
    replace("m3", nextVersion);
    assertEquals(running, tasks());
  }

  private void replace(String name, Map<String, String> program) {
    scenarioLog.step(name + " gets " + (program.isEmpty() ? "this version" : "the next version"));
    node(name).restartAsVersion(program);
    LoopbackNode asked = node(name.equals("w1") ? "m1" : name);
    int level = program.isEmpty() ? LEVEL : LEVEL + 1;
    Poller.await(
        "all is well after " + name,
        LIMIT,
        () ->
            asked.ask("nodes", name).at("/Description/FeatureLevel").asInt() == level
                && asked.ask("swarm", "health").path("Status").asText().equals("healthy"));
  }

  /** Retries a command until it takes effect, because the leader may change at any time. */
  private void runWithRetry(String... command) {
    Poller.await(
        String.join(" ", command),
        LIMIT,
        () -> {
          CommandResult output = node("m1").swarm(command);
          return output.succeeded() || output.err().contains("already exists");
        });
  }

  private int level() throws IOException {
    return node("m1").ask("swarm").path("FeatureLevel").asInt();
  }

  private String next() {
    String advice = node("m2").swarm("node", "upgrade-order").ok().lines().toList().getLast();
    Matcher named = Pattern.compile("(?:Upgrade|begin with) (\\w+)").matcher(advice);
    assertTrue(named.find(), advice);
    return named.group(1);
  }
}
