package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Rebalances a service and runs a system service on both Docker Engine versions. */
@NeedsHosts
@FullSuiteOnly
final class RebalanceIT {
  private static final String IDLE = "trap 'exit 0' TERM; sleep 3600 & wait";

  private final TestEnvironment environment = TestEnvironment.open("rebalance");
  private final Host manager = environment.host("manager0");
  private final Host older = environment.host("stock0");
  private final Host newer = environment.host("stock1");
  private final SwarmDriver swarm = SwarmDriver.of(manager);

  @AfterEach
  void close() {
    environment.close();
  }

  @Test
  void replicasSpreadToNewNodesAndSystemTasksOutliveADrain() {
    SwarmDriver.init(manager);
    create("--name web --replicas 3 --update-order start-first");
    swarm.awaitReplicas("web", 3);
    older.engine().of(EngineKind.STOCK);
    swarm.joinDockerEngine(older);
    swarm.joinDockerEngine(newer);

    assertTrue(run("rebalance --dry-run").endsWith("Would move 2 tasks."));
    assertTrue(run("rebalance").endsWith("Moved 2 tasks."));
    SwarmDriver.awaitContainers(Map.of(manager, 1, older, 1, newer, 1));
    assertEquals("No tasks to move.", run("rebalance"));

    create("--name logs --system");
    swarm.awaitReplicas("logs", 3);
    run("node drain --wait " + older.name());
    List<String> system = older.engine().tasks();
    assertEquals(1, system.size());
    assertTrue(run("service restart logs --node " + older.name()).endsWith("Restarted 1 task."));
    assertNotEquals(system, older.engine().tasks());
    swarm.awaitReplicas("logs", 3);

    manager
        .daemon()
        .docker("service", "update", "-d", "--label-add", "dev.swarm.rebalance-after=5s", "web")
        .ok();
    swarm.availability(older, "active");
    SwarmDriver.awaitContainers(Map.of(manager, 2, older, 2, newer, 2));

    manager.daemon().docker("service", "rm", "logs").assertRejected("it is a system service");
    run("service rm --force logs");
    SwarmDriver.awaitContainers(Map.of(manager, 1, older, 1, newer, 1));
  }

  private void create(String flags) {
    String command =
        "service create -d --no-resolve-image --update-monitor 1s " + flags + " busybox sh -c";
    manager
        .swarm(Stream.concat(Stream.of(command.split(" ")), Stream.of(IDLE)).toArray(String[]::new))
        .ok();
  }

  private String run(String command) {
    String output = manager.swarm(command.split(" ")).ok().strip();
    environment.journal().step(command + "\n" + output);
    return output;
  }
}
