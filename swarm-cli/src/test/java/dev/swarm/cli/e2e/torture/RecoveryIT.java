package dev.swarm.cli.e2e.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.connection.Json;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a swarm recovers by itself when a fault's cause ends, and has lost nothing. */
@NeedsHosts
@FullSuiteOnly
final class RecoveryIT {
  private static final Duration RECOVERY = Duration.ofSeconds(60);

  /** {@code -Drecovery.seconds=70} lets every backoff reach its maximum. */
  private static final Duration FAULT =
      Duration.ofSeconds(Integer.getInteger("recovery.seconds", 15));

  /** A few of these fill a Raft log segment, so that the manager needs a new file. */
  private static final String DATA = Base64.getEncoder().encodeToString(new byte[400_000]);

  enum Victim {
    SOLE_MANAGER,
    MAJORITY,
    WORKER
  }

  private enum Cause {
    FULL_DISK(FaultTestNode::fillDisk, FaultTestNode::freeDisk),
    NO_INODES(FaultTestNode::useUpInodes, FaultTestNode::freeDisk),
    // A filesystem with open files cannot be remounted. These can still be written.
    READ_ONLY(
        node -> onData(node, "mount --bind -o ro $0 $0"), node -> onData(node, "umount --lazy $0")),
    NO_FILE_DESCRIPTORS(node -> limitFiles(node, 3), node -> limitFiles(node, 4096)),
    KILLED(node -> node.host().daemon().kill(), FaultTestNode::start);

    @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
    private final Consumer<FaultTestNode> begin;

    @SuppressWarnings("ImmutableEnumChecker")
    private final Consumer<FaultTestNode> end;

    Cause(Consumer<FaultTestNode> begin, Consumer<FaultTestNode> end) {
      this.begin = begin;
      this.end = end;
    }
  }

  private final Set<String> acknowledged = new TreeSet<>();
  private int configs;

  private static void onData(FaultTestNode node, String script) {
    node.host().run("sh", "-c", script, node.host().daemon().data().toString()).ok();
  }

  private static void limitFiles(FaultTestNode node, int count) {
    ExternalCommands.run(
            List.of("prlimit", "--pid=" + node.host().daemon().pid(), "--nofile=" + count + ":"))
        .ok();
  }

  @ParameterizedTest
  @EnumSource
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void swarmRecoversWithinAMinute(Victim victim) {
    try (TestEnvironment lab = TestEnvironment.open("recovery-" + victim)) {
      List<FaultTestNode> managers =
          IntStream.range(0, victim == Victim.MAJORITY ? 3 : 1)
              .mapToObj(i -> new FaultTestNode(lab.host("manager" + i), true))
              .toList();
      FaultTestNode worker = new FaultTestNode(lab.host("worker"), true);
      FaultTestCluster cluster = FaultTestCluster.start(managers, List.of(worker));
      cluster.create("web", 4);
      for (Cause cause : Cause.values()) {
        cluster.awaitConvergence();
        FaultTestNode leader = cluster.leader();
        List<FaultTestNode> hit =
            victim == Victim.WORKER
                ? List.of(worker)
                : Stream.concat(Stream.of(leader), managers.stream()).distinct().limit(2).toList();
        lab.journal().step(cause + " on " + hit);
        hit.forEach(cause.begin);
        for (long end = System.nanoTime() + FAULT.toNanos(); System.nanoTime() < end; ) {
          if (victim == Victim.WORKER) {
            leader
                .host()
                .swarm(
                    "service",
                    "update",
                    "--detach",
                    "--force",
                    "--update-parallelism=0",
                    "--update-failure-action=continue",
                    "web")
                .ok();
            Poller.pause(Duration.ofSeconds(5));
          } else {
            write(leader, DATA, acknowledged.size() < 40 ? 10 : 0);
            Poller.pause(Duration.ofSeconds(1));
          }
          if (cause == Cause.FULL_DISK || cause == Cause.NO_INODES) {
            hit.forEach(cause.begin); // takes the manager's reserve too
          }
        }
        hit.forEach(cause.end);
        long ended = System.nanoTime();
        managers.forEach(manager ->
            Poller.await(manager + " accepts a change", RECOVERY, () -> write(manager, "eA==", 1)));
        Poller.await(
            "all nodes are Ready",
            RECOVERY,
            () ->
                leader
                    .host()
                    .swarm("node", "ls", "--format={{.Status}}")
                    .ok()
                    .lines()
                    .allMatch("Ready"::equals));
        cluster.create("everywhere", cluster.machines().size());
        cluster.awaitConvergence();
        assertEquals(
            List.of(), cluster.machines().stream().filter(node -> node.tasks().isEmpty()).toList());
        Duration took = Duration.ofNanos(System.nanoTime() - ended);
        lab.journal().step("recovered in " + took.toSeconds() + " s");
        assertTrue(took.compareTo(RECOVERY) < 0, cause + " took " + took);
        cluster.remove("everywhere");
        List<String> stored =
            leader.host().swarm("config", "ls", "--format={{.Name}}").ok().lines().toList();
        assertEquals(
            List.of(), acknowledged.stream().filter(name -> !stored.contains(name)).toList());
        leader
            .host()
            .swarm(Stream.concat(Stream.of("config", "rm"), stored.stream()).toArray(String[]::new))
            .ok();
        acknowledged.clear();
      }
    }
  }

  @Test
  void managerWithAFullDiskUsesItsReserveToAcceptChanges() {
    try (TestEnvironment lab = TestEnvironment.open("recovery-reserve")) {
      FaultTestNode manager = new FaultTestNode(lab.host("manager"), true);
      var _ = FaultTestCluster.start(List.of(manager), List.of());
      Path last = manager.host().file(manager.host().daemon().data() + "/swarm/manager/reserve-15");
      Poller.await("the reserve exists", RECOVERY, () -> last.toFile().length() > 0);
      manager.fillDisk();
      Poller.await(
          "the Raft log has failed",
          RECOVERY,
          () -> !write(manager, DATA, 1) || !Files.exists(last));
      Poller.await("the manager is back", RECOVERY, () -> write(manager, DATA, 1));
      assertTrue(manager.host().swarm("health").out().contains("ManagerDiskFull"));
    }
  }

  /** Returns whether all writes were acknowledged. Does not wait long for a manager that hangs. */
  private boolean write(FaultTestNode manager, String data, int count) {
    for (int i = 0; i < count; i++) {
      String name = "config-" + configs++;
      try {
        Path body =
            Files.writeString(
                manager.host().disk().resolve("body"),
                Json.object().put("Name", name).put("Data", data).toString());
        if (!ExternalCommands.run(
                List.of(
                    "curl",
                    "-fsm5",
                    "--unix-socket",
                    manager.host().daemon().url().replace("unix://", ""),
                    "--json",
                    "@" + body,
                    "http://localhost/configs/create"))
            .succeeded()) {
          return false;
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      acknowledged.add(name);
    }
    return true;
  }
}
