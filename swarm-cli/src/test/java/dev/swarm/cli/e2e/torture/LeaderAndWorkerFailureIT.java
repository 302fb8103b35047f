package dev.swarm.cli.e2e.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that a worker's tasks are rescheduled quickly if it fails together with the leader, but not
 * if its daemon merely restarts or it loses only the manager that it is connected to.
 */
@NeedsHosts
@FullSuiteOnly
final class LeaderAndWorkerFailureIT {
  /** Rescheduling takes under 8 s, but the machine may be busy. */
  private static final Duration RESCHEDULING_LIMIT = Duration.ofSeconds(24);

  /** Longer than any heartbeat timeout for a node that did not announce a restart. */
  private static final Duration BREAK = Duration.ofSeconds(10);

  private static final int REPLICAS = 5;

  @Test
  void tasksMoveIfWorkerFailsWithLeaderButNotIfItsDaemonRestarts() {
    try (TestEnvironment testEnvironment = TestEnvironment.open("lost-together")) {
      FaultTestCluster faultTestCluster = FaultTestCluster.start(testEnvironment);
      faultTestCluster.create("web", REPLICAS);
      faultTestCluster.awaitConvergence();
      FaultTestNode worker = faultTestCluster.machines().getLast();

      testEnvironment
          .journal()
          .step("the daemon of " + worker + " is stopped in good order for a while");
      List<RunningTask> before = worker.tasks().stream().sorted().toList();
      worker.host().daemon().stop();
      Poller.pause(BREAK);
      worker.start();
      faultTestCluster.awaitConvergence();
      assertEquals(before, worker.tasks().stream().sorted().toList());

      loseRelay(testEnvironment, faultTestCluster, worker);

      FaultTestNode leader = faultTestCluster.leader();
      testEnvironment
          .journal()
          .step(leader + ", which leads, and " + worker + " are cut off together");
      List<FaultTestNode> lost = List.of(leader, worker);
      List<FaultTestNode> others =
          faultTestCluster.machines().stream().filter(one -> !lost.contains(one)).toList();
      lost.forEach(one -> one.host().partition());
      Poller.await(
          "all run elsewhere",
          RESCHEDULING_LIMIT,
          () -> FaultTestCluster.runningSlots(others) == REPLICAS);
      lost.forEach(one -> one.host().heal());
      faultTestCluster.awaitConvergence();
    }
  }

  /**
   * Partitions the follower that forwards a worker's heartbeats, and checks that its tasks stay.
   */
  private static void loseRelay(
      TestEnvironment testEnvironment, FaultTestCluster faultTestCluster, FaultTestNode worker) {
    FaultTestNode leader = faultTestCluster.leader();
    FaultTestNode relay =
        faultTestCluster.managers().stream().filter(one -> one != leader).findFirst().orElseThrow();
    worker.host().swarm("join", "--rejoin", relay.host().address() + ":2377").ok();
    testEnvironment.journal().step(relay + ", which " + worker + " talks to, is cut off");
    List<RunningTask> before = worker.tasks();
    assertFalse(before.isEmpty());
    relay.host().partition();
    Poller.assertStaysTrue("its tasks run on", BREAK, () -> worker.tasks().containsAll(before));
    relay.host().heal();
    faultTestCluster.awaitConvergence();
  }
}
