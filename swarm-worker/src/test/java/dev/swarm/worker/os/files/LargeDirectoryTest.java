package dev.swarm.worker.os.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.host.NodeThreads;
import dev.swarm.host.SystemClock;
import dev.swarm.host.tar.Entry.Kind;
import dev.swarm.worker.os.files.TreeWalker.Tolerance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Walks directories that are large enough for other threads to read their status in advance. */
class LargeDirectoryTest {
  private static final int FILES = 1100;

  @TempDir Path root = Path.of("");
  private Path volume = Path.of("");

  @BeforeEach
  void createVolume() throws IOException {
    volume = Files.createDirectory(root.resolve("volume"));
    fill(volume);
  }

  /** Each file's size is its number. */
  private static void fill(Path directory) throws IOException {
    for (int i = 0; i < FILES; i++) {
      Files.write(directory.resolve("%04d".formatted(i)), new byte[i]);
    }
  }

  @Test
  void nestedDirectoriesAreListedInOrderWithEachFilesOwnStatus() throws IOException {
    fill(Files.createDirectory(volume.resolve("0100d")));
    List<String> paths = new ArrayList<>();
    TreeWalker.list(
        volume,
        (entry, status) -> {
          paths.add(entry.path());
          if (entry.kind() == Kind.FILE) {
            assertEquals(Long.parseLong(TreeWriter.nameOf(entry.path())), status.size());
          }
        });
    assertEquals(
        TestTrees.list(volume).stream().map(path -> volume.relativize(path).toString()).toList(),
        paths);
  }

  /** Changes a file whose status the walk has already read, and returns the entries' kinds. */
  private Map<String, Kind> walkAndRemove(Tolerance tolerance, boolean linkInstead)
      throws IOException {
    Map<String, Kind> kinds = new TreeMap<>();
    TreeWalker.walk(
        volume,
        root,
        tolerance,
        (entry, source) -> {
          kinds.put(entry.path(), entry.kind());
          if (entry.path().equals("0200")) {
            Files.delete(volume.resolve("0201"));
            if (linkInstead) {
              Files.createSymbolicLink(volume.resolve("0201"), Path.of("0000"));
            }
          }
        });
    return kinds;
  }

  @Test
  void fileThatIsRemovedDuringTheLastPassIsAChange() {
    assertThrows(FileChangedException.class, () -> walkAndRemove(Tolerance.NONE, false));
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void linkThatReplacesAFileIsNotFollowed(Tolerance tolerance) throws IOException {
    assertEquals(Kind.SYMLINK, walkAndRemove(tolerance, true).get("0201"));
  }

  @Test
  void onlyAPassThatCopiedMuchIsWorthRepeating() throws IOException {
    ParentSnapshot parent = new ParentSnapshot(root.resolve("list"), "boot");
    Path staged = TestTrees.directory(root);
    try (BackupCopy copy =
        new BackupCopy(volume, staged, root, parent, new SystemClock(), NodeThreads::start)) {
      copy.livePass(bytes -> {});
      assertTrue(copy.copiedMuch());
      for (int i = 10; i < FILES; i++) {
        Files.delete(volume.resolve("%04d".formatted(i)));
      }
      copy.livePass(bytes -> {});
      assertFalse(copy.copiedMuch());
    }
  }
}
