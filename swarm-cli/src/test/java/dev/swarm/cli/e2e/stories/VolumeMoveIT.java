package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Moves the volume of a real Postgres under write load back and forth between both Docker Engine
 * versions, also while nodes lose power. No committed row may be lost. {@code
 * -Dswarm.volume.megabytes} sets the size of the database.
 */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
final class VolumeMoveIT {
  private static final int MEGABYTES = Integer.getInteger("swarm.volume.megabytes", 16);
  private static final Duration LIMIT = Duration.ofSeconds(180 + MEGABYTES / 2);
  private static final String POSTGRES = "postgres:15";

  private final TestEnvironment environment = TestEnvironment.open("volume-move");
  private final Host third = environment.host("manager0");
  private final Host older = environment.host("manager1");
  private final Host newer = environment.host("manager2");
  private final Host dockerWorker = environment.host("stock0");
  private final List<Host> managers = List.of(third, older, newer);
  private final SwarmDriver swarm = SwarmDriver.of(third);

  /** The node that has the database, and the only other node that can take it. */
  private Host source = older;

  private Host destination = newer;

  @AfterEach
  void close() {
    try (environment) {
      // Logs the final state, because only the log remains after a failed run.
      third.daemon().docker("service", "ps", "--no-trunc", "db");
    }
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void noCommittedRowIsLost() {
    startSwarm();
    PostgresLoad database = startDatabase();

    step("drain");
    assertFalse(shell("swarm whatif --drain " + source).out().contains("LEFT BEHIND"));
    drain();
    assertMoved(database);

    step("the source loses power during the copy");
    drainAndPowerOff(source, database);
    step("the destination loses power during the copy");
    drainAndPowerOff(destination, database);
    step("the leader loses power during the copy");
    drainAndPowerOff(leader(), database);

    step("volume move");
    assertContains(shell("swarm volume move pgdata " + destination).ok(), "Moved volume pgdata");
    assertMoved(database);

    exportAndImport(database);
    leaveDataAndReturn(database);

    step("a Docker Engine worker is refused");
    swarm.joinDockerEngine(dockerWorker);
    shell("swarm volume move --from %s pgdata %s".formatted(source, dockerWorker))
        .assertRejected(dockerWorker.name(), "Docker Engine");
    database.assertCompleteAndWritableOn(source);
  }

  private void startSwarm() {
    step("three managers");
    older.engine().of(EngineKind.STOCK);
    Concurrently.forEach(managers, VolumeMoveIT::start);
    // A node that is marked Down fails its move, which must not happen on a busy test machine.
    shell("swarm init --dispatcher-heartbeat 15s --advertise-addr " + third.address()).ok();
    String token = shell("swarm join-token -q manager").line();
    for (Host node : List.of(older, newer)) {
      node.swarm("join", "--token", token, swarm.endpoint()).ok();
    }
    awaitManagers();
    RealImages.postgres(POSTGRES, List.of(older, newer));
  }

  private static void start(Host node) {
    node.engine().start();
    node.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1").start();
  }

  private PostgresLoad startDatabase() {
    step("Postgres with " + MEGABYTES + " MB");
    setAvailability(third, "pause");
    setAvailability(destination, "pause");
    shell("echo " + PostgresLoad.PASSWORD + " | swarm secret create password -").ok();
    shell(
            """
            swarm service create --quiet --no-resolve-image --name db --stop-signal SIGINT \\
              --stop-grace-period 2m --publish mode=host,published=5432,target=5432 \\
              --secret password --env POSTGRES_PASSWORD_FILE=/run/secrets/password \\
              --mount source=pgdata,target=/var/lib/postgresql/data \\
            """
                + POSTGRES)
        .ok();
    setAvailability(destination, "active");
    PostgresLoad database =
        new PostgresLoad(environment.host("client"), source, List.of(older, newer), MEGABYTES);
    database.assertCompleteAndWritableOn(source);
    assertEquals(
        "Current", shell("swarm volume ls --size").table().cell("NAME", "pgdata", "STATE"));
    assertContains(shell("swarm volume inspect pgdata").ok(), source.name(), "\"db\"");
    return database;
  }

  private void drain() {
    String output = shell("swarm node drain --wait " + source).ok();
    assertContains(output, "volume pgdata: moved to " + destination, "is drained");
  }

  /** Checks the result of a move, and prepares the move back. */
  private void assertMoved(PostgresLoad database) {
    Host left = source;
    source = destination;
    destination = left;
    database.assertCompleteAndWritableOn(source);
    assertEquals(List.of(), left.engine().tasks());
    assertCopies(source + " Current", left + " Left behind");
    shell("swarm volume rm --node %s pgdata".formatted(left)).ok();
    assertEquals("", left.docker("volume", "ls", "-q").line());
    setAvailability(left, "active");
  }

  private void drainAndPowerOff(Host victim, PostgresLoad database) {
    Host survivor = victim.equals(third) ? source : third;
    Concurrently.run(
        // The answer may be lost with the leader. The copy shows that the drain has started.
        () -> shell(survivor, "swarm node drain --move-volumes " + source),
        () -> {
          Poller.await("data arrives on " + destination, LIMIT, this::isReceiving);
          if (victim.equals(source)) {
            // Otherwise the leader, which only listens, may need its keepalive to notice.
            victim.daemon().kill();
          }
          victim.powerOff();
          assertFalse(Files.exists(volumes(destination).resolve("pgdata")), "the copy had ended");
        });
    boolean hasData = victim.equals(source) || victim.equals(destination);
    if (hasData) {
      restart(victim);
    }
    Poller.await(
        "a leader answers", LIMIT, () -> survivor.daemon().docker("node", "ls").succeeded());
    CommandResult drain = shell(survivor, "swarm node drain --status --wait " + source);
    if (!hasData) {
      drain.ok();
      restart(victim);
    } else if (!drain.succeeded()) { // It can succeed if the victim also led: the move restarts.
      drain.assertRejected("pgdata", victim.name(), "repeat the drain");
      // A drained node starts no task, so a database that lost power waits for the next move.
      if (victim.equals(destination)) {
        database.assertCompleteAndWritableOn(source);
      }
      assertCopies(source + " Current");
      drain();
    }
    assertMoved(database);
  }

  private void restart(Host node) {
    node.powerOn();
    start(node);
    awaitManagers();
  }

  private boolean isReceiving() {
    return Stream.of(list(volumes(destination)))
        .filter(volume -> volume.getName().startsWith("swarm-staging-"))
        .anyMatch(volume -> list(volume.toPath().resolve("_data/data")).length > 0);
  }

  private void exportAndImport(PostgresLoad database) {
    step("export while Postgres writes");
    CommandResult live =
        shell("swarm volume export --live pgdata | tar -tv --numeric-owner | grep conf");
    assertContains(live.ok(), "-rw------- 999/999", "postgresql.conf");
    assertContains(live.err(), "may be inconsistent", "--stop");

    step("export --stop and import");
    CommandResult stopped = shell("swarm volume export --stop --output db.tar pgdata");
    assertEquals("", stopped.ok() + stopped.err());
    // Postgres removes postmaster.pid when it stops.
    assertEquals("./postmaster.opts", shell("tar -tf db.tar | grep postmaster").line());
    database.assertCompleteAndWritableOn(source);
    shell("cat db.tar | swarm volume import --node %s restored -".formatted(destination)).ok();
    shell("tar --compare -f db.tar -C " + volumes(destination).resolve("restored/_data")).ok();
    shell("swarm volume import --node %s restored db.tar".formatted(destination))
        .assertRejected("restored", "other data");
    shell("swarm volume rm restored && rm db.tar").ok();
    shell("swarm volume rm pgdata").assertRejected("db.1");
  }

  private void leaveDataAndReturn(PostgresLoad database) {
    step("a drain leaves the data, and resolve returns to it");
    shell("swarm node drain --leave-volumes --wait " + source).ok();
    database.awaitServer(destination);
    CommandResult health = shell("swarm health");
    assertFalse(health.succeeded(), health::toString);
    assertContains(health.out(), "volume pgdata", "without its earlier data", "--keep " + source);
    assertContains(shell("swarm volume ls").ok(), "started without the data on " + source);

    setAvailability(source, "active");
    shell("swarm volume resolve --keep %s pgdata".formatted(source)).ok();
    database.assertCompleteAndWritableOn(source);
    assertCopies(source + " Current", destination + " Left behind");
    assertFalse(shell("swarm health").out().contains("pgdata"));
    shell("swarm volume move pgdata " + destination).assertRejected("swarm volume rm");
  }

  private void assertCopies(String... expected) {
    CommandResult copies = shell("swarm volume ls --format '{{.Node}} {{.State}}'");
    assertEquals(Stream.of(expected).sorted().toList(), copies.ok().lines().toList());
  }

  private void awaitManagers() {
    Poller.await(
        "all managers are ready",
        LIMIT,
        () -> nodes().filter(node -> node.matches(".* Ready (Leader|Reachable)")).count() == 3);
  }

  private Host leader() {
    String row = nodes().filter(node -> node.endsWith("Leader")).findFirst().orElseThrow();
    return managers.stream().filter(node -> row.startsWith(node.name())).findFirst().orElseThrow();
  }

  private Stream<String> nodes() {
    String format = "{{.Hostname}} {{.Status}} {{.ManagerStatus}}";
    return third.daemon().docker("node", "ls", "--format", format).ok().lines();
  }

  private void setAvailability(Host node, String availability) {
    shell("swarm node update --availability %s %s".formatted(availability, node)).ok();
  }

  private CommandResult shell(String script) {
    return shell(third, script);
  }

  /** Runs a command line in which {@code swarm} is a client of the manager. */
  private CommandResult shell(Host manager, String script) {
    String directory = environment.directory().toString();
    String path = DaemonProcess.program().getParent() + ":" + System.getenv("PATH");
    CommandResult result =
        ExternalCommands.run(
            List.of("env", "-C", directory, "bash", "-o", "pipefail", "-c", script),
            Map.of("PATH", path, "SWARM_HOST", manager.daemon().url()),
            LIMIT);
    environment.journal().ran(result);
    return result;
  }

  private void step(String what) {
    environment.journal().step(what);
  }

  private static Path volumes(Host node) {
    return node.disk().resolve("engine/volumes");
  }

  private static File[] list(Path directory) {
    return Objects.requireNonNullElse(directory.toFile().listFiles(), new File[0]);
  }

  private static void assertContains(String text, String... parts) {
    for (String part : parts) {
      assertTrue(text.contains(part), () -> "no \"" + part + "\" in " + text);
    }
  }
}
