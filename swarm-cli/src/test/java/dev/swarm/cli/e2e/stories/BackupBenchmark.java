package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.e2e.lab.BackupStore;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.core.operation.backup.BackupTargets;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Backs up a Postgres database of {@code -Dswarm.backup.megabytes} under write load, and compares
 * the restore of the whole swarm with plain {@code restic restore}.
 */
@NeedsHosts
@NeedsRealPrograms
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class BackupBenchmark {
  private static final int MEGABYTES = Integer.getInteger("swarm.backup.megabytes", 1024);

  /** Seven rows of random text fill a page of 8 KiB. */
  private static final int ROWS = MEGABYTES * 128 * 7;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("backup-benchmark");
  private final ScenarioLog log = lab.journal();
  private final Host node = lab.host("node");

  @Test
  void databaseWithOnePercentChanged() throws Exception {
    BackupStore store = BackupStore.start(lab);
    SwarmSetup.start(node);
    addImages(node);
    node.swarm(
            "service",
            "create",
            "--name=db",
            "--no-resolve-image",
            "--mount=src=data,dst=/var/lib/postgresql/data",
            "--env=POSTGRES_PASSWORD_FILE=/etc/group",
            "--health-cmd=pg_isready -h 127.0.0.1",
            "--health-interval=1s",
            "--health-retries=60",
            "postgres:15")
        .ok();
    // Otherwise the load's write-ahead log would be another gigabyte.
    sql(node, "alter system set max_wal_size = '64MB'");
    sql(node, "select pg_reload_conf()");
    sql(
        node,
        "create table items as select n id, 0 version, (select string_agg(md5(n::text || i), '') from generate_series(1, 33) i) body from generate_series(1, %d) n"
            .formatted(ROWS));
    sql(node, "vacuum freeze");
    sql(node, "checkpoint");
    log.step("database: " + sql(node, "select pg_size_pretty(pg_database_size('postgres'))"));
    Files.writeString(Path.of("/proc/" + node.daemon().pid(), "clear_refs"), "5"); // resets VmHWM
    long before = node.daemon().kilobytes("VmRSS");
    store.enableS3(node).ok();

    sql(node, "update items set version = 1 where id <= " + ROWS / 100);
    sql(node, "checkpoint");
    // The table's file keeps changing, so the last pass must read all of it.
    Process writer =
        node.start(
            List.of(
                DaemonProcess.program().toString(),
                "--host=" + node.daemon().url(),
                "exec",
                "db",
                "sh",
                "-c",
                "while psql -U postgres -qc \"update items set version = 2 where ctid = (select"
                    + " ctid from items limit 1)\" -c checkpoint; do sleep 0.5; done"),
            Map.of(),
            node.log("writer"));
    BackupStore.swarm(node, "backup", "run").ok();
    assertTrue(writer.isAlive());
    writer.descendants().forEach(ProcessHandle::destroyForcibly);
    JsonNode status =
        Json.read(
            new ByteArrayInputStream(
                node.swarm("backup", "ls", "--format=json").ok().getBytes(StandardCharsets.UTF_8)));
    log.measurement(
        "pause", Duration.ofNanos(status.at("/Volumes/0/Paused").asLong()), Duration.ofSeconds(2));
    log.atMost("uploaded MB", status.at("/Backups/0/AddedBytes").asLong() / 1e6, 50);
    log.atMost(
        "MB of the daemon's peak memory growth",
        (node.daemon().kilobytes("VmHWM") - before) / 1024.0,
        64);

    node.powerOff();
    Host fresh = lab.host("fresh");
    fresh.engine().start();
    fresh.daemon().start();
    addImages(fresh);
    Map<String, String> variables = new HashMap<>(BackupStore.s3Keys());
    variables.put(
        "RESTIC_PASSWORD",
        BackupTargets.parse(Files.readString(store.recoveryFile())).getRepository().getPassword());
    long start = System.nanoTime();
    ExternalCommands.run(
            fresh.inside(
                List.of(
                    "restic",
                    "--no-cache",
                    "-r",
                    store.s3(),
                    "restore",
                    status.at("/Volumes/0/Snapshot/ID").asText(),
                    "--target=" + fresh.disk().resolve("plain"))),
            variables,
            Duration.ofMinutes(10))
        .ok();
    Duration plain = Duration.ofNanos(System.nanoTime() - start);
    fresh.run("sync").ok();
    start = System.nanoTime();
    BackupStore.swarm(
            fresh,
            "restore",
            "--from=" + store.recoveryFile(),
            "--advertise-addr=" + fresh.address())
        .ok();
    SwarmDriver.of(fresh).awaitReplicas("db", 1);
    log.step("plain restic restore: %d ms".formatted(plain.toMillis()));
    log.measurement(
        "restore, until the database is healthy",
        Duration.ofNanos(System.nanoTime() - start),
        plain.multipliedBy(2).plusSeconds(30));
    assertEquals(
        ROWS + "|" + ROWS / 100,
        sql(
            fresh,
            "select count(*), count(*) filter (where version > 0 and id <= %d) from items"
                .formatted(ROWS / 100)));
  }

  private static void addImages(Host host) {
    RealImages.postgres("postgres:15", List.of(host));
    RealImages.restic(List.of(host));
  }

  private static String sql(Host host, String statement) {
    return BackupStore.swarm(host, "exec", "db", "psql", "-U", "postgres", "-Atc", statement)
        .ok()
        .strip();
  }
}
