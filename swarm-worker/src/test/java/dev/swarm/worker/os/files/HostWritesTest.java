package dev.swarm.worker.os.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.host.NodeThreads;
import dev.swarm.host.SystemClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a program that no pause reaches may do during the last pass. */
class HostWritesTest {
  @TempDir Path root = Path.of("");
  private Path volume = Path.of("");
  private Path staged = Path.of("");

  private interface Write {
    void run() throws IOException;
  }

  @BeforeEach
  void createVolume() throws IOException {
    volume = Files.createDirectory(root.resolve("volume"));
    staged = Files.createDirectory(root.resolve("staged"));
    Files.writeString(volume.resolve("a"), "first");
    Files.writeString(volume.resolve("b"), "second");
    Files.createDirectory(volume.resolve("c"));
  }

  /** The write happens once the pass has listed the directory and opened its first file. */
  private void copy(boolean hostPath, Write write) throws IOException {
    ParentSnapshot parent = new ParentSnapshot(root.resolve("list"), "boot");
    AtomicBoolean written = new AtomicBoolean();
    try (BackupCopy copy =
        new BackupCopy(volume, staged, root, parent, new SystemClock(), NodeThreads::start)) {
      if (hostPath) {
        copy.allowHostWrites();
      }
      copy.lastPass(bytes -> {
        if (!written.getAndSet(true)) {
          write.run();
        }
      });
      copy.finish();
    }
  }

  private void append() throws IOException {
    Files.writeString(volume.resolve("a"), " and more", StandardOpenOption.APPEND);
  }

  @Test
  void hostPathIsCopiedWhileFilesAreCreatedExtendedAndRemoved() throws IOException {
    copy(
        true,
        () -> {
          append();
          Files.createFile(volume.resolve("new"));
          Files.delete(volume.resolve("b"));
          Files.delete(volume.resolve("c"));
        });
    assertEquals(List.of("a"), List.of(staged.toFile().list()));
    assertEquals("first", Files.readString(staged.resolve("a")));
  }

  @Test
  void volumeAllowsNoGrowingFile() {
    assertThrows(FileChangedException.class, () -> copy(false, this::append));
  }

  @Test
  void volumeAllowsNoRemoval() {
    assertThrows(
        FileChangedException.class, () -> copy(false, () -> Files.delete(volume.resolve("b"))));
  }

  /** The missing part of a large file looks like a hole. */
  @ParameterizedTest
  @ValueSource(ints = {100, 1 << 20})
  void truncatedFileIsRejected(int size) throws IOException {
    Path file = Files.write(volume.resolve("a"), new byte[size]);
    assertThrows(FileChangedException.class, () -> copy(true, () -> TestTrees.resize(file, 0)));
  }

  @Test
  void fileThatIsOverwrittenWhileItIsReadIsRejectedAlthoughItGrows() {
    TreeWalker.BlockVisitor overwrite =
        (offset, data) -> {
          data.position(data.limit());
          Files.writeString(volume.resolve("a"), "another, longer version");
        };
    assertThrows(
        FileChangedException.class,
        () ->
            TreeWalker.walk(
                volume,
                root,
                TreeWalker.Tolerance.HOST_WRITES,
                (entry, source) -> {
                  if (entry.path().equals("a")) {
                    assertEquals(1, source.readBlocks(overwrite));
                  }
                }));
  }
}
