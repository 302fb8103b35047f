package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.LoopbackNode;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.PreviousVersion;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.testing.FreePorts;
import dev.swarm.worker.api.SwarmVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades all managers at once, from a real release below the minimum feature level. */
@FullSuiteOnly
final class SkippedReleaseIT {
  private static final String OLD = "0.3.0";
  private static final int OLD_LEVEL = 10;
  private static final Duration LIMIT = Duration.ofSeconds(90);

  private final ScenarioLog log =
      ScenarioLog.of(
          "skipped-release",
          Path.of(System.getProperty("swarm.e2e.records", "target/e2e"))
              .resolve("skipped-release"));
  private final List<LoopbackNode> managers = new ArrayList<>();

  /** The tasks of stopped daemons, and the embedding applications. */
  private final List<ProcessHandle> processes = new ArrayList<>();

  @TempDir Path directory;

  @BeforeEach
  void unpackTheOldRelease() throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    PreviousVersion.unpackRelease(OLD, directory.resolve("old"));
  }

  @AfterEach
  void killProcesses() {
    managers.forEach(LoopbackNode::close);
    processes.forEach(ProcessHandle::destroyForcibly);
    processes.forEach(process -> process.onExit().join());
  }

  @Test
  void upgradeCommandRefusesAndAllManagersAtOnceRestartNoTask() throws IOException {
    LoopbackNode first = startOldSwarm();
    swarm("service create -d --name web --replicas 3 --runtime process sleep 9999").ok();
    Poller.await("the tasks run", LIMIT, () -> runningTasks().size() == 3);
    Set<String> tasks = runningTasks();
    managers.stream()
        .flatMap(manager -> manager.running("sleep").keySet().stream())
        .forEach(pid -> processes.add(ProcessHandle.of(pid).orElseThrow()));
    assertEquals(3, processes.size());

    log.step("the command refuses, and names the ways forward");
    CommandResult refused = swarm("upgrade --yes --ssh-port " + FreePorts.port());
    assertTrue(
        !refused.succeeded()
            && Stream.of("feature level " + OLD_LEVEL, "release by release", "all managers at once")
                .allMatch(refused.err()::contains),
        refused::toString);
    assertEquals("", refused.out());

    log.step("all managers at once, which raises the level above the pin");
    managers.forEach(LoopbackNode::stop);
    managers.forEach(LoopbackNode::startThisBuild);
    Poller.await("the minimum level", LIMIT, () -> level() == FeatureLevel.MINIMUM);
    Poller.await(
        "all nodes run the new version",
        LIMIT,
        () ->
            first.ask("swarm", "health").path("Status").asText().equals("healthy")
                && first.ask("nodes").findValuesAsText("Program").stream()
                    .allMatch(SwarmVersion.CURRENT::equals));

    log.step("the controllers run, and have replaced no task");
    swarm("service scale -d web=4").ok();
    Poller.await("another task runs", LIMIT, () -> runningTasks().size() == 4);
    assertTrue(runningTasks().containsAll(tasks));
    assertTrue(processes.stream().allMatch(ProcessHandle::isAlive));
    assertEquals(FeatureLevel.MINIMUM, level());

    swarm("update --feature-level newest").ok();
    Poller.await("the newest level", LIMIT, () -> level() == FeatureLevel.known());
  }

  @Test
  void embeddedCopiesKeepTheirNodesAndTheirService() throws IOException {
    List<String> addresses = Stream.generate(FreePorts::address).limit(3).toList();
    List<String> peers = Stream.generate(FreePorts::address).limit(3).toList();
    String application =
        SkippingCopy.class.getProtectionDomain().getCodeSource().getLocation().getPath();

    List<Path> before = startCopies("v1", oldLibraries() + ":" + application, addresses, peers);
    awaitCopies(before, "v1", OLD_LEVEL);
    processes.forEach(ProcessHandle::destroy);
    processes.forEach(process -> process.onExit().join());

    List<Path> after = startCopies("v2", System.getProperty("java.class.path"), addresses, peers);
    awaitCopies(after, "v2", FeatureLevel.known());
    assertEquals(reported(before, "node"), reported(after, "node"));
    assertEquals(reported(before, "service"), reported(after, "service"));
  }

  private LoopbackNode startOldSwarm() {
    Path launcher = directory.resolve("old/bin/swarm");
    for (String name : List.of("m1", "m2", "m3")) {
      managers.add(LoopbackNode.ofRelease(name, directory, log, launcher));
    }
    LoopbackNode first = managers.getFirst();
    swarm("init --advertise-addr " + first.address()).ok();
    // A package without AOT caches can be too slow for the default heartbeat timeout.
    swarm("update --dispatcher-heartbeat 30s --feature-level " + OLD_LEVEL).ok();
    String token = swarm("join-token -q manager").line();
    for (LoopbackNode other : managers.subList(1, 3)) {
      other.swarm("join", "--token", token, first.address()).ok();
    }
    Poller.await(
        "three managers vote",
        LIMIT,
        () ->
            first.ask("nodes").findValuesAsText("Reachability").stream()
                    .filter("reachable"::equals)
                    .count()
                == 3);
    return first;
  }

  private CommandResult swarm(String line) {
    return managers.getFirst().swarm(line.split(" "));
  }

  private int level() throws IOException {
    return managers.getFirst().ask("swarm").path("FeatureLevel").asInt();
  }

  private Set<String> runningTasks() throws IOException {
    return managers
        .getFirst()
        .ask("tasks")
        .valueStream()
        .filter(task -> task.at("/Status/State").asText().equals("running"))
        .filter(task -> task.path("DesiredState").asText().equals("running"))
        .map(task -> task.path("ID").asText())
        .collect(Collectors.toSet());
  }

  private String oldLibraries() throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("old/lib"))) {
      return files
          .map(Path::toString)
          .filter(file -> file.endsWith(".jar"))
          .collect(Collectors.joining(":"));
    }
  }

  /** Returns the files with the copies' output. */
  private List<Path> startCopies(
      String payload, String classPath, List<String> addresses, List<String> peers)
      throws IOException {
    log.step("three copies of build " + payload);
    List<Path> outputs = new ArrayList<>();
    for (int i = 0; i < peers.size(); i++) {
      Path output = log.processLog("copy-" + i + "-" + payload);
      List<String> command = new ArrayList<>();
      command.add(System.getProperty("java.home") + "/bin/java");
      command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
      command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "-cp", classPath));
      command.addAll(List.of(SkippingCopy.class.getName(), directory + "/copy-" + i, payload));
      command.addAll(List.of(addresses.get(i), peers.get(i), String.join(",", peers)));
      ProcessBuilder copy = new ProcessBuilder(command).redirectErrorStream(true);
      processes.add(copy.redirectOutput(output.toFile()).start().toHandle());
      outputs.add(output);
    }
    return outputs;
  }

  private static void awaitCopies(List<Path> outputs, String payload, int level) {
    for (Path output : outputs) {
      Poller.await(
          output + " reports a task of " + payload + " and level " + level,
          LIMIT,
          () ->
              Files.readAllLines(output).containsAll(List.of("task " + payload, "level " + level)));
    }
  }

  /** Returns each copy's line about a subject. */
  private static List<String> reported(List<Path> outputs, String subject) throws IOException {
    List<String> lines = new ArrayList<>();
    for (Path output : outputs) {
      lines.add(
          Files.readAllLines(output).stream()
              .filter(line -> line.startsWith(subject + " "))
              .findFirst()
              .orElseThrow());
    }
    return lines;
  }
}
