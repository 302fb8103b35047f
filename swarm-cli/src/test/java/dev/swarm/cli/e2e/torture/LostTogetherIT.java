package dev.swarm.cli.e2e.torture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.Lab;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Until;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that a worker's tasks are rescheduled quickly if it fails together with the leader, but not
 * if its daemon merely restarts or it loses only the manager that it is connected to.
 */
@NeedsHosts
final class LostTogetherIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration ELSEWHERE = Duration.ofSeconds(8);

  /** The factor by which a measurement may exceed its target, since the machine may be busy. */
  private static final int SLACK = 3;

  /** Longer than any heartbeat timeout for a node that did not announce a restart. */
  private static final Duration BREAK = Duration.ofSeconds(10);

  private static final int REPLICAS = 5;

  @Test
  void tasksMoveIfWorkerFailsWithLeaderButNotIfItsDaemonRestarts() {
    try (Lab lab = Lab.open("lost-together")) {
      Cluster cluster = Cluster.start(lab);
      cluster.create("web", REPLICAS);
      cluster.awaitRest();
      Machine worker = cluster.machines().getLast();

      lab.journal().step("the daemon of " + worker + " is stopped in good order for a while");
      List<RunningTask> before = worker.tasks().stream().sorted().toList();
      worker.host().daemon().stop();
      Until.pause(BREAK);
      worker.start();
      cluster.awaitRest();
      assertEquals(before, worker.tasks().stream().sorted().toList());

      loseRelay(lab, cluster, worker);

      Machine leader = cluster.leader();
      lab.journal().step(leader + ", which leads, and " + worker + " are cut off together");
      List<Machine> lost = List.of(leader, worker);
      List<Machine> others =
          cluster.machines().stream().filter(one -> !lost.contains(one)).toList();
      long start = System.nanoTime();
      lost.forEach(one -> one.host().cut());
      Until.holds("all run elsewhere", LIMIT, () -> slots(others) == REPLICAS);
      Duration elsewhere = Duration.ofNanos(System.nanoTime() - start);
      lab.journal().figure("leader and worker lost to tasks elsewhere", elsewhere, ELSEWHERE);
      lost.forEach(one -> one.host().heal());
      cluster.awaitRest();
      assertTrue(elsewhere.compareTo(ELSEWHERE.multipliedBy(SLACK)) < 0, elsewhere::toString);
    }
  }

  /**
   * Partitions the follower that forwards a worker's heartbeats, and checks that its tasks stay.
   */
  private static void loseRelay(Lab lab, Cluster cluster, Machine worker) {
    Machine leader = cluster.leader();
    Machine relay =
        cluster.managers().stream().filter(one -> one != leader).findFirst().orElseThrow();
    worker.host().swarm("join", "--rejoin", relay.host().address() + ":2377").ok();
    lab.journal().step(relay + ", which " + worker + " talks to, is cut off");
    List<RunningTask> before = worker.tasks();
    assertFalse(before.isEmpty());
    relay.host().cut();
    Until.stays("its tasks run on", BREAK, () -> worker.tasks().containsAll(before));
    relay.host().heal();
    cluster.awaitRest();
  }

  private static long slots(List<Machine> machines) {
    return machines.stream()
        .flatMap(one -> one.tasks().stream())
        .map(RunningTask::slot)
        .distinct()
        .count();
  }
}
