package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.BackupStore;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Restores a swarm on the machine that still has its volumes. */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class SameMachineRestoreIT {
  @AutoClose private final TestEnvironment lab = TestEnvironment.open("same-machine-restore");

  @Test
  void repositoryReplacesRuinedDataAndAStateFileKeepsTheDisk() throws Exception {
    BackupStore store = BackupStore.start(lab);
    Host host = lab.host("h1");
    host.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1");
    SwarmSetup.start(host);
    RealImages.restic(List.of(host));
    String address = "--advertise-addr=" + host.address();
    String from = "--from=" + store.recoveryFile();
    host.swarm(
            "service",
            "create",
            "-d",
            "--name=db",
            "--init",
            "--mount=source=data,target=/data",
            "--mount=source=cache,target=/cache,volume-label=dev.swarm.volume.backup=off",
            "busybox",
            "sleep",
            "1000")
        .ok();
    inTask(host, "echo good >/data/rows");
    store.enableS3(host).ok();
    String good = "--at=" + Instant.now();

    lab.journal().step("ruin the data, and restore the backup from before that");
    inTask(host, "echo ruined | tee /data/rows >/cache/rows");
    BackupStore.swarm(host, "backup", "run").ok();
    host.swarm("leave", "--force").ok();
    String text = BackupStore.swarm(host, "restore", from, good, address).ok();
    assertEquals("good", inTask(host, "cat /data/rows; ls /cache"));
    List<String> kept =
        host.docker("volume", "ls", "-q", "--filter=name=replaced").ok().lines().toList();
    assertEquals(2, kept.size(), text);
    for (String volume : kept) {
      assertTrue(text.contains(volume), text);
      assertEquals(
          "ruined",
          host.docker(
                  "run",
                  "--rm",
                  "--network=none",
                  "--volume=" + volume + ":/old",
                  "busybox",
                  "cat",
                  "/old/rows")
              .ok()
              .strip());
    }

    lab.journal().step("only a request for the same backup is a repetition");
    BackupStore.swarm(host, "restore", from, good, address).ok();
    BackupStore.swarm(host, "restore", from, address).assertRejected("already");

    lab.journal().step("restore a state file");
    String file = host.disk().resolve("state").toString();
    String key = "--key-file=" + file + ".key";
    host.swarm("backup", key, file).ok();
    inTask(host, "echo later >/data/rows");
    host.swarm("leave", "--force").ok();
    host.swarm("restore", key, address, file).ok();
    assertFalse(host.swarm("restore", "--finish", "--force").ok().contains("conflicting"));
    assertEquals("later", inTask(host, "cat /data/rows"));
    assertFalse(host.swarm("health").out().contains("conflicting"));
  }

  @Test
  void rolledBackManagerNeedsAChoiceAndAnEmptiedVolumeGetsItsFiles() throws Exception {
    BackupStore store = BackupStore.start(lab);
    Host host = lab.host("h1");
    host.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1");
    SwarmSetup.start(host);
    RealImages.restic(List.of(host));
    String mount = "--mount=source=data,target=/data";
    host.swarm("service", "create", "-d", "--name=db", "--init", mount, "busybox", "sleep", "1000")
        .ok();
    inTask(host, "echo first >/data/rows");
    store.enableS3(host).ok();
    BackupStore.swarm(host, "backup", "run").ok();
    String data = host.daemon().data().toString();
    restartAfter(host, "cp -a %1$s %1$s.copy".formatted(data));

    lab.journal().step("the original saves its data, and then the emptied volume");
    inTask(host, "echo real >/data/rows");
    BackupStore.swarm(host, "backup", "run").ok();
    inTask(host, "rm /data/rows");
    String text = BackupStore.swarm(host, "backup", "run").toString();
    assertTrue(text.contains("volume data on node h1 has become empty"), text);

    lab.journal().step("the copy finds the original's history");
    restartAfter(host, "rm -r %1$s/*; cp -a %1$s.copy/. %1$s".formatted(data));
    inTask(host, "echo test >/data/rows");
    text = BackupStore.swarm(host, "backup", "run").toString();
    Matcher original = Pattern.compile("another history, (\\w+)").matcher(text);
    assertTrue(original.find(), text);

    lab.journal().step("restore the original's history");
    host.swarm("leave", "--force").ok();
    String address = "--advertise-addr=" + host.address();
    String from = "--from=" + store.recoveryFile();
    BackupStore.swarm(host, "restore", from, address)
        .assertRejected("2 histories", original.group(1));
    BackupStore.swarm(host, "restore", from, address, "--history=" + original.group(1)).ok();
    assertEquals("real", inTask(host, "cat /data/rows"));
  }

  private static void restartAfter(Host host, String script) {
    host.daemon().stop();
    host.run("sh", "-ec", script).ok();
    host.daemon().start();
  }

  private static String inTask(Host host, String script) {
    Poller.await(
        "the task runs", SwarmDriver.LIMIT, () -> host.swarm("exec", "db", "true").succeeded());
    return host.swarm("exec", "db", "sh", "-ec", script).ok().strip();
  }
}
