package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsPlugins;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.e2e.lab.TestPlugins;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs a real Postgres on a cluster volume under write load, on both Docker Engine versions. No
 * committed row may be lost.
 */
@NeedsPlugins
@NeedsRealPrograms
@FullSuiteOnly
final class ClusterVolumeIT {
  private static final String POSTGRES = "postgres:15";
  private static final String TOKEN = "driver-token";

  private final TestEnvironment lab = TestEnvironment.open("cluster-volume");
  private final Host manager = lab.host("manager0");
  private final Host older = lab.host("worker1");
  private final Host newer = lab.host("worker2");
  private final TestPlugins plugins = new TestPlugins(lab);
  private final SwarmDriver swarm = SwarmDriver.of(manager);

  /** The node that has the database, and the other node that can take it. */
  private Host active = older;

  private Host spare = newer;

  @AfterEach
  void close() throws IOException {
    try (lab) {
      // Only the log remains after a failed run.
      lab.journal().step(String.join("\n", plugins.calls()));
      manager.swarm("service", "ps", "--no-trunc", "db");
    }
  }

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void noCommittedRowIsLost() throws IOException {
    startSwarm();
    PostgresLoad database = startDatabase();

    lab.journal().step("drain");
    int before = plugins.calls().size();
    assertTrue(run("whatif --drain " + active).ok().contains(spare.name()));
    run("node drain --wait " + active).ok();
    assertMoved(database);
    assertEquals(
        List.of(
            spare + " NodeUnpublishVolume",
            spare + " NodeUnstageVolume",
            manager + " ControllerUnpublishVolume",
            manager + " ControllerPublishVolume",
            active + " NodeStageVolume",
            active + " NodePublishVolume"),
        callsSince(before));
    swarm.availability(spare, "active");

    lab.journal().step("engine restart");
    active.engine().stop();
    active.engine().startAgain();
    database.assertCompleteAndWritableOn(active);

    lab.journal().step("the plugin is disabled and enabled, and the task is replaced");
    active.docker("plugin", "disable", "--force", TestPlugins.DISKS).ok();
    active.docker("plugin", "enable", TestPlugins.DISKS).ok();
    awaitPlugin(active);
    run("service update --quiet --force db").ok();
    database.assertCompleteAndWritableOn(active);

    lab.journal().step("power loss");
    active.powerOff();
    assertMoved(database);
    spare.powerOn();
    start(spare);
    swarm.awaitReady(spare);

    lab.journal().step("partition, with --on-disconnect");
    run("service update --quiet --on-disconnect stop=10s db").ok();
    database.assertCompleteAndWritableOn(active);
    active.partition();
    Poller.await("the disk moves", LIMIT.multipliedBy(2), () -> attachedTo().equals(spare.name()));
    assertEquals(List.of(), active.engine().tasks());
    assertMoved(database);
    spare.heal();
    Poller.await("the returned node unmounts", LIMIT, () -> !hasMounts(spare));
    Poller.await("the swarm is healthy", LIMIT, () -> run("health").succeeded());

    lab.journal().step("a daemon restarts, and then dies, with --on-disconnect");
    List<String> running = active.engine().tasks();
    active.daemon().stop();
    active.daemon().start();
    Poller.await("only the new daemon's timer runs", LIMIT, () -> killTimers(active) == 1);
    assertEquals(running, active.engine().tasks());
    active.daemon().kill();
    Poller.await("the disk moves", LIMIT.multipliedBy(2), () -> attachedTo().equals(spare.name()));
    assertEquals(List.of(), active.engine().tasks());
    assertMoved(database);
    spare.daemon().start();
    Poller.await("the returned node unmounts", LIMIT, () -> !hasMounts(spare));

    lab.journal().step("docker restart of the task's container");
    String container = active.docker("ps", "--quiet").line();
    active.docker("restart", container).ok();
    database.assertCompleteAndWritableOn(active);
    assertEquals(container, active.docker("ps", "--quiet").line());

    lab.journal().step("removal");
    run("volume rm pgdata").assertRejected("in use", "db");
    run("service rm db").ok();
    Poller.await("the volume is free", LIMIT, () -> attachedTo().isEmpty());
    assertFalse(hasMounts(active));
    run("volume rm pgdata").ok();
    assertFalse(Files.exists(plugins.store().resolve("disks/pgdata")));
    assertTrue(plugins.calls().stream().noneMatch(call -> call.contains("ALL-NODES")));
    for (Host host : List.of(manager, older, newer)) {
      assertFalse(Files.readString(host.log("swarm")).contains(TOKEN), host.name());
    }
  }

  private void startSwarm() {
    older.engine().of(EngineKind.STOCK);
    Concurrently.forEach(
        List.of(manager, older, newer),
        host -> {
          host.engine().sharingMounts();
          start(host);
          plugins.installDisks(host, "a");
        });
    run("init --availability drain --advertise-addr " + manager.address()).ok();
    for (Host worker : List.of(older, newer)) {
      worker.swarm("join", "--token", swarm.workerToken(), swarm.endpoint()).ok();
    }
    RealImages.postgres(POSTGRES, List.of(older, newer));
  }

  private static void start(Host host) {
    host.engine().start();
    host.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1").start();
  }

  private PostgresLoad startDatabase() throws IOException {
    Path token = Files.writeString(manager.disk().resolve("token"), TOKEN);
    run("secret create token " + token).ok();
    run("volume create --driver disks --type mount --secret key=token pgdata").ok();
    Path password = Files.writeString(manager.disk().resolve("password"), PostgresLoad.PASSWORD);
    run("secret create password " + password).ok();
    swarm.availability(spare, "pause");
    run("service create --quiet --no-resolve-image --name db --stop-signal SIGINT"
            + " --reschedule-after 5s --restart-delay 1s --publish"
            + " mode=host,published=5432,target=5432 --secret password"
            + " --env POSTGRES_PASSWORD_FILE=/run/secrets/password"
            + " --mount type=cluster,source=pgdata,target=/var/lib/postgresql/data "
            + POSTGRES)
        .ok();
    swarm.availability(spare, "active");
    assertTrue(
        plugins.calls().stream()
            .anyMatch(call -> call.contains("NodeStageVolume") && call.contains(TOKEN)));
    PostgresLoad database = new PostgresLoad(lab.host("client"), active, List.of(older, newer), 1);
    database.assertCompleteAndWritableOn(active);
    return database;
  }

  private void assertMoved(PostgresLoad database) throws IOException {
    Host left = active;
    active = spare;
    spare = left;
    database.assertCompleteAndWritableOn(active);
    assertEquals(active.name(), attachedTo());
  }

  private void awaitPlugin(Host host) {
    Poller.await(
        host + " reports its plugin",
        LIMIT,
        () -> run("node inspect " + host).ok().contains("\"PluginName\""));
  }

  private CommandResult run(String words) {
    return manager.swarm(words.split(" "));
  }

  private String attachedTo() throws IOException {
    try {
      return Files.readSymbolicLink(plugins.store().resolve("attached/pgdata")).toString();
    } catch (NoSuchFileException e) {
      return "";
    }
  }

  /** Returns 0 while a timer runs whose daemon has ended. */
  private static long killTimers(Host host) {
    String container = host.docker("ps", "--quiet", "--no-trunc").line();
    List<ProcessHandle> timers =
        ProcessHandle.allProcesses()
            .filter(one -> one.info().commandLine().orElse("").endsWith(" " + container))
            .filter(one -> one.info().commandLine().orElse("").contains("swarm-on-disconnect"))
            .toList();
    long daemon = host.daemon().pid();
    return timers.stream().allMatch(one -> one.parent().filter(p -> p.pid() == daemon).isPresent())
        ? timers.size()
        : 0;
  }

  private static boolean hasMounts(Host host) {
    return host.run("cat", "/proc/self/mountinfo").ok().contains("/disks/pgdata ");
  }

  private List<String> callsSince(int count) throws IOException {
    return plugins.calls().stream()
        .skip(count)
        .map(call -> call.replaceFirst("^(\\S+ \\S+).*", "$1"))
        .toList();
  }
}
