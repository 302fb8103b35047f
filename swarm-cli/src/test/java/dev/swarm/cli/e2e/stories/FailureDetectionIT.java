package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Tests which failures make the leader mark a native or a Docker Engine worker Down. */
@NeedsHosts
@FullSuiteOnly
final class FailureDetectionIT {
  private static final Duration BRIEF_PARTITION = Duration.ofSeconds(2);

  /** Prints the answers on one connection, and exits if that connection breaks. */
  private static final String ECHO_CLIENT =
      """
      until exec 3<>/dev/tcp/$0/8080; do sleep 0.2; done
      while echo ping >&3 && read -r line <&3; do echo "$line"; sleep 0.2; done
      """;

  private TestEnvironment testEnvironment;
  private Host manager;
  private Host nativeWorker;
  private Host dockerWorker;
  private SwarmDriver swarm;

  @BeforeEach
  void runTwoTasksOnEachWorker(TestInfo test) {
    testEnvironment =
        TestEnvironment.open("failure-detection-" + test.getTestMethod().orElseThrow().getName());
    manager = testEnvironment.host("manager0");
    nativeWorker = testEnvironment.host("worker0");
    dockerWorker = testEnvironment.host("stock0");
    swarm = SwarmDriver.init(manager);
    swarm.join(nativeWorker);
    swarm.joinDockerEngine(dockerWorker);
    swarm.availability(manager, "drain");
    swarm.createIdle("idle", 4);
    assertEquals(2, swarm.count("idle", nativeWorker));
    assertEquals(2, swarm.count("idle", dockerWorker));
  }

  @AfterEach
  void powerOff() {
    testEnvironment.close();
  }

  @Test
  @Tag("alone") // the partitions end shortly before the heartbeat timeouts
  void briefPartitionMovesNothing() {
    for (Host worker : List.of(nativeWorker, dockerWorker)) {
      testEnvironment.journal().step("brief partition of " + worker);
      List<String> before = swarm.placement("idle");
      List<String> containers = worker.engine().tasks();
      worker.partition();
      Poller.pause(BRIEF_PARTITION);
      worker.heal();
      // Longer than any heartbeat gap that such a partition causes.
      assertNothingMoves(before, Duration.ofSeconds(10));
      assertEquals(containers, worker.engine().tasks());
    }
  }

  @Test
  void outageKeepsSlowlyStartingTaskItsConnectionAndAJob() throws IOException {
    swarm.scale("idle", 0);
    for (Host worker : List.of(nativeWorker, dockerWorker)) {
      testEnvironment.journal().step("outage of " + worker);
      List.of(manager, nativeWorker, dockerWorker)
          .forEach(node -> swarm.availability(node, node == worker ? "active" : "pause"));
      startEchoAndJob(worker);
      List<String> containers = worker.engine().tasks();
      swarm.availability(manager, "active");
      Path answers = manager.log("answers-of-" + worker);
      Process client =
          manager.start(List.of("bash", "-c", ECHO_CLIENT, manager.address()), Map.of(), answers);
      Poller.await(
          "the task answers", SwarmDriver.LIMIT, () -> Files.readString(answers).contains("ping"));

      worker.partition();
      SwarmDriver.awaitContainers(Map.of(manager, 1));
      assertEquals("0/1", swarm.replicas("echo"));
      int answered = Files.readAllLines(answers).size();
      worker.heal();

      swarm.awaitReplicas("echo", 1);
      Poller.await(
          "the connection resumes",
          SwarmDriver.LIMIT,
          () -> Files.readAllLines(answers).size() > answered + 5);
      SwarmDriver.awaitContainers(Map.of(manager, 0));
      assertEquals(containers, worker.engine().tasks());
      assertEquals(1, manager.swarm("service", "ps", "-q", "job").ok().lines().count());
      client.destroy();
      manager.swarm("service", "rm", "echo", "job").ok();
    }
  }

  /** Only the first task of the echo service becomes healthy. */
  private void startEchoAndJob(Host worker) {
    SwarmDriver.awaitContainers(Map.of(worker, 0));
    String create = "service create -d --stop-grace-period 1s ";
    manager
        .swarm(
            (create
                    + "--name echo -p 8080:80 --health-cmd cat</ready --health-interval 1s"
                    + " --health-retries 999 busybox nc -ll -p 80 -e cat")
                .split(" "))
        .ok();
    SwarmDriver.awaitContainers(Map.of(worker, 1));
    worker.docker("exec", worker.docker("ps", "-q").line(), "touch", "/ready").ok();
    manager
        .swarm((create + "--name job --mode replicated-job busybox sleep 100000").split(" "))
        .ok();
    SwarmDriver.awaitContainers(Map.of(worker, 2));
    swarm.awaitReplicas("echo", 1);
  }

  @Test
  void frozenManagerMovesNothing() {
    for (int seconds : new int[] {1, 3, 20}) {
      testEnvironment.journal().step("the only manager is frozen for " + seconds + " s");
      List<String> before = swarm.placement("idle");
      manager.daemon().freezeFor(Duration.ofSeconds(seconds));
      assertNothingMoves(before, Duration.ofSeconds(15));
      assertFalse(
          manager.run("grep", "no longer leads", manager.log("swarm").toString()).succeeded(),
          "a sole manager must not step down");
    }
  }

  @Test
  void powerLossAndLongPartitionMoveTasks() {

    testEnvironment.journal().step("the native worker loses power");
    losePower(nativeWorker, Duration.ofSeconds(12));
    nativeWorker.powerOn();
    nativeWorker.engine().start();
    nativeWorker.daemon().start();
    swarm.awaitReady(nativeWorker);

    testEnvironment.journal().step("after a long partition, the replaced tasks stop");
    spread();
    SwarmDriver.awaitContainers(Map.of(nativeWorker, 2, dockerWorker, 2));
    nativeWorker.partition();
    swarm.awaitStatus(nativeWorker, "Down");
    Poller.await("all moved", SwarmDriver.LIMIT, () -> swarm.count("idle", dockerWorker) == 4);
    assertEquals(2, nativeWorker.engine().tasks().size(), "partitioned containers keep running");
    nativeWorker.heal();
    swarm.awaitReady(nativeWorker);
    SwarmDriver.awaitContainers(Map.of(nativeWorker, 0, dockerWorker, 4));

    testEnvironment.journal().step("the Docker Engine worker loses power");
    spread();
    losePower(dockerWorker, Duration.ofSeconds(20));
  }

  /** Recreates the tasks so that each of the two workers has two. */
  private void spread() {
    swarm.scale("idle", 0);
    // A new task avoids the node on which its slot's previous task is still stopping.
    Poller.await(
        "all tasks are removed",
        SwarmDriver.LIMIT,
        () -> manager.daemon().docker("service", "ps", "-q", "idle").ok().isBlank());
    swarm.scale("idle", 4);
  }

  private void assertNothingMoves(List<String> placement, Duration time) {
    Poller.assertStaysTrue(
        "no task moves",
        time,
        () -> {
          assertEquals("Ready", swarm.status(nativeWorker));
          assertEquals("Ready", swarm.status(dockerWorker));
          assertEquals(placement, swarm.placement("idle"));
          return true;
        });
  }

  /**
   * @param limit about four heartbeat timeouts, because the machine may be busy
   */
  private void losePower(Host worker, Duration limit) {
    assertEquals(2, swarm.count("idle", worker));
    worker.powerOff();
    Poller.await(worker + " is Down", limit, () -> swarm.status(worker).equals("Down"));
    Poller.await(
        "four tasks run elsewhere",
        limit,
        () -> {
          List<String> tasks = swarm.placement("idle");
          return tasks.size() == 4 && tasks.stream().noneMatch(t -> t.endsWith(" " + worker));
        });
  }
}
