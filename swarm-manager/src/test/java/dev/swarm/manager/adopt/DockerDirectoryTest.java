package dev.swarm.manager.adopt;

import static dev.swarm.manager.adopt.Fixtures.ADDRESS;
import static dev.swarm.manager.adopt.Fixtures.ONE_MANAGER;
import static dev.swarm.manager.adopt.Fixtures.assertFails;
import static dev.swarm.manager.adopt.Fixtures.read;
import static dev.swarm.testing.DockerStateBuilder.CLUSTER_ID;
import static dev.swarm.testing.DockerStateBuilder.MANAGER_ID;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.loop.adopt.DockerState;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.UnlockKeyText;
import dev.swarm.manager.adopt.DockerDirectory.KnownManager;
import dev.swarm.manager.adopt.DockerDirectory.Settings;
import dev.swarm.manager.adopt.DockerDirectoryException.Reason;
import dev.swarm.testing.DockerDirectoryWriter;
import dev.swarm.testing.DockerStateBuilder;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.Extension;
import docker.swarmkit.v1.MaybeEncryptedRecord;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.Resource;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.Volume;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DockerDirectoryTest {
  private static final String KEY = "certificates/swarm-node.key";
  private static final String CERTIFICATE = "certificates/swarm-node.crt";

  @TempDir Path dir;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void objectsOfAllKindsAreReadFromEntriesOrASnapshot(boolean snapshot) throws Exception {
    DockerState state =
        new DockerStateBuilder(ADDRESS)
            .manager("second", "manager2", "192.0.2.2:2377")
            .put(
                Service.newBuilder().setId("a").build(),
                Task.newBuilder().setId("a").build(),
                Network.newBuilder().setId("a").build(),
                Fixtures.secret("a", "hunter2"),
                Config.newBuilder().setId("a").build(),
                Volume.newBuilder().setId("a").build(),
                Resource.newBuilder().setId("a").build(),
                Extension.newBuilder().setId("a").build())
            .build();
    var writer = DockerDirectoryWriter.of(state);
    (snapshot ? writer.withSnapshot() : writer).write(dir);

    DockerDirectory directory = DockerDirectory.open(dir);

    assertEquals(new PeerIdentity(CLUSTER_ID, NodeRole.MANAGER, MANAGER_ID), directory.identity());
    assertFalse(directory.isLocked());
    assertEquals(new Settings("", "", "0.0.0.0:2377", ADDRESS, "", 0), directory.settings());
    assertEquals(state, directory.readState(Optional.of("an unneeded key is ignored")));
    assertEquals(
        "DockerState[cluster=" + CLUSTER_ID + ", node=" + MANAGER_ID + ", lastIndex=20]",
        state.toString());
  }

  @Test
  void lockedDirectoryOpensOnlyWithItsUnlockKey() throws Exception {
    var swarm = new DockerStateBuilder(ADDRESS).autolock();
    DockerDirectoryWriter.of(swarm.build()).write(dir);
    DockerDirectory directory = DockerDirectory.open(dir);

    assertTrue(directory.isLocked());
    assertFails(Reason.LOCKED, "unlock key", () -> directory.readState(Optional.empty()));
    assertFails(Reason.LOCKED, "unlock key", () -> directory.readState(Optional.of("")));
    assertFails(Reason.WRONG_KEY, "looks like", () -> directory.readState(Optional.of("hunter2")));
    assertFails(
        Reason.WRONG_KEY,
        "is wrong",
        () -> directory.readState(Optional.of(UnlockKeyText.of(new byte[32]))));
    assertEquals(swarm.build(), directory.readState(Optional.of(swarm.unlockKey() + "\r\n")));
  }

  @Test
  void keyInTheEncryptedFormOfOlderEnginesCountsAsLocked() throws Exception {
    var swarm = new DockerStateBuilder(ADDRESS).autolock();
    DockerDirectoryWriter.of(swarm.build()).write(dir);
    edit(
        KEY,
        pem ->
            pem.replace("ENCRYPTED PRIVATE", "EC PRIVATE")
                .replace("kek-", "Proc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\nkek-"));

    assertFails(Reason.LOCKED, "unlock key", () -> read(dir));
    assertEquals(
        swarm.build(), DockerDirectory.open(dir).readState(Optional.of(swarm.unlockKey())));
  }

  @Test
  void keyEncryptedInFipsModeIsUnsupported() throws Exception {
    var swarm = new DockerStateBuilder(ADDRESS).autolock();
    DockerDirectoryWriter.of(swarm.build()).write(dir);
    byte[] fernet =
        MaybeEncryptedRecord.newBuilder()
            .setAlgorithm(MaybeEncryptedRecord.Algorithm.FERNET_AES_128_CBC)
            .setData(ByteString.copyFromUtf8("token"))
            .build()
            .toByteArray();
    edit(
        KEY,
        pem ->
            pem.replaceFirst("(raft-dek: ).*", "$1" + Base64.getEncoder().encodeToString(fernet)));

    assertFails(
        Reason.UNSUPPORTED_FORMAT,
        "FIPS",
        () -> DockerDirectory.open(dir).readState(Optional.of(swarm.unlockKey())));
  }

  @Test
  void keyOrCertificateOfAnotherNodeIsDamage(@TempDir Path other) throws Exception {
    DockerDirectoryWriter.of(ONE_MANAGER).write(dir);
    var cluster = ONE_MANAGER.cluster().toBuilder().setId("another").build();
    DockerDirectoryWriter.of(new DockerStateBuilder(ADDRESS).put(cluster).build()).write(other);

    Files.copy(other.resolve(CERTIFICATE), dir.resolve(CERTIFICATE), REPLACE_EXISTING);
    assertFails(Reason.DAMAGED, "different nodes", () -> read(dir));
    Files.copy(other.resolve(KEY), dir.resolve(KEY), REPLACE_EXISTING);
    assertFails(Reason.DAMAGED, "does not decrypt entry 1", () -> read(dir));
  }

  @Test
  void workerHasAnIdentityAndManagersButNoState() throws Exception {
    DockerDirectoryWriter.of(ONE_MANAGER).asWorker("w1").write(dir);
    DockerDirectory directory = DockerDirectory.open(dir);

    assertEquals(
        new PeerIdentity(CLUSTER_ID, NodeRole.WORKER, "w1"), directory.workerIdentity().self());
    assertEquals(List.of(new KnownManager(MANAGER_ID, ADDRESS)), directory.knownManagers());
    assertEquals(directory.workerIdentity().notAfter(), directory.certificateExpiry());
    assertFails(Reason.NOT_A_MANAGER, "is a worker", () -> read(dir));
  }

  @Test
  void interruptedRenewalUsesTheCertificateThatMatchesTheKey(@TempDir Path next) throws Exception {
    DockerDirectoryWriter.of(ONE_MANAGER).asWorker("w1").write(dir);
    DockerDirectoryWriter.of(ONE_MANAGER).asWorker("w1").write(next);
    Files.copy(next.resolve(KEY), dir.resolve(KEY), REPLACE_EXISTING);
    assertFails(
        Reason.DAMAGED, "does not belong", () -> DockerDirectory.open(dir).workerIdentity());

    Files.copy(next.resolve(CERTIFICATE), dir.resolve("certificates/.swarm-node.crt"));

    assertEquals(
        DockerDirectory.open(next).workerIdentity().chain(),
        DockerDirectory.open(dir).workerIdentity().chain());
  }

  @Test
  void otherPathsAreNotSwarmDirectories() throws Exception {
    assertFails(Reason.NOT_A_SWARM_DIRECTORY, "not in a swarm", () -> read(dir));
    assertFails(Reason.NOT_A_SWARM_DIRECTORY, "no such directory", () -> read(dir.resolve("x")));
    Path file = Files.createFile(dir.resolve("file"));
    assertFails(Reason.NOT_A_SWARM_DIRECTORY, "no such directory", () -> read(file));
    DockerDirectoryWriter.of(ONE_MANAGER).write(dir.resolve("swarm"));
    assertFails(Reason.NOT_A_SWARM_DIRECTORY, "use " + dir.resolve("swarm"), () -> read(dir));
  }

  @Test
  void olderAndNewerLogDirectoriesAreUnsupported() throws Exception {
    DockerDirectoryWriter.of(ONE_MANAGER).write(dir);
    Path raft = dir.resolve("raft");
    Files.createDirectory(raft.resolve("wal"));
    assertEquals(ONE_MANAGER, read(dir), "Docker keeps the old log after a migration");

    Files.move(raft.resolve("wal-v3-encrypted"), raft.resolve("wal-v4-encrypted"));
    assertFails(Reason.UNSUPPORTED_FORMAT, "newer format", () -> read(dir));
    Files.move(raft.resolve("wal-v4-encrypted"), dir.resolve("moved"));
    assertFails(Reason.UNSUPPORTED_FORMAT, "Docker 1.12", () -> read(dir));
    Files.delete(raft.resolve("wal"));
    assertFails(Reason.DAMAGED, "log is missing", () -> read(dir));
  }

  @Test
  void editedJsonFilesAreReadAsDockerReadsThem() throws Exception {
    DockerDirectoryWriter.of(ONE_MANAGER).write(dir);
    edit("state.json", _ -> "null");
    edit("docker-state.json", _ -> "{\r\n\"localaddr\": \"a\", \"RemoteAddr\": null, \"X\": [1]}");
    assertEquals(List.of(), DockerDirectory.open(dir).knownManagers());
    assertEquals(new Settings("a", "", "", "", "", 0), DockerDirectory.open(dir).settings());

    for (String json : List.of("", "{", "{} {}", "[]", "{\"LocalAddr\": 1}")) {
      edit("docker-state.json", _ -> json);
      assertFails(Reason.DAMAGED, "docker-state.json", () -> DockerDirectory.open(dir));
    }
  }

  @Test
  void oversizedAndSpecialFilesAreNotRead() throws Exception {
    DockerDirectoryWriter.of(ONE_MANAGER).write(dir);
    Path snapshot = dir.resolve("raft/snap-v3-encrypted/%016x-%016x.snap".formatted(1, 1));
    Fixtures.resize(snapshot, 3L << 30);
    assertFails(Reason.UNSUPPORTED_FORMAT, "larger than 1 GiB", () -> read(dir));
    Fixtures.resize(dir.resolve(KEY), 3L << 30);
    assertFails(Reason.DAMAGED, "larger than 1 MiB", () -> read(dir));
    Files.delete(dir.resolve(KEY));
    Files.createDirectory(dir.resolve(KEY));
    assertFails(Reason.DAMAGED, "not a regular file", () -> read(dir));
  }

  @ParameterizedTest
  @EnabledOnOs(OS.LINUX)
  @ValueSource(
      strings = {"worker/tasks.db", "raft/wal-v3-encrypted/0000000000000000-0000000000000000.wal"})
  void directoryIsInUseWhileAFileIsLocked(String name, @TempDir Path other) throws Exception {
    DockerDirectoryWriter.of(ONE_MANAGER).write(dir);
    DockerDirectoryWriter.of(ONE_MANAGER).write(other);
    DockerDirectory directory = DockerDirectory.open(dir);

    try (FileChannel file = FileChannel.open(dir.resolve(name), WRITE);
        FileLock ignored = file.lock()) {
      assertTrue(directory.isInUse());
      assertFalse(DockerDirectory.open(other).isInUse());
    }
    assertFalse(directory.isInUse());
  }

  @Test
  void devicesAreFormattedAsInProcLocks() {
    List<String> mounts =
        List.of(
            "1 0 8:1 / / rw - ext4 /dev/sda1 rw",
            "2 1 0:35 / /my\\040data rw - btrfs /dev/sdb rw",
            "3 1 0:36 / /my rw - tmpfs tmpfs rw");

    assertEquals(Optional.of("00:23"), FileLocks.mountDevice(mounts, Path.of("/my data/a.wal")));
    assertEquals(Optional.of("08:01"), FileLocks.mountDevice(mounts, Path.of("/mydata/a.wal")));
    assertEquals("103:12c", FileLocks.statDevice(0x11032c));
  }

  private void edit(String name, UnaryOperator<String> change) throws IOException {
    Files.writeString(dir.resolve(name), change.apply(Files.readString(dir.resolve(name))));
  }
}
