package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@NeedsHosts
@FullSuiteOnly
final class ManagerFailoverIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** An election takes about a second, but the machine may be busy. */
  private static final Duration ELECTION_LIMIT = Duration.ofSeconds(30);

  @Test
  void clusterSurvivesPromotionFailoverDemotionAndQuorumLoss() {
    try (TestEnvironment testEnvironment = TestEnvironment.open("managers")) {
      Host first = testEnvironment.host("manager0");
      Host second = testEnvironment.host("manager1");
      Host third = testEnvironment.host("manager2");
      SwarmDriver swarm = SwarmDriver.init(first);

      testEnvironment.journal().step("a snapshot from before the others were managers");
      takeSnapshot(first);

      testEnvironment.journal().step("a manager joins by token, a worker is promoted");
      joinAsManager(swarm, first, second);
      swarm.join(third);
      third.swarm("node", "ls").assertRejected("not a swarm manager");
      first.swarm("node", "promote", third.name()).ok();
      awaitManagers(first, "manager0 Leader", "manager1 Reachable", "manager2 Reachable");
      swarm.createIdle("idle", 3);

      testEnvironment.journal().step("any manager answers and decides, whoever leads");
      assertEquals("3/3", SwarmDriver.of(second).replicas("idle"));
      second.swarm("service", "scale", "-d", "idle=4").ok();
      SwarmDriver.of(third).awaitReplicas("idle", 4);

      testEnvironment.journal().step("the leader loses power");
      first.powerOff();
      SwarmDriver left = SwarmDriver.of(second);
      Poller.await(
          "another leads", ELECTION_LIMIT, () -> second.daemon().docker("node", "ls").succeeded());
      left.awaitStatus(first, "Down");
      left.awaitReplicas("idle", 4);
      assertEquals(0, left.count("idle", first));
      awaitManager(second, "manager0 Unreachable");

      testEnvironment.journal().step("it comes back as one of them");
      first.powerOn();
      first.engine().start();
      first.daemon().start();
      left.awaitReady(first);
      awaitManager(second, "manager0 Reachable");
      assertEquals("4/4", SwarmDriver.of(first).replicas("idle"));

      testEnvironment.journal().step("demoted and at once promoted it is one of them again");
      second.swarm("node", "demote", first.name()).ok();
      Poller.await(
          "the wish is taken",
          LIMIT,
          () -> second.swarm("node", "promote", first.name()).succeeded());
      Poller.await("it manages", LIMIT, () -> first.daemon().docker("node", "ls").succeeded());
      awaitManager(second, "manager0 Reachable");

      testEnvironment.journal().step("a leader is demoted: another takes over, and it works on");
      Host leader = leader(second, first, second, third);
      Host other = leader == second ? third : second;
      leader.swarm("node", "demote", leader.name()).ok();
      Poller.await(
          leader + " is a worker",
          LIMIT,
          () -> leader.swarm("node", "ls").err().contains("not a swarm manager"));
      SwarmDriver of = SwarmDriver.of(other);
      of.awaitReady(leader);
      assertEquals(2, managers(other).size());
      other.swarm("node", "rm", "--force", leader.name()).ok();
      of.awaitReplicas("idle", 4);

      testEnvironment
          .journal()
          .step("two managers: one lost is too many, and a new cluster can be forced");
      Host survivor = leader == first ? third : first;
      other.powerOff();
      Poller.await(
          "no leader",
          LIMIT,
          () -> survivor.swarm("service", "ls").err().contains("does not have a leader"));
      survivor.swarm("init", "--force-new-cluster", "--advertise-addr", survivor.address()).ok();
      SwarmDriver alone = SwarmDriver.of(survivor);
      alone.awaitStatus(other, "Down");
      alone.awaitReplicas("idle", 4);
      assertEquals(List.of(survivor.name() + " Leader"), managers(survivor));
    }
  }

  /** Makes the manager write a Raft snapshot now, and no other for a long time. */
  private static void takeSnapshot(Host manager) {
    manager.swarm("update", "--snapshot-interval", "2").ok();
    for (String label : List.of("a", "b", "c", "d")) {
      manager.swarm("node", "update", "--label-add", label, manager.name()).ok();
    }
    Poller.await("a snapshot is written", LIMIT, () -> hasSnapshot(manager.daemon().data()));
    manager.swarm("update", "--snapshot-interval", "100000").ok();
  }

  /** Ignores the snapshot at entry 0, with which every swarm starts. */
  private static boolean hasSnapshot(Path data) {
    try (Stream<Path> files = Files.walk(data.resolve("swarm/manager"))) {
      return files.anyMatch(
          file -> file.getFileName().toString().matches("snapshot-(?!0+-)[0-9a-f]+-[0-9a-f]+"));
    } catch (IOException | UncheckedIOException e) {
      return false; // a file was renamed during the walk
    }
  }

  private static void joinAsManager(SwarmDriver swarm, Host manager, Host joining) {
    joining.engine().start();
    joining.daemon().start();
    String token = manager.swarm("join-token", "-q", "manager").line();
    CommandResult joined = joining.swarm("join", "--token", token, swarm.endpoint());
    assertEquals("This node joined a swarm as a manager.", joined.line());
    swarm.awaitReady(joining);
  }

  private static List<String> managers(Host asked) {
    return asked
        .daemon()
        .docker("node", "ls", "--format", "{{.Hostname}} {{.ManagerStatus}}")
        .ok()
        .lines()
        .filter(line -> !line.endsWith(" "))
        .sorted()
        .toList();
  }

  private static void awaitManagers(Host asked, String... wanted) {
    Poller.await("managers", LIMIT, () -> managers(asked).equals(List.of(wanted)));
  }

  private static void awaitManager(Host asked, String wanted) {
    Poller.await(wanted, LIMIT, () -> managers(asked).contains(wanted));
  }

  private static Host leader(Host asked, Host... all) {
    String name =
        managers(asked).stream()
            .filter(line -> line.endsWith(" Leader"))
            .map(line -> line.split(" ", 2)[0])
            .findFirst()
            .orElseThrow();
    for (Host host : all) {
      if (host.name().equals(name)) {
        return host;
      }
    }
    throw new AssertionError(name);
  }
}
