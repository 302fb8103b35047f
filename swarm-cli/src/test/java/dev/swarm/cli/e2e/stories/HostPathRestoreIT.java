package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.BackupStore;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsDockerCompose;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backs up an adopted project's directories, and restores them on a new machine. */
@NeedsHosts
@NeedsRealPrograms
@NeedsDockerCompose
@FullSuiteOnly
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class HostPathRestoreIT {
  private static final String SHOP =
      """
      == compose.yaml
      services:
        db:
          image: postgres:15
          restart: always
          stop_signal: SIGINT
          environment: {POSTGRES_PASSWORD_FILE: /password}
          volumes: [./data:/var/lib/postgresql/data, "./password:/password:ro"]
          healthcheck: {test: pg_isready -h 127.0.0.1, interval: 2s, retries: 60}
        web:
          image: busybox
          init: true
          command: sleep 9999
          labels: {dev.swarm.backup.paths: $SRV/disk}
          volumes: [./app.db:/app.db, bound:/bound, named:/named, $SRV/disk:/disk,
                    $SRV/notes:/notes, $SRV/logs:/logs]
        player:
          image: busybox
          init: true
          command: sleep 9999
          volumes: [$SRV/media:/media]
      volumes:
        named:
        bound: {driver_opts: {type: none, o: bind, device: $SRV/shop/bound}}
      == password
      secret
      == app.db
      """;
  private static final String FILES = "/app.db /bound/file /named/file /disk/file /notes/file";

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("host-path-restore");

  /** Each host has its own file system here. Backups would skip the lab's directory in /tmp. */
  private final Path srv = Path.of("/srv");

  @ParameterizedTest
  @CsvSource({"STOCK,NEWER", "NEWER,STOCK"})
  void adoptedProjectSurvivesTheLossOfAllMachines(EngineKind before, EngineKind after)
      throws IOException {
    BackupStore store = BackupStore.start(lab);
    Host old = machine("old", before);
    Path checkout = ComposeFixture.write(lab.directory().resolve("shop"), SHOP);
    shell(old, "swarm init --advertise-addr " + old.address());
    shell(
        old,
        "cp -r "
            + checkout
            + " .; mkdir media notes logs; cd shop; mkdir bound; install -d -o999 -m700 data;"
            + " docker-compose up --wait");
    shell(old, "cd shop; swarm compose up --adopt --yes");
    shell(
        old,
        "swarm service create -q --no-resolve-image --name plain --init --mount target=/anonymous"
            + " --replicas 2 busybox sleep 9999");
    sql(old, "create table rows as select generate_series(1, 50000)");
    write(old, "good");

    shell(old, "mv media media.old; mkdir media; truncate -s 11G media/film");
    CommandResult enabling = store.enableS3(old);
    assertContains(
        enabling.err(), "incomplete", srv + "/media on node old: it would add more than");
    String enabled = enabling.out();
    assertContains(
        enabled,
        srv + "/media",
        "/anonymous",
        "image busybox",
        "/media had before it was replaced");
    assertFalse(enabled.contains("/data had before"), enabled);
    assertContains(old.swarm("backup", "ls", srv + "/shop/data").ok(), "writers paused");
    assertContains(old.swarm("health").out(), "BackupIncomplete", srv + "/media");

    lab.journal().step("a path without a label fails alone");
    shell(old, "rmdir logs; swarm exec shop_web touch /named/new /notes/new");
    assertContains(BackupStore.swarm(old, "backup", "run").err(), srv + "/logs is gone");

    lab.journal().step("restore on a machine that has other files in one path");
    old.powerOff();
    Host fresh = machine("new", after);
    shell(fresh, "echo foreign >disk/file");
    String restored =
        BackupStore.swarm(
                fresh,
                "restore",
                "--from=" + store.recoveryFile(),
                "--advertise-addr=" + fresh.address())
            .ok();
    assertContains(restored, "swarm volume resolve " + srv + "/media", "/anonymous");
    assertRestored(fresh);
    shell(fresh, "swarm exec shop_web ls /named/new /notes/new");
    assertEquals("foreign", shell(fresh, "cat disk/disk-replaced-*/file"));
    assertContains(shell(fresh, "swarm service ps --no-trunc shop_player"), "was not restored");
    shell(fresh, "mkdir media; swarm volume resolve $SRV/media");
    SwarmDriver.of(fresh).awaitReplicas("shop_player", 1);

    lab.journal().step("deploy from a new checkout, and undo a mistake");
    shell(
        fresh,
        "cd shop; cp %1$s/compose.yaml %1$s/password .; swarm compose up".formatted(checkout));
    sql(fresh, "delete from rows");
    write(fresh, "ruined");
    BackupStore.swarm(fresh, "volume", "restore", "--stack=shop").ok();
    assertRestored(fresh);
    assertEquals("ruined", shell(fresh, "cat shop/app.db-replaced-*"));
  }

  private Host machine(String name, EngineKind engine) throws IOException {
    Host host = lab.host(name);
    host.run("mount", "-t", "tmpfs", "tmpfs", srv.toString()).ok();
    shell(host, "mkdir disk; mount -t tmpfs tmpfs disk");
    host.engine().of(engine).start();
    host.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1").start();
    RealImages.postgres("postgres:15", List.of(host));
    RealImages.restic(List.of(host));
    return host;
  }

  private void assertRestored(Host host) {
    SwarmDriver.of(host).awaitReplicas("shop_db", 1);
    SwarmDriver.of(host).awaitReplicas("shop_web", 1);
    assertEquals("50000", sql(host, "select count(*) from rows"));
    assertEquals("good\n".repeat(5).strip(), shell(host, "swarm exec shop_web cat " + FILES));
  }

  private void write(Host host, String text) {
    shell(host, "swarm exec shop_web sh -c 'echo %s | tee %s'".formatted(text, FILES));
  }

  private String sql(Host host, String statement) {
    return shell(host, "swarm exec shop_db psql -U postgres -Atc '" + statement + "'");
  }

  private String shell(Host host, String script) {
    CommandResult result =
        host.run(
            "env",
            "-C",
            srv.toString(),
            "SRV=" + srv,
            "PATH=" + DaemonProcess.program().getParent() + ":" + System.getenv("PATH"),
            "SWARM_HOST=" + host.daemon().url(),
            "DOCKER_HOST=" + host.engine().url(),
            "sh",
            "-ec",
            script);
    lab.journal().ran(result);
    return result.ok().strip();
  }

  private static void assertContains(String text, String... parts) {
    assertTrue(Stream.of(parts).allMatch(text::contains), text);
  }
}
