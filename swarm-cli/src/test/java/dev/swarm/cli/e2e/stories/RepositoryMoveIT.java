package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.BackupStore;
import dev.swarm.cli.e2e.lab.CommandResult;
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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Moves a repository from S3 to SFTP, and restores a volume and the swarm from there. */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class RepositoryMoveIT {
  @AutoClose private final TestEnvironment lab = TestEnvironment.open("repository-move");
  private final Host manager = lab.host("manager");

  @Test
  void backupsStayWithinReachAtTheNewAddress() throws IOException {
    BackupStore store = BackupStore.start(lab);
    manager.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1");
    SwarmDriver swarm = SwarmSetup.start(manager);
    RealImages.restic(List.of(manager));
    run(
            "service",
            "create",
            "-d",
            "--no-resolve-image",
            "--name=db",
            "--init",
            "--mount=source=data,target=/v",
            "busybox",
            "sleep",
            "3600")
        .ok();
    swarm.awaitReplicas("db", 1);
    write("one");
    store.enableS3(manager).ok();
    String firstBackup = "--at=" + Instant.now();
    Path repository = store.files().resolve("bucket/swarm");
    store.host().run("cp", "-a", repository.toString(), store.files() + "/older").ok();
    write("two");
    run("backup", "run").ok();
    Path outdatedFile = Files.copy(store.recoveryFile(), manager.disk().resolve("outdated"));
    moveOutOfS3(store);

    lab.journal().step("the errors name the update");
    String server = "sftp://backup@" + store.host().address() + ":2022/";
    String file = "--recovery-file=" + store.recoveryFile();
    String key = "--ssh-key=" + store.host().disk().resolve("client");
    String hosts = "--known-hosts=" + store.host().disk().resolve("known_hosts");
    run("backup", "run").assertRejected("swarm backup update --repository");
    run("backup", "enable", server + "moved", file, key, hosts)
        .assertRejected("swarm backup update --repository " + server + "moved");

    lab.journal().step("only the complete copy is accepted");
    run("backup", "update", "--repository=" + server + "none", file, key, hosts)
        .assertRejected("copy all files");
    run("backup", "update", "--repository=" + server + "older", file, key, hosts)
        .assertRejected("older or unfinished copy");
    run("backup", "update", "--repository=" + server + "moved", file, key, hosts).ok();
    run("volume", "restore", "data", firstBackup).ok();
    awaitData("one");
    write("three");
    run("backup", "run", "--verify-all").ok();
    assertEquals(
        3,
        run("backup", "ls", "--from=" + store.recoveryFile())
            .ok()
            .lines()
            .filter(line -> line.endsWith("Complete"))
            .count());

    lab.journal().step("restore the swarm with the recovery file from before the move");
    run("leave", "--force").ok();
    String from = "--from=" + outdatedFile;
    run("backup", "ls", from).assertRejected("--repository");
    run(
            "restore",
            from,
            "--repository=" + server + "moved",
            key,
            hosts,
            firstBackup,
            "--nodes=1",
            "--advertise-addr=" + manager.address())
        .ok();
    awaitData("one");
  }

  /** The server caches its directories, so the files must leave through it. */
  private static void moveOutOfS3(BackupStore store) {
    store
        .host()
        .run(
            "rclone",
            "move",
            ":s3:bucket/swarm",
            store.files() + "/moved",
            "--config=/dev/null",
            "--s3-provider=Other",
            "--s3-endpoint=http://" + store.host().address() + ":9000",
            "--s3-access-key-id=" + BackupStore.s3Keys().get("AWS_ACCESS_KEY_ID"),
            "--s3-secret-access-key=" + BackupStore.SECRET)
        .ok();
  }

  private CommandResult run(String... words) {
    return BackupStore.swarm(manager, words);
  }

  private void write(String text) {
    manager.swarm("exec", "db", "sh", "-c", "echo " + text + " >/v/file").ok();
  }

  private void awaitData(String text) {
    Poller.await(
        "the task reads " + text,
        SwarmDriver.LIMIT,
        () -> manager.swarm("exec", "db", "cat", "/v/file").out().strip().equals(text));
  }
}
