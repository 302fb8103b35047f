package dev.swarm.worker.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.TaskReason;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathsRequest;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.os.MemoryDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A task has used a path on a data disk. The mount table and the devices are ordinary files. */
class FileSystemGuardTest {
  private final MemoryDisk disk = new MemoryDisk();
  @TempDir Path root;
  private Path point;
  private String path;
  private FileSystemGuard guard;

  @BeforeEach
  void startOnTheDisk() throws IOException {
    point = Files.createDirectory(root.toRealPath().resolve("data disk"));
    path = point + "/db";
    boot(device("sdb", 16, "first"));
    guard.beforeStart(path);
  }

  /** Starts a new daemon on a host with these mounts. */
  private void boot(String... mounts) throws IOException {
    mount(mounts);
    PathFileSystemStore records = new PathFileSystemStore(disk, Runnable::run);
    records.restore();
    guard =
        new FileSystemGuard(records, new HostMounts(root.resolve("table"), root.resolve("uuid")));
  }

  private void mount(String... mounts) throws IOException {
    Files.writeString(
        root.resolve("table"), "1 0 8:1 / / rw - ext4 /dev/root rw\n" + String.join("", mounts));
  }

  private static String line(Path at, String number, String type, String source) {
    return "2 1 %s / %s rw shared:1 - %s %s rw\n"
        .formatted(number, at.toString().replace(" ", "\\040"), type, source);
  }

  private String device(String name, int minor, String uuid) throws IOException {
    Path device = Files.writeString(root.resolve(name), "");
    Path link = Files.createDirectories(root.resolve("uuid")).resolve(uuid);
    Files.deleteIfExists(link);
    Files.createSymbolicLink(link, device);
    return line(point, "8:" + minor, "xfs", device.toString());
  }

  private void writeRows() throws IOException {
    Files.writeString(Files.createDirectories(Path.of(path)).resolve("rows"), "1");
  }

  private void assertWaits(String name) {
    EngineException wait = assertThrows(EngineException.class, () -> guard.beforeStart(name));
    assertTrue(wait.isNotYet());
    assertEquals(
        new TaskReason.AwaitsFileSystem(name, point.toString()),
        TaskReason.of(String.valueOf(wait.getMessage())));
  }

  private void assertStarts(String name) throws IOException {
    assertFalse(guard.isMissing(name));
    guard.beforeStart(name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"nothing", "an empty directory", "an outdated copy"})
  void taskWaitsUntilTheDiskIsMountedWhateverTheRootDiskHas(String content) throws IOException {
    boot();
    if (content.contains("directory")) {
      Files.createDirectory(Path.of(path));
    } else if (content.contains("copy")) {
      writeRows();
    }
    assertWaits(path);

    mount(device("sdb", 16, "first"));
    assertStarts(path);
  }

  @Test
  void failedAutomountAndBindOfTheRootDiskAreNotTheDisk() throws IOException {
    boot(line(point, "0:40", "autofs", "systemd-1"));
    assertWaits(path);
    boot(line(point, "8:1", "ext4", "/dev/root"));
    assertWaits(path);
  }

  @Test
  void renumberedDiskIsTheSameEvenWithoutFiles() throws IOException {
    boot(device("sdc", 32, "first"));
    assertStarts(path);
  }

  @Test
  void anotherDiskInItsPlaceNeedsTheDataOrARestore() throws IOException {
    boot(device("sdc", 16, "second"));
    Files.writeString(
        Files.createDirectories(Path.of(path, ".swarm-restore")).resolve("download"), "1");
    assertWaits(path);
    assertThrows(IOException.class, () -> guard.beforeBackup(path));
    guard.beforeRestore(path);

    writeRows();
    assertStarts(path);
  }

  @Test
  void fileServerMayGetAnotherAddress() throws IOException {
    boot(line(point, "0:50", "nfs4", "old:/export"));
    assertStarts(path);
    boot(line(point, "0:51", "nfs4", "new:/export"));
    assertStarts(path);
    boot();
    assertWaits(path);
  }

  @Test
  void tmpfsAndBindOnOneDiskAreNotRecorded() throws IOException {
    Path other = root.toRealPath().resolve("other");
    for (String mount :
        List.of(line(other, "0:60", "tmpfs", "tmpfs"), line(other, "8:1", "ext4", "/dev/root"))) {
      boot(mount);
      assertStarts(other + "/cache");
      boot();
      assertStarts(other + "/cache");
    }
  }

  @Test
  void linkWaitsForItsTargetUntilItGetsANewOne() throws IOException {
    Path link = Files.createSymbolicLink(root.resolve("link"), Path.of(path));
    assertStarts(link.toString());
    boot();
    assertWaits(link.toString());

    Files.delete(link);
    Files.createSymbolicLink(link, Files.createDirectory(root.resolve("moved")));
    assertStarts(link.toString());
  }

  @Test
  void releaseConcernsOnePathAndNewOnes() throws IOException {
    assertStarts(point + "/second");
    assertFalse(guard.release(path));
    boot();
    assertWaits(point + "/new");

    assertTrue(guard.release(path));
    boot();

    assertStarts(path);
    assertStarts(point + "/new");
    assertWaits(point + "/second");
  }

  @Test
  void releasedPathIsGuardedAgainOnceItHasADisk() throws IOException {
    boot();
    assertTrue(guard.release(path));
    boot(device("sdc", 32, "second"));
    assertStarts(path);
    boot();
    assertWaits(path);
  }

  @Test
  void runningTaskOfAnEarlierDaemonIsRecorded() throws IOException {
    Path other = root.toRealPath().resolve("other");
    mount(line(other, "8:48", "ext4", "/dev/none"));
    guard.whileRunning(other.toString());
    boot();
    assertTrue(guard.isMissing(other.toString()));
  }

  @Test
  void rootDisksDirectoryIsNeitherSavedNorRestoredNorReportedAsEmpty() throws IOException {
    boot();
    LocalBackupEngine engine = new LocalBackupEngine(root);
    NodeVolumes volumes =
        new NodeVolumes(engine, new NodeMarks(new MarkFiles(engine), new Random(1)), guard);

    for (IOException refusal :
        List.of(
            assertThrows(IOException.class, () -> volumes.hostPath(path)),
            assertThrows(IOException.class, () -> volumes.hostPathToRestore(path)))) {
      assertTrue(String.valueOf(refusal.getMessage()).contains("no longer mounted at " + point));
    }
    assertEquals(
        List.of(HostPathContent.PATH_DATA),
        new HostPathInspector(() -> true, guard, Runnable::run)
            .inspect(HostPathsRequest.newBuilder().addPaths(path).build())
            .toCompletableFuture()
            .join()
            .getContentsList());
  }
}
