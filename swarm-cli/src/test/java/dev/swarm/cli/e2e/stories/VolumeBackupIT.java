package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.BackupStore;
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
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Backs up to SFTP from Docker Engine 20.10, and restores volumes on the newest engine. */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class VolumeBackupIT {
  @AutoClose private final TestEnvironment lab = TestEnvironment.open("volume-restore");
  private final Host manager = lab.host("manager");
  private final Host worker = lab.host("worker");

  @Test
  void lostVolumesReturnElsewhereAndNoRestoreLosesData() throws IOException {
    BackupStore store = BackupStore.start(lab);
    worker.engine().of(EngineKind.STOCK);
    SwarmDriver swarm = SwarmSetup.start(manager, worker);
    RealImages.restic(List.of(manager, worker));
    swarm.availability(manager, "pause");
    manager
        .swarm(
            "service",
            "create",
            "-d",
            "--name=db",
            "--init",
            "--no-resolve-image",
            "--reschedule-after=never",
            "--mount=src=data,dst=/data",
            "--mount=src=uploads,dst=/uploads,volume-label=dev.swarm.volume.backup=live",
            "--mount=src=cache,dst=/cache,volume-label=dev.swarm.volume.backup=off",
            "--mount=type=bind,src=/tmp,dst=/host",
            "busybox",
            "sleep",
            "3600")
        .ok();
    swarm.awaitReplicas("db", 1);
    swarm.availability(manager, "active");
    write("one");
    store.enableSftp(manager).ok();
    String listing = manager.swarm("backup", "ls").ok();
    assertTrue(
        listing.contains("volume cache on node worker")
            && listing.contains("host path /tmp on node worker"),
        listing);
    String first =
        manager.swarm("backup", "ls", "data").ok().lines().toList().get(1).split(" ", 2)[0];
    write("two");
    BackupStore.swarm(manager, "backup", "run").ok();
    write("three");

    lab.journal().step("restore under another name");
    BackupStore.swarm(manager, "volume", "restore", "data", "--as=copy", "--at=" + first).ok();
    assertEquals("one", read(worker, "copy"));
    BackupStore.swarm(manager, "volume", "restore", "data", "--as=copy")
        .assertRejected("copy exists");

    lab.journal().step("lose the node");
    worker.powerOff();
    Poller.await(
        "health names the remedy",
        SwarmDriver.LIMIT,
        () -> manager.swarm("health").out().contains("swarm volume restore data"));
    BackupStore.swarm(manager, "backup", "run").assertRejected("incomplete", "is Down");
    assertTrue(manager.swarm("health").out().contains("VolumeBackupFailed"));
    String output = BackupStore.swarm(manager, "volume", "restore", "data").ok();
    assertTrue(output.contains(" old.") && output.contains("cache is not backed up"), output);
    awaitFiles("two two");

    lab.journal().step("the node returns");
    worker.powerOn();
    worker.engine().start();
    worker.daemon().start();
    Poller.await(
        "the copies conflict",
        SwarmDriver.LIMIT,
        () -> manager.swarm("health").out().contains("volume data has conflicting copies"));
    assertEquals("three", read(worker, "data"));
    awaitFiles("two two");

    lab.journal().step("restore in place");
    write("four");
    output = BackupStore.swarm(manager, "volume", "restore", "data", "--at=" + first).ok();
    awaitFiles("one four");
    assertEquals(
        "four", read(manager, output.replaceAll("(?s).*is now in volume (\\S+)\\..*", "$1")));
  }

  private void write(String text) {
    manager
        .swarm(
            "exec",
            "db",
            "sh",
            "-ec",
            "for dir in data uploads cache; do echo " + text + " >/$dir/file; done; sync")
        .ok();
  }

  private void awaitFiles(String contents) {
    Poller.await(
        "the task has " + contents,
        SwarmDriver.LIMIT,
        () ->
            manager
                .swarm("exec", "db", "cat", "/data/file", "/uploads/file")
                .out()
                .strip()
                .replace('\n', ' ')
                .equals(contents));
  }

  private static String read(Host host, String volume) {
    return host.docker(
            "run", "--rm", "--network=none", "-v", volume + ":/v:ro", "busybox", "cat", "/v/file")
        .line();
  }
}
