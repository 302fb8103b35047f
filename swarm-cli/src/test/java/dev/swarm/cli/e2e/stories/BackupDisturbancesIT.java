package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.cli.e2e.lab.BackupStore;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.ContainerEngineProcess;
import dev.swarm.cli.e2e.lab.EngineKind;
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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Ordinary events fail no backup, and a failing store keeps no task stopped for long. */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class BackupDisturbancesIT {
  @AutoClose private final TestEnvironment lab = TestEnvironment.open("backup-disturbances");
  private final Host manager = lab.host("manager");

  private SwarmDriver startDatabase(String mode) {
    SwarmDriver swarm = SwarmSetup.start(manager);
    RealImages.restic(List.of(manager));
    manager
        .swarm(
            "service",
            "create",
            "-d",
            "--name=db",
            "--init",
            "--no-resolve-image",
            "--mount=src=data,dst=/data,volume-label=dev.swarm.volume.backup=" + mode,
            "busybox",
            "sleep",
            "3600")
        .ok();
    swarm.awaitReplicas("db", 1);
    return swarm;
  }

  private CommandResult backUp() {
    return BackupStore.swarm(manager, "backup", "run");
  }

  private void inTask(String script) {
    manager.swarm("exec", "db", "sh", "-ec", script).ok();
  }

  @Test
  void slowUploadCompletesButAnOutageEndsTheStop() throws Exception {
    BackupStore store = BackupStore.start(lab);
    SwarmDriver swarm = startDatabase("stop");
    store.enableS3(manager).ok();
    swarm.awaitReplicas("db", 1);

    lab.journal().step("restic's counts stand still for a minute while it uploads");
    inTask("head -c 8000000 /dev/urandom >/data/table");
    manager
        .run("sh", "-c", "tc qdisc replace dev eth0 root tbf rate 1mbit burst 32k latency 1s")
        .ok();
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      backUp().ok();
      swarm.awaitReplicas("db", 1);

      lab.journal().step("the store stops answering during the upload");
      inTask("head -c 8000000 /dev/urandom >/data/table");
      Future<CommandResult> result = thread.submit(this::backUp);
      Poller.await(
          "the volume is uploaded",
          SwarmDriver.LIMIT,
          () -> manager.docker("ps", "--no-trunc").ok().contains("volume=data"));
      Poller.pause(Duration.ofSeconds(5));
      store.host().dropIncoming();
      Duration stopped =
          Poller.await(
              "the task runs again",
              Duration.ofMinutes(2),
              () -> !manager.docker("ps", "-q", "--filter=name=db.1").ok().isBlank());
      lab.journal().step("the task ran again after " + stopped);
      store.host().stopDropping();
      manager.run("tc", "qdisc", "del", "dev", "eth0", "root").ok();
      result.get().assertRejected("volume data", "no progress");
    }
  }

  @Test
  void exitingWriterAndLackOfInodesFailNoBackupAndSftpErrorsNameTheirRemedy() throws Exception {
    BackupStore store = BackupStore.start(lab);
    manager.engine().of(EngineKind.STOCK); // the newest engine sees no later mounts of its host
    startDatabase("pause");
    store.enableSftp(manager).ok();

    lab.journal().step("a writer exits after it was listed, and staging has too few inodes");
    inTask("cd /data; seq 2000 | xargs touch");
    Path volumes =
        Path.of(manager.docker("volume", "inspect", "-f", "{{.Mountpoint}}", "data").line())
            .resolve("../..")
            .normalize();
    manager
        .run(
            "sh",
            "-ec",
            "for n in $(seq 9); do d=%s/swarm-staging-$n/_data; mkdir -p $d; mount -t tmpfs -o size=1g,nr_inodes=1000 tmpfs $d; done"
                .formatted(volumes))
        .ok();
    manager
        .docker(
            "run",
            "-d",
            "--name=job",
            "--network=none",
            "-v",
            "data:/data",
            "busybox",
            "sleep",
            "3600")
        .ok();
    Process killer =
        manager.start(
            List.of(
                "sh",
                "-c",
                """
                pid=$("$0" -H "$1" inspect -f '{{.State.Pid}}' job)
                "$0" -H "$1" events --filter=event=create | { grep -q "helper=[0-9a-f]"; kill -9 $pid; }
                """,
                ContainerEngineProcess.CLIENT,
                manager.engine().url()),
            Map.of(),
            manager.log("killer"));
    backUp().ok();
    killer.destroy();
    assertEquals("exited", manager.docker("inspect", "-f", "{{.State.Status}}", "job").line());
    assertFalse(manager.run("cat", "/proc/mounts").ok().contains("/mounted "));

    lab.journal().step("a wrong key is explained, and the printed command takes the right one");
    String locked = store.host().disk().resolve("locked").toString();
    store.host().run("ssh-keygen", "-q", "-t", "ed25519", "-N", "passphrase", "-f", locked).ok();
    String file = "--recovery-file=" + store.recoveryFile();
    BackupStore.swarm(manager, "backup", "update", "--ssh-key=" + locked, file)
        .assertRejected("has a passphrase");
    Path changed = store.host().disk().resolve("changed_hosts");
    Files.writeString(
        changed,
        "[%s]:2022 %s"
            .formatted(store.host().address(), Files.readString(Path.of(locked + ".pub"))));
    BackupStore.swarm(manager, "backup", "update", "--known-hosts=" + changed, file)
        .assertRejected("host key has changed", "swarm backup update --known-hosts");
    Files.writeString(
        changed, manager.run("ssh-keyscan", "-p", "2022", store.host().address()).ok());
    BackupStore.swarm(manager, "backup", "update", "--known-hosts=" + changed, file).ok();
  }
}
