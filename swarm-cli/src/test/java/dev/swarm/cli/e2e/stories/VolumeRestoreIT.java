package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs Postgres and a scheduled backup job on three managers with both Docker Engine versions. Each
 * node is drained in turn, and then the swarm is restored from a backup that predates the drains.
 */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
final class VolumeRestoreIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final String POSTGRES = "postgres:15";
  private static final String DATA = "/var/lib/postgresql/data";

  /**
   * Prints its start time and the stage that its archive holds. It also succeeds on an empty
   * volume.
   */
  private static final String BACKUP =
      "t=$(busybox date +%s); echo $t $(busybox tar -cC /data stage global | busybox tar -xO"
          + " stage)";

  private final TestEnvironment environment = TestEnvironment.open("volume-restore");
  private final Host first = environment.host("manager0");
  private final Host second = environment.host("manager1");
  private final Host third = environment.host("manager2");
  private final List<Host> managers = List.of(first, second, third);

  /** When Postgres had written each stage's number to the volume. */
  private final List<Instant> stages = new ArrayList<>();

  @AfterEach
  void close() {
    try (environment) {
      first.daemon().docker("service", "ps", "--no-trunc", "db", "backup");
    }
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void noRowIsLostAndEveryRunSavesCurrentData() {
    PostgresLoad database = start();
    String backup = "--key-file %1$s/key %1$s/swarm.backup".formatted(environment.directory());
    swarm(first, "backup " + backup);

    drain(first, second, third, database);
    drain(second, third, first, database);
    drain(third, second, first, database);

    environment.journal().step("restore on the node that has the oldest copy");
    managers.forEach(node -> swarm(node, "leave --force"));
    swarm(first, "restore --advertise-addr %s %s".formatted(first.address(), backup));
    joinOthers();
    swarm(first, "restore --finish --force");
    assertCurrentOn(second, database);
    assertTrue(
        swarm(first, "volume ls --format {{.Node}}={{.State}}").contains(second + "=Current"));
  }

  private PostgresLoad start() {
    second.engine().of(EngineKind.STOCK);
    Concurrently.forEach(
        managers,
        node -> {
          node.engine().start();
          node.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1").start();
        });
    RealImages.postgres(POSTGRES, managers);
    // A node that is marked Down fails its move, which must not happen on a busy test machine.
    swarm(first, "init --dispatcher-heartbeat 15s --advertise-addr " + first.address());
    first.daemon().swarmWithInput(PostgresLoad.PASSWORD, "secret", "create", "password", "-").ok();
    swarm(
        first,
        "service create --detach --no-resolve-image --name db --stop-signal SIGINT"
            + " --stop-grace-period 1m --publish mode=host,published=5432,target=5432 --secret"
            + " password --env POSTGRES_PASSWORD_FILE=/run/secrets/password --mount"
            + " source=pgdata,target="
            + DATA,
        POSTGRES);
    PostgresLoad database = new PostgresLoad(environment.host("client"), first, managers, 4);
    joinOthers();
    beginStage(first, database);
    swarm(
        first,
        "service create --detach --no-resolve-image --name backup --mode replicated-job --mount"
            + " source=pgdata,target=/data,readonly",
        "--schedule=* * * * *",
        "busybox",
        "sh",
        "-c",
        BACKUP);
    assertCurrentOn(first, database);
    return database;
  }

  private void joinOthers() {
    String token = swarm(first, "join-token -q manager").strip();
    for (Host node : List.of(second, third)) {
      swarm(node, "join --token", token, SwarmDriver.of(first).endpoint());
    }
  }

  private void drain(Host source, Host destination, Host other, PostgresLoad database) {
    environment.journal().step("drain " + source);
    setAvailability(other, "pause");
    swarm(first, "node drain --move-volumes --wait " + source);
    List.of(source, other).forEach(node -> setAvailability(node, "active"));
    assertCurrentOn(destination, database);
  }

  private void setAvailability(Host node, String availability) {
    first.daemon().docker("node", "update", "--availability", availability, node.name()).ok();
  }

  private void beginStage(Host server, PostgresLoad database) {
    // The rename keeps a concurrent run from reading an empty file.
    database.query(
        server,
        "COPY (SELECT %d) TO PROGRAM 'cat >next && busybox mv next stage'"
            .formatted(stages.size() + 1));
    stages.add(Instant.now());
  }

  private void assertCurrentOn(Host server, PostgresLoad database) {
    database.assertCompleteAndWritableOn(server);
    beginStage(server, database);
    Poller.await(
        "a run saves stage " + stages.size(),
        LIMIT,
        () -> {
          first.swarm("service", "run", "--wait", "backup"); // rejected during a scheduled run
          return runs(server).anyMatch(run -> run.endsWith(" " + stages.size()));
        });
    managers.stream().flatMap(VolumeRestoreIT::runs).forEach(this::assertSavedCurrentData);
  }

  private void assertSavedCurrentData(String run) {
    String[] timeAndStage = run.split(" ", -1);
    assertEquals(2, timeAndStage.length, "a run saved an empty volume");
    Instant start = Instant.ofEpochSecond(Long.parseLong(timeAndStage[0]));
    long due = stages.stream().filter(start::isAfter).count();
    assertTrue(Long.parseLong(timeAndStage[1]) >= due, "run " + run + " missed stage " + due);
  }

  private static Stream<String> runs(Host node) {
    return node.docker("ps", "-aq", "--filter=label=com.docker.swarm.service.name=backup")
        .ok()
        .lines()
        .flatMap(container -> node.docker("logs", container).out().lines());
  }

  private static String swarm(Host node, String words, String... more) {
    return node.swarm(
            Stream.concat(Stream.of(words.split(" ")), Stream.of(more)).toArray(String[]::new))
        .ok();
  }
}
