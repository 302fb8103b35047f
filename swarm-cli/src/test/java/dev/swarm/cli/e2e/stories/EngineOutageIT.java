package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A worker's engine fails while its daemon keeps sending heartbeats. */
@NeedsHosts
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@FullSuiteOnly
final class EngineOutageIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final String UNKNOWN = "the container engine of node worker does not respond";

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("engine-outage");
  private final Host manager = lab.host("manager");
  private final Host worker = lab.host("worker");
  private final SwarmDriver swarm = SwarmDriver.of(manager);

  @Test
  void stoppedEngineGivesUpEveryTaskWithoutLocalData() {
    stopEngine();
  }

  @Test
  void stoppedInstalledEngineGivesUpEveryTaskWithoutLocalData() {
    worker.engine().of(EngineKind.STOCK);
    stopEngine();
  }

  private void stopEngine() {
    startServicesOnWorker();

    worker.engine().stop();
    awaitRunning("web", manager);
    awaitRunning("single", manager);
    assertEquals("0/1", swarm.replicas("db"));
    assertEquals(0, swarm.count("db", manager));

    worker.engine().startAgain();
    awaitRunning("db", worker);
    SwarmDriver.awaitContainers(Map.of(manager, 2, worker, 1));
  }

  @Test
  void containersThatOutliveTheirEngineGiveUpOnlyStatelessReplicas() {
    worker.engine().with("--live-restore");
    startServicesOnWorker();
    assertOnlyWebMoves(worker.engine()::kill, worker.engine()::startAgain);
  }

  @Test
  void hungEngineGivesUpOnlyStatelessReplicas() {
    startServicesOnWorker();
    ProcessHandle engine = ProcessHandle.of(worker.engine().pid()).orElseThrow();
    // The engine's parent, nsenter, stops itself when its child stops. Continuing it resumes both.
    ProcessHandle parent = engine.parent().orElseThrow();
    assertOnlyWebMoves(() -> signal("-STOP", engine), () -> signal("-CONT", parent));
  }

  private void assertOnlyWebMoves(Runnable fault, Runnable repair) {
    List<String> kept = List.of("single", "db");
    List<String> before = kept.stream().map(this::taskIds).toList();

    fault.run();
    try {
      awaitRunning("web", manager);
      for (String service : kept) {
        assertEquals("0/1", swarm.replicas(service));
        String tasks = run("service ps --no-trunc " + service);
        assertTrue(tasks.contains(UNKNOWN), tasks);
      }
    } finally {
      repair.run();
    }

    kept.forEach(service -> swarm.awaitReplicas(service, 1));
    SwarmDriver.awaitContainers(Map.of(manager, 1, worker, 2));
    assertEquals(before, kept.stream().map(this::taskIds).toList());
  }

  private void startServicesOnWorker() {
    SwarmSetup.start(manager, worker);
    swarm.availability(manager, "pause");
    create("web");
    create("single --on-disconnect stop=30s");
    create("db --mount source=data,target=/data");
    List.of("web", "single", "db").forEach(service -> awaitRunning(service, worker));
    swarm.availability(manager, "active");
  }

  private void create(String nameAndFlags) {
    run("service create -d --stop-grace-period 1s --name " + nameAndFlags + " busybox sleep 9999");
  }

  private void awaitRunning(String service, Host node) {
    Poller.await(service + " runs on " + node, LIMIT, () -> swarm.count(service, node) == 1);
  }

  private String taskIds(String service) {
    return run("service ps -q " + service);
  }

  private static void signal(String signal, ProcessHandle process) {
    ExternalCommands.run(List.of("kill", signal, Long.toString(process.pid()))).ok();
  }

  private String run(String line) {
    return manager.swarm(line.split(" ")).ok();
  }
}
