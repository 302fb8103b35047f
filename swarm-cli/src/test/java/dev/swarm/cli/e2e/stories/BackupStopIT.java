package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.BackupStore;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A database that is too large to stage costs no other backup, and the label stop saves it. */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class BackupStopIT {
  @AutoClose private final TestEnvironment lab = TestEnvironment.open("backup-stop");
  private final Host manager = lab.host("manager");
  private final Host worker = lab.host("worker");

  @Test
  void volumeWithoutRoomForACopyIsSavedWhileItsTaskIsStopped() throws IOException {
    BackupStore store = BackupStore.start(lab);
    worker.engine().of(EngineKind.STOCK);
    SwarmDriver swarm = SwarmSetup.start(manager, worker);
    RealImages.restic(List.of(manager, worker));
    create("web", "manager");
    create("db", "worker");
    swarm.awaitReplicas("web", 1);
    swarm.awaitReplicas("db", 1);
    Path volumes =
        Path.of(worker.docker("volume", "inspect", "-f", "{{.Mountpoint}}", "db").line())
            .resolve("../..")
            .normalize();
    worker
        .run(
            "sh",
            "-ec",
            "for n in $(seq 5); do d=%s/swarm-staging-$n/_data; mkdir -p $d; mount -t tmpfs -o size=1m tmpfs $d; done"
                .formatted(volumes))
        .ok();

    lab.journal()
        .step("enable creates the bucket, and stores the settings although a volume fails");
    String file = "--recovery-file=" + store.recoveryFile();
    String[] enable = {"backup", "enable", store.s3().replace("bucket", "missing"), file};
    CommandResult first = BackupStore.swarm(manager, enable);
    first.assertRejected("backups are enabled", "volume db", "backup=stop", "corrupts");
    assertTrue(
        first.out().contains("volume web pauses a container with a health check"), first.out());
    assertTrue(Files.exists(store.recoveryFile()));
    assertTrue(manager.swarm("backup", "ls", "web").ok().contains("writers paused"));

    lab.journal().step("update checks a new image");
    BackupStore.swarm(manager, "backup", "update", "--image=busybox", file)
        .assertRejected("unchanged");
    BackupStore.swarm(manager, "backup", "update", "--image=docker.io/restic/restic:0.18.1", file)
        .ok();
    assertTrue(Files.readString(store.recoveryFile()).contains("docker.io/restic"));

    lab.journal().step("the backup has what the task wrote when it stopped");
    BackupStore.swarm(
            manager,
            "service",
            "update",
            "--mount-add=src=db,dst=/data,volume-label=dev.swarm.volume.backup=stop",
            "db")
        .ok();
    BackupStore.swarm(manager, enable).ok();
    swarm.awaitReplicas("db", 1);
    assertEquals("running", manager.swarm("exec", "db", "cat", "/data/state").line());
    assertTrue(manager.swarm("backup", "ls", "db").ok().contains("tasks stopped"));
    BackupStore.swarm(manager, "volume", "restore", "db", "--as=copy", "--node=manager").ok();
    assertEquals(
        "stopped",
        manager
            .docker(
                "run", "--rm", "--network=none", "-v", "copy:/v:ro", "busybox", "cat", "/v/state")
            .line());

    lab.journal().step("the variables replace the revoked key of a recovery file");
    Files.writeString(
        store.recoveryFile(),
        Files.readString(store.recoveryFile()).replace(BackupStore.SECRET, "revoked"));
    worker.powerOff();
    manager.swarm("leave", "--force").ok();
    BackupStore.swarm(
            manager,
            "restore",
            "--from=" + store.recoveryFile(),
            "--nodes=1",
            "--advertise-addr=" + manager.address())
        .ok();
  }

  private void create(String name, String node) {
    manager
        .swarm(
            "service",
            "create",
            "-d",
            "--name=" + name,
            "--no-resolve-image",
            "--constraint=node.hostname==" + node,
            "--health-cmd=true",
            "--health-interval=3s",
            "--mount=dst=/data,src=" + name,
            "busybox",
            "sh",
            "-c",
            "trap 'echo stopped >/data/state; exit' TERM; echo running >/data/state; sleep 3600 &"
                + " wait")
        .ok();
  }
}
