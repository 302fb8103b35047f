package dev.swarm.worker.os.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.core.api.Clock;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.SystemClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which files a backup stages. {@code IncrementalBackupTest} adds restic. */
class BackupCopyTest {
  @TempDir Path root = Path.of("");
  private Path volume = Path.of("");
  private Path staged = Path.of("");
  private Duration ahead = Duration.ofMinutes(1);

  /** While this clock is ahead, all files are old enough for a stamp. */
  private final Clock clock =
      new Clock() {
        @Override
        public Instant now() {
          return new SystemClock().now().plus(ahead);
        }

        @Override
        public long nanoTime() {
          return 0;
        }
      };

  private record Counts(long placeholders, long lookalikes) {}

  @BeforeEach
  void createVolume() throws IOException {
    assumeTrue(Flush.of(root, clock::now).isPresent(), "needs ext4 or XFS");
    volume = Files.createDirectory(root.resolve("volume"));
    Files.writeString(volume.resolve("cold"), "cold");
    Files.writeString(volume.resolve("file"), "a");
  }

  private ParentSnapshot parent() {
    return new ParentSnapshot(root.resolve("list"), "boot");
  }

  private BackupCopy open() throws IOException {
    awaitNextFileTime();
    staged = TestTrees.directory(root);
    return new BackupCopy(volume, staged, root, parent(), clock, NodeThreads::start);
  }

  private void awaitNextFileTime() throws IOException {
    Path probe = root.resolve("probe");
    FileTime first = Files.getLastModifiedTime(Files.writeString(probe, "x"));
    while (first.equals(Files.getLastModifiedTime(Files.writeString(probe, "x")))) {
      Thread.onSpinWait();
    }
  }

  private Counts backUp() throws IOException {
    return backUp(() -> {}, () -> {});
  }

  private Counts backUp(Runnable beforePause, Runnable afterPause) throws IOException {
    try (BackupCopy copy = open()) {
      copy.livePass(bytes -> {});
      beforePause.run();
      copy.lastPass(bytes -> {});
      afterPause.run();
      copy.finish();
      copy.savedAs("snapshot");
      return new Counts(copy.placeholders(), copy.lookalikes());
    }
  }

  private ByteBuffer map() throws IOException {
    try (FileChannel file =
        FileChannel.open(
            volume.resolve("file"), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      return file.map(FileChannel.MapMode.READ_WRITE, 0, 1);
    }
  }

  private String stagedFile() throws IOException {
    return Files.readString(staged.resolve("file"));
  }

  @Test
  void unchangedFilesNeedNoSpace() throws IOException {
    assertEquals(new Counts(0, 0), backUp());
    assertEquals(new Counts(2, 0), backUp());
    assertEquals(0, TreeSize.of(staged).bytes());
    assertEquals(TreeCount.of(volume), TreeCount.of(staged));
  }

  @Test
  void extendedAttributesAreStagedWhetherOldOrNew() throws IOException {
    TestTrees.setXattr(volume.resolve("cold"), "user.old", "01");
    backUp();
    TestTrees.setXattr(volume.resolve("file"), "user.new", "02");
    assertEquals(new Counts(1, 1), backUp());
    assertEquals(TestTrees.xattrs(volume), TestTrees.xattrs(staged));
  }

  @Test
  void writeToAPageThatWasDirtyBeforeTheLastBackupIsStaged() throws IOException {
    ByteBuffer mapping = map().put(0, (byte) 'b');
    backUp();
    mapping.put(0, (byte) 'c');
    assertEquals(new Counts(1, 0), backUp());
    assertEquals("c", stagedFile());
  }

  @Test
  void mappedWritesAroundThePauseAreStagedInThatBackupAndTheNext() throws IOException {
    ByteBuffer mapping = map();
    backUp();
    backUp(() -> mapping.put(0, (byte) 'b'), () -> mapping.put(0, (byte) 'c'));
    assertEquals("b", stagedFile());
    backUp();
    assertEquals("c", stagedFile());
  }

  @Test
  void fileThatIsTooNewForAStampIsStagedAgainUnlessItSettlesDuringTheUpload() throws IOException {
    ahead = Duration.ofMinutes(-1);
    backUp();
    assertEquals(new Counts(0, 2), backUp(() -> {}, () -> ahead = Duration.ofMinutes(1)));
    assertEquals(new Counts(2, 0), backUp());
  }

  @Test
  void rewrittenFileWithItsOldSizeAndTimeIsALookalike() throws IOException {
    backUp();
    Path file = volume.resolve("file");
    FileTime time = Files.getLastModifiedTime(file);
    Files.setLastModifiedTime(Files.writeString(file, "b"), time);
    assertEquals(new Counts(1, 1), backUp());
  }

  @Test
  void placeholderWithANameThatTheParentLacksIsRejected() throws IOException {
    Path links = Files.createDirectory(volume.resolve("links"));
    Files.createLink(links.resolve("link"), volume.resolve("file"));
    backUp();
    assertEquals(new Counts(3, 0), backUp());
    Files.move(links, volume.resolve("renamed"));
    assertThrows(ParentSnapshot.UnusableException.class, this::backUp);
  }

  @Test
  void listOfAnotherBootOrWithoutItsEndIsIgnored() throws IOException {
    backUp();
    Path list = root.resolve("list");
    assertEquals(Optional.empty(), new ParentSnapshot(list, "next boot").id());
    TestTrees.resize(list, Files.size(list) - 1);
    assertEquals(new Counts(0, 0), backUp());
  }

  @Test
  void onlyAChangedFileCountsAgainstTheQuota() throws IOException {
    BackupCopy.Quota none =
        bytes -> {
          throw new IOException("full");
        };
    backUp();
    try (BackupCopy copy = open()) {
      copy.livePass(none);
      Files.writeString(volume.resolve("file"), "longer");
      assertEquals("full", assertThrows(IOException.class, () -> copy.lastPass(none)).getMessage());
    }
  }
}
