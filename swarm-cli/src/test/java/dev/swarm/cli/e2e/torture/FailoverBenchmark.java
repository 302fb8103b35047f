package dev.swarm.cli.e2e.torture;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;

import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.LatencyRecorder;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Measures how long a cluster takes to recover from the loss of the leader, alone or with a worker.
 */
@NeedsHosts
final class FailoverBenchmark {
  private static final int REPLICAS = 5;
  private static final int ELECTIONS = 5;

  /** For 5 s after an election, followers detect a lost leader more slowly. */
  private static final Duration AFTER_ELECTION = Duration.ofSeconds(6);

  @Test
  void leaderIsPartitionedAloneAndWithAWorker() throws Exception {
    try (TestEnvironment testEnvironment = TestEnvironment.open("failover-leader")) {
      FaultTestCluster cluster = FaultTestCluster.start(testEnvironment);
      cluster.create("web", REPLICAS);
      cluster.awaitConvergence();

      List<FaultTestNode> lost = List.of(cluster.leader(), cluster.machines().getLast());
      List<FaultTestNode> others =
          cluster.machines().stream().filter(one -> !lost.contains(one)).toList();
      lost.forEach(one -> one.host().partition());
      Duration rescheduling =
          Poller.await(
              "all run elsewhere", LIMIT, () -> FaultTestCluster.runningSlots(others) == REPLICAS);
      lost.forEach(one -> one.host().heal());
      testEnvironment
          .journal()
          .measurement(
              "from the loss of the leader and a worker until their tasks run elsewhere",
              rescheduling,
              Duration.ofSeconds(8));

      LatencyRecorder outage = new LatencyRecorder();
      for (int i = 0; i < ELECTIONS; i++) {
        cluster.awaitConvergence();
        Poller.pause(AFTER_ELECTION);
        FaultTestNode leader = cluster.leader();
        Host follower =
            cluster.managers().stream().filter(one -> one != leader).toList().getFirst().host();
        String[] write = {"node", "update", "--label-add", "round=" + i, follower.name()};
        leader.host().partition();
        outage.measure(
            () -> Poller.await("a write", LIMIT, () -> follower.swarm(write).succeeded()));
        leader.host().heal();
      }
      testEnvironment
          .journal()
          .measurement(
              "from the loss of the leader until a write succeeds, median",
              outage.median(),
              Duration.ofMillis(2500));
    }
  }
}
