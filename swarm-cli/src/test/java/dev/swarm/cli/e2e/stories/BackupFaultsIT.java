package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.BackupStore;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.ContainerEngineProcess;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** No fault during a backup leaves a writer paused, or passes for a success. */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class BackupFaultsIT {
  /** A large volume that does not change during its backup needs no pause. */
  private static final String WRITER = "while sleep 0.1; do echo row >>/data/log; done";

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("backup-faults");
  private final Host manager = lab.host("manager");
  private final Host worker = lab.host("worker");

  @Test
  void writersResumeAndFailuresAreReported() throws Exception {
    BackupStore store = BackupStore.start(lab);
    SwarmDriver swarm = SwarmSetup.start(manager, worker);
    manager
        .swarm(
            "service",
            "create",
            "-d",
            "--name=db",
            "--init",
            "--no-resolve-image",
            "--reschedule-after=never",
            "--constraint=node.hostname==worker",
            "--mount=src=data,dst=/data",
            "busybox",
            "sh",
            "-c",
            WRITER)
        .ok();
    swarm.awaitReplicas("db", 1);
    // Many files make the pause long enough to hit.
    inTask("cd /data; seq 20000 | xargs touch; head -c 3000000 /dev/urandom >blob");

    lab.journal().step("a failed first backup changes nothing");
    RealImages.restic(List.of(manager, worker));
    manager.docker("tag", "restic/restic:0.18.1", "kept").ok();
    manager.docker("tag", "busybox", "restic/restic:0.18.1").ok();
    store.enableS3(manager).assertRejected("unchanged", "restic failed");
    assertFalse(Files.exists(store.recoveryFile()));
    assertTrue(manager.swarm("backup", "ls").ok().contains("not enabled"));
    manager.docker("tag", "kept", "restic/restic:0.18.1").ok();
    store.enableS3(manager, "--pause-limit=15s").ok();

    lab.journal().step("the writers' daemon is killed during the pause");
    duringPause(() -> worker.daemon().kill()).assertRejected("incomplete");
    awaitResumed();
    worker.daemon().start();
    swarm.awaitReady(worker);

    lab.journal().step("the daemon hangs until the pause has ended");
    duringPause(
            () -> {
              worker.daemon().freeze();
              awaitResumed();
              worker.daemon().thaw();
            })
        .assertRejected("incomplete");
    swarm.awaitReady(worker);

    lab.journal().step("the node is partitioned during the pause");
    duringPause(worker::partition).assertRejected("incomplete");
    awaitResumed();
    worker.heal();
    swarm.awaitReady(worker);

    lab.journal().step("the leader is killed during the pause, and continues");
    duringPause(
            () -> {
              manager.daemon().kill();
              awaitResumed();
              manager.daemon().start();
            })
        .ok();
    assertProblem("");

    lab.journal().step("the store is unreachable");
    store.host().partition();
    run().assertRejected("the backup failed");
    assertProblem("BackupFailed");
    store.host().heal();

    lab.journal().step("the disk has no room for staging");
    Path volumes =
        Path.of(worker.docker("volume", "inspect", "-f", "{{.Mountpoint}}", "data").line())
            .resolve("../..")
            .normalize();
    worker
        .run(
            "sh",
            "-ec",
            "for n in $(seq 40); do d=%s/swarm-staging-$n/_data; mkdir -p $d; mount -t tmpfs -o size=1m tmpfs $d; done"
                .formatted(volumes))
        .ok();
    run().assertRejected("cannot stage a copy");
    assertProblem("VolumeBackupFailed");
    worker.run("sh", "-c", "umount %s/swarm-staging-*/_data; true".formatted(volumes)).ok();

    lab.journal().step("the store damages data");
    Path pack;
    try (Stream<Path> files = Files.walk(store.files())) {
      pack =
          files
              .filter(Files::isRegularFile)
              .max(Comparator.comparingLong(file -> file.toFile().length()))
              .orElseThrow();
    }
    byte[] bytes = Files.readAllBytes(pack);
    bytes[1000] ^= 1;
    Files.write(pack, bytes);
    run().assertRejected("damaged");
    assertProblem("BackupDamaged");
    BackupStore.swarm(manager, "volume", "restore", "data").assertRejected("the restore failed");
    assertEquals("3000000", inTask("wc -c </data/blob").strip());
    bytes[1000] ^= 1;
    Files.write(pack, bytes);
    run().ok();
    assertProblem("");
    for (Host host : List.of(manager, worker)) {
      assertEquals("", host.docker("ps", "-aq", "--filter=name=swarm-backup-").ok());
    }
    assertEquals("data", worker.docker("volume", "ls", "-q").line());
  }

  private CommandResult run() {
    return BackupStore.swarm(manager, "backup", "run");
  }

  /** Runs a backup, and injects a fault as soon as the engine reports the pause. */
  private CommandResult duringPause(Runnable fault) throws Exception {
    Process events =
        new ProcessBuilder(
                ContainerEngineProcess.CLIENT,
                "-H",
                worker.engine().url(),
                "events",
                "--filter=event=pause")
            .start();
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      CompletableFuture<CommandResult> result =
          CompletableFuture.supplyAsync(this::run, thread)
              .whenComplete((_, _) -> events.toHandle().destroy());
      assertTrue(events.getInputStream().read() >= 0, "the backup ended without a pause");
      fault.run();
      return result.get();
    } finally {
      events.destroy();
    }
  }

  private void awaitResumed() {
    Poller.await(
        "the writer runs",
        SwarmDriver.LIMIT,
        () -> worker.docker("ps", "-q", "--filter=status=paused").ok().isEmpty());
  }

  private void assertProblem(String kind) {
    assertEquals(
        kind,
        manager
            .swarm("health", "--format={{range .ProblemDetails}}{{.Kind}} {{end}}")
            .out()
            .lines()
            .flatMap(line -> Stream.of(line.split(" ")))
            .filter(one -> one.contains("Backup"))
            .collect(Collectors.joining(" ")));
  }

  private String inTask(String script) {
    return manager.swarm("exec", "db", "sh", "-ec", script).ok();
  }
}
