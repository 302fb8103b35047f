package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.BackupStore;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.NeedsRestic;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Keeps the data of services that mount no volume where they write, on both Engine versions. */
@NeedsHosts
@NeedsRealPrograms
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@NeedsRestic
final class AnonymousVolumeIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** Like Redis without a snapshot, writes only when it is stopped. */
  private static final String SAVES_AT_SHUTDOWN =
      "trap 'echo saved >>/data/file; exit' TERM; sleep 100000 & wait";

  private static final String IDLE = "trap exit TERM; sleep 100000 & wait";

  private final TestEnvironment lab = TestEnvironment.open("anonymous-volume");
  private final Host manager = lab.host("manager0");
  private final Host worker = lab.host("worker0");
  private final List<Host> hosts = List.of(manager, worker);
  private final SwarmDriver swarm = SwarmDriver.of(manager);
  private List<Host> started = List.of();
  private int rows;

  /** A running task's container. */
  private record Container(Host host, String id) {
    CommandResult run(String script) {
      return host.docker("exec", id, "sh", "-c", script);
    }
  }

  @AfterEach
  void close() {
    try (lab) {
      // Logs the final state, because only the log remains after a failed run.
      manager.swarm("volume", "ls");
      for (String service : docker("service ls -q").out().lines().toList()) {
        docker("service ps --no-trunc " + service);
      }
    }
  }

  @Test
  void writtenVolumeOutlastsItsTaskAndItsService() {
    manager.engine().of(EngineKind.STOCK);
    start(manager);
    RealImages.shellWithVolumes("store", List.of(manager));
    create("store", SAVES_AT_SHUTDOWN);
    Container first = awaitContainer("store", Optional.empty());
    first.run("echo scratch >/tmp/file").ok();
    assertEquals(List.of(), copies());

    step("a write at shutdown reaches the next task");
    Container second = replace("store", "service update -d --force store");
    assertEquals("image\nsaved\n", second.run("cat /data/file /tmp/file").out());
    assertEquals(List.of("manager0 Current store"), copies());
    assertFalse(docker("service inspect store").ok().contains("Mounts"));

    step("removal");
    String volume = volumeAtData(second);
    CommandResult removal = manager.swarm("service", "rm", "store");
    assertTrue(removal.err().contains("swarm volume rm " + volume), removal::toString);
    awaitNoTasks(manager);
    create("heir", IDLE, List.of("--mount=source=" + volume + ",target=/old", "store"));
    assertEquals(
        "image\nsaved\nsaved\n",
        awaitContainer("heir", Optional.empty()).run("cat /old/file").ok());
  }

  @Test
  @FullSuiteOnly
  void postgresWithoutAMountKeepsEveryRow() {
    startBoth();
    RealImages.postgresWithVolume("postgres", hosts);
    manager.daemon().swarmWithInput("x", "secret", "create", "password", "-").ok();
    swarm.availability(manager, "pause");
    docker(
            "service create -d --no-resolve-image --name db --stop-signal SIGINT --restart-delay 1s"
                + " --secret password -e POSTGRES_PASSWORD_FILE=/run/secrets/password postgres")
        .ok();
    Container db = awaitContainer("db", Optional.empty());
    swarm.availability(manager, "active");
    awaitPostgres(db);
    sql(db, "create table rows (n int)");
    assertRowsAndAddOne(db);

    step("crash");
    worker.docker("kill", db.id()).ok();
    assertRowsAndAddOne(awaitContainer("db", Optional.of(db)));

    step("start-first update that mounts a volume one level too high");
    assertRowsAndAddOne(
        replace(
            "db",
            "service update -d --update-order start-first"
                + " --mount-add src=parent,dst=/var/lib/postgresql db"));

    step("stop and start");
    docker("service scale -d db=0").ok();
    awaitNoTasks(worker);
    worker.daemon().stop();
    worker.daemon().start();
    manager.swarm("service", "scale", "-d", "db=1").ok();
    assertRowsAndAddOne(awaitContainer("db", Optional.empty()));

    step("drain");
    db = replace("db", "node update --availability drain worker0");
    assertEquals(manager, db.host());
    assertRowsAndAddOne(db);

    step("removal");
    List<String> kept = volumes(manager);
    docker("service rm db").ok();
    awaitNoTasks(manager);
    assertEquals(kept, volumes(manager));
  }

  @Test
  @FullSuiteOnly
  void onlyTheWrittenVolumesOfASingleReplicaAreKept() {
    startBoth();
    RealImages.shellWithVolumes("store", hosts);

    step("an unwritten volume is renewed");
    create("store", IDLE);
    String unwritten = volumeAtData(awaitContainer("store", Optional.empty()));
    assertNotEquals(unwritten, volumeAtData(replace("store", "service update -d --force store")));

    step("several replicas keep nothing, but the last one keeps what it wrote among them");
    manager.swarm("service", "scale", "store=2").ok();
    running("store").forEach(container -> container.run("echo two >/data/file").ok());
    Poller.assertStaysTrue("no volume is kept", Duration.ofSeconds(3), () -> copies().isEmpty());
    docker("service scale store=1").ok();
    Poller.await("one volume is kept", LIMIT, () -> copies().size() == 1);
    assertData("two", replace("store", "service update -d --force store"));

    step("scaling up is not refused");
    manager.swarm("service", "scale", "store=2").ok();
    assertEquals(
        List.of("image", "two"),
        running("store").stream().map(one -> one.run("cat /data/file").line()).sorted().toList());
    manager.swarm("service", "scale", "store=1").ok();
    Poller.await("one task is left", LIMIT, () -> running("store").size() == 1);

    step("the label opts out");
    String label = "dev.swarm.keep-anonymous-volumes=false";
    Container kept = running("store").getFirst();
    assertData("two", kept);
    manager.swarm("service", "update", "-d", "--force", "--label-add", label, "store").ok();
    assertData("image", awaitContainer("store", Optional.of(kept)));

    step("a start-first update keeps a write at shutdown");
    create("saver", SAVES_AT_SHUTDOWN);
    awaitContainer("saver", Optional.empty());
    docker("service update -d --force --update-order start-first saver").ok();
    Poller.await(
        "the next task has the data",
        LIMIT,
        () ->
            running("saver").stream()
                .map(one -> one.run("cat /data/file").out())
                .toList()
                .equals(List.of("image\nsaved\n")));

    step("only the listed volumes outlast their services");
    List<String> listed = manager.swarm("volume", "ls", "-q").ok().lines().sorted().toList();
    assertTrue(listed.size() >= 2, listed::toString);
    docker("service rm store saver").ok();
    hosts.forEach(AnonymousVolumeIT::awaitNoTasks);
    Poller.await(
        "the other volumes are gone",
        LIMIT,
        () ->
            hosts.stream()
                .flatMap(host -> volumes(host).stream())
                .sorted()
                .toList()
                .equals(listed));
  }

  @Test
  @FullSuiteOnly
  void backupRestoresAnAnonymousMount() throws IOException {
    BackupStore store = BackupStore.start(lab);
    start(manager);
    RealImages.restic(List.of(manager));
    create("store", IDLE, List.of("--mount=type=volume,target=/notes", "busybox"));
    Container first = awaitContainer("store", Optional.empty());
    first.run("echo saved >/notes/file").ok();
    Poller.await("the volume is kept", LIMIT, () -> copies().size() == 1);
    String volume = manager.swarm("volume", "ls", "--format", "{{.Name}}").line();

    String output = store.enableS3(manager).ok() + BackupStore.swarm(manager, "backup", "run").ok();
    assertFalse(output.contains("anonymous volume"), output);
    first.run("echo lost >/notes/file").ok();
    BackupStore.swarm(manager, "volume", "restore", volume).ok();

    assertEquals(
        "saved", awaitContainer("store", Optional.of(first)).run("cat /notes/file").line());
  }

  private void startBoth() {
    worker.engine().of(EngineKind.STOCK);
    start(manager, worker);
  }

  private void start(Host first, Host... workers) {
    hosts.forEach(host -> host.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1"));
    SwarmSetup.start(first, workers);
    started = Stream.concat(Stream.of(first), Stream.of(workers)).toList();
  }

  private void assertRowsAndAddOne(Container db) {
    awaitPostgres(db);
    assertEquals(String.valueOf(rows), sql(db, "select count(*) from rows"));
    sql(db, "insert into rows values (%d)".formatted(++rows));
  }

  private static void awaitPostgres(Container db) {
    Poller.await("Postgres answers", LIMIT, () -> db.run("pg_isready").succeeded());
  }

  private static String sql(Container db, String statement) {
    return db.run("psql -U postgres -tAc '%s'".formatted(statement)).line();
  }

  private static void assertData(String expected, Container container) {
    assertEquals(expected, container.run("cat /data/file").line());
  }

  private static String volumeAtData(Container container) {
    String format = "{{range .Mounts}}{{if eq .Destination \"/data\"}}{{.Name}}{{end}}{{end}}";
    return container.host().docker("inspect", "-f", format, container.id()).line();
  }

  /** Runs a command of Docker's client, and returns the container that replaces the running one. */
  private Container replace(String service, String command) {
    Container old = running(service).getFirst();
    docker(command).ok();
    return awaitContainer(service, Optional.of(old));
  }

  private Container awaitContainer(String service, Optional<Container> replaced) {
    Poller.await(
        "service " + service + " runs a new task",
        LIMIT,
        () -> {
          List<Container> now = running(service);
          return now.size() == 1 && replaced.filter(now::contains).isEmpty();
        });
    return running(service).getFirst();
  }

  private List<Container> running(String service) {
    String filter = "label=com.docker.swarm.service.name=" + service;
    return started.stream()
        .flatMap(host ->
            host.docker("ps", "-q", "-f", filter).ok().lines().map(id -> new Container(host, id)))
        .toList();
  }

  private static List<String> containers(Host host) {
    return host.docker("ps", "-aq", "--filter=label=com.docker.swarm.task.id")
        .ok()
        .lines()
        .toList();
  }

  private List<String> copies() {
    String format = "{{.Node}} {{.State}} {{.Services}}";
    return manager.swarm("volume", "ls", "--format", format).ok().lines().toList();
  }

  private static void awaitNoTasks(Host host) {
    Poller.await("the containers are gone", LIMIT, () -> containers(host).isEmpty());
  }

  private static List<String> volumes(Host host) {
    return host.docker("volume", "ls", "-q").ok().lines().toList();
  }

  private void create(String name, String script) {
    create(name, script, List.of("store"));
  }

  private void create(String name, String script, List<String> flagsAndImage) {
    Stream<List<String>> words =
        Stream.of(
            List.of("service", "create", "-d", "--no-resolve-image", "--name", name),
            flagsAndImage,
            List.of("sh", "-c", script));
    manager.swarm(words.flatMap(List::stream).toArray(String[]::new)).ok();
  }

  private CommandResult docker(String words) {
    return manager.daemon().docker(words.split(" ", -1));
  }

  private void step(String what) {
    lab.journal().step(what);
  }
}
