package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@NeedsHosts
@Tag("alone") // a 2 s partition is within half a second of the heartbeat timeout
final class FailureDetectionIT {
  private static final Duration BRIEF_PARTITION = Duration.ofSeconds(2);

  /** The factor by which a measurement may exceed its target, since the machine may be busy. */
  private static final int SLACK = 4;

  @Test
  void workerFailureReschedulesTasksButBriefPartitionDoesNot() {
    try (TestEnvironment testEnvironment = TestEnvironment.open("failure-detection")) {
      Host manager = testEnvironment.host("manager0");
      Host ours = testEnvironment.host("worker0");
      Host stock = testEnvironment.host("stock0");
      SwarmDriver swarm = SwarmDriver.init(manager);
      swarm.join(ours);
      swarm.joinDockerEngine(stock);
      swarm.availability(manager, "drain");
      swarm.createIdle("idle", 4);
      assertEquals(2, swarm.count("idle", ours));
      assertEquals(2, swarm.count("idle", stock));

      testEnvironment.journal().step("cuts of 2 s, of ours and of the stock engine");
      assertBriefPartitionMovesNothing(testEnvironment, swarm, ours);
      assertBriefPartitionMovesNothing(testEnvironment, swarm, stock);

      testEnvironment.journal().step("the only manager is held up");
      for (int seconds : new int[] {1, 3, 20}) {
        assertFrozenManagerMovesNothing(
            testEnvironment, swarm, manager, Duration.ofSeconds(seconds), List.of(ours, stock));
      }

      // Measured before the long partition, after which the node's timeout is extended.
      testEnvironment.journal().step("loss of power of ours");
      lose(
          testEnvironment, swarm, ours, "our worker", Duration.ofSeconds(3), Duration.ofSeconds(5));
      ours.powerOn();
      ours.engine().start();
      ours.daemon().start();
      swarm.awaitReady(ours);

      testEnvironment.journal().step("a long cut of ours: what was replaced is stopped after it");
      spread(swarm, manager);
      SwarmDriver.awaitContainers(Map.of(ours, 2, stock, 2));
      assertLongPartitionMovesTasks(swarm, ours, stock);

      testEnvironment.journal().step("loss of power of the stock engine");
      spread(swarm, manager);
      lose(
          testEnvironment,
          swarm,
          stock,
          "stock worker",
          Duration.ofSeconds(5),
          Duration.ofSeconds(7));
    }
  }

  /** Recreates the tasks so that each of the two workers has two. */
  private static void spread(SwarmDriver swarm, Host manager) {
    swarm.scale("idle", 0);
    // A new task avoids the node on which its slot's previous task is still stopping.
    Poller.await(
        "all tasks are removed",
        SwarmDriver.LIMIT,
        () -> manager.swarm("service", "ps", "-q", "idle").ok().isBlank());
    swarm.scale("idle", 4);
  }

  private static void assertBriefPartitionMovesNothing(
      TestEnvironment testEnvironment, SwarmDriver swarm, Host worker) {
    List<String> before = swarm.placement("idle");
    List<String> containers = worker.engine().tasks();
    worker.partition();
    Poller.pause(BRIEF_PARTITION);
    worker.heal();
    // Longer than any heartbeat gap that such a partition causes.
    Poller.assertStaysTrue(
        "nothing moves after a cut of " + worker,
        Duration.ofSeconds(10),
        () -> {
          assertEquals("Ready", swarm.status(worker));
          assertEquals(before, swarm.placement("idle"));
          return true;
        });
    assertEquals(containers, worker.engine().tasks());
    testEnvironment
        .journal()
        .step("a cut of " + BRIEF_PARTITION.toSeconds() + " s of " + worker + " moved nothing");
  }

  private static void assertFrozenManagerMovesNothing(
      TestEnvironment testEnvironment,
      SwarmDriver swarm,
      Host manager,
      Duration length,
      List<Host> workers) {
    List<String> before = swarm.placement("idle");
    manager.daemon().freezeFor(length);
    Poller.assertStaysTrue(
        "nothing moves after the manager was held up",
        Duration.ofSeconds(15),
        () -> {
          workers.forEach(worker -> assertEquals("Ready", swarm.status(worker)));
          assertEquals(before, swarm.placement("idle"));
          return true;
        });
    assertFalse(
        manager.run("grep", "no longer leads", manager.log("swarm").toString()).succeeded(),
        "who leads alone has nobody to step down for");
    testEnvironment
        .journal()
        .step("a manager held up for " + length.toSeconds() + " s moved nothing");
  }

  private static void assertLongPartitionMovesTasks(SwarmDriver swarm, Host ours, Host stock) {
    ours.partition();
    swarm.awaitStatus(ours, "Down");
    Poller.await("all moved", SwarmDriver.LIMIT, () -> swarm.count("idle", stock) == 4);
    assertEquals(2, ours.engine().tasks().size(), "containers run on behind the cut");
    ours.heal();
    swarm.awaitReady(ours);
    SwarmDriver.awaitContainers(Map.of(ours, 0, stock, 4));
  }

  private static void lose(
      TestEnvironment testEnvironment,
      SwarmDriver swarm,
      Host worker,
      String kind,
      Duration down,
      Duration elsewhere) {
    assertEquals(2, swarm.count("idle", worker));
    long start = System.nanoTime();
    worker.powerOff();
    swarm.awaitStatus(worker, "Down");
    Duration toDown = Duration.ofNanos(System.nanoTime() - start);
    Poller.await(
        "four tasks run elsewhere",
        SwarmDriver.LIMIT,
        () -> {
          List<String> tasks = swarm.placement("idle");
          return tasks.size() == 4 && tasks.stream().noneMatch(t -> t.endsWith(" " + worker));
        });
    Duration toRunning = Duration.ofNanos(System.nanoTime() - start);
    testEnvironment.journal().measurement(kind + ", power cut to Down", toDown, down);
    testEnvironment
        .journal()
        .measurement(kind + ", power cut to tasks Running elsewhere", toRunning, elsewhere);
    assertTrue(toDown.compareTo(down.multipliedBy(SLACK)) < 0, "Down after " + toDown);
    assertTrue(
        toRunning.compareTo(elsewhere.multipliedBy(SLACK)) < 0, "elsewhere after " + toRunning);
  }
}
