package dev.swarm.worker.os.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a volume may be saved in place. {@code InPlaceBackupTest} adds restic. */
class QuietTreeTest {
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

  @BeforeEach
  void createVolume() throws Exception {
    assumeTrue(Flush.of(root, clock::now).isPresent(), "needs ext4 or XFS");
    volume = Files.createDirectory(root.resolve("volume"));
    shell("mkdir dir; echo a >file; echo b >dir/one; echo c >dir/two; ln dir/two link");
  }

  private void shell(String script) throws Exception {
    TestTrees.run(volume, "sh", "-ec", script);
  }

  private ParentSnapshot parent() {
    return new ParentSnapshot(root.resolve("list"), "boot");
  }

  private void awaitNextFileTime() throws IOException {
    Path probe = root.resolve("probe");
    FileTime first = Files.getLastModifiedTime(Files.writeString(probe, "x"));
    while (first.equals(Files.getLastModifiedTime(Files.writeString(probe, "x")))) {
      Thread.onSpinWait();
    }
  }

  private QuietTree stamped() throws IOException {
    awaitNextFileTime();
    QuietTree tree = new QuietTree(volume, root);
    assertTrue(tree.stamp(parent(), Instant.EPOCH, clock));
    return tree;
  }

  private boolean canStamp(Instant lastChange) throws IOException {
    try (QuietTree tree = new QuietTree(volume, root)) {
      return tree.stamp(parent(), lastChange, clock);
    }
  }

  /** Returns the number of files that come from the parent. */
  private long saveInPlace() throws IOException {
    try (QuietTree tree = stamped()) {
      assertTrue(tree.isUnchanged());
      assertEquals(TreeCount.of(volume), tree.tally().count());
      tree.savedAs("snapshot", parent());
      return tree.unchangedFiles();
    }
  }

  /** Returns the number of placeholders. */
  private long stage(Instant backupStart) throws IOException {
    awaitNextFileTime();
    staged = TestTrees.directory(root);
    try (BackupCopy copy =
        new BackupCopy(volume, staged, root, parent(), clock, NodeThreads::start)) {
      copy.watchWritesSince(backupStart);
      copy.livePass(bytes -> {});
      copy.lastPass(bytes -> {});
      copy.finish();
      copy.savedAs("snapshot");
      return copy.placeholders();
    }
  }

  private ByteBuffer map() throws IOException {
    try (FileChannel file =
        FileChannel.open(
            volume.resolve("file"), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      return file.map(FileChannel.MapMode.READ_WRITE, 0, 1);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "echo more >>dir/one",
        "touch -r file ../time; echo x >file; touch -r ../time file",
        "echo x >file; echo a >file",
        "rm dir/one",
        "rm link",
        "touch dir/new",
        "touch -r dir ../time; touch dir/new; rm dir/new; touch -r ../time dir",
        "mv dir/one dir/other",
        "mv dir/one dir/other; mv dir/other dir/one",
        "mv dir ../away; mv ../away dir",
        "mv ../volume ../old; cp -a ../old ../volume",
        "ln file ../outside; echo x >../outside; rm ../outside",
        "chmod 600 dir/one",
        "chmod 700 .",
        "ln -s file dir/soft"
      })
  void changeAfterTheStampsIsFoundEvenIfItIsUndone(String change) throws Exception {
    saveInPlace();
    try (QuietTree tree = stamped()) {
      shell(change);
      assertFalse(tree.isUnchanged());
    }
  }

  @Test
  void newExtendedAttributeIsFound() throws IOException {
    try (QuietTree tree = stamped()) {
      TestTrees.setXattr(volume.resolve("file"), "user.new", "01");
      assertFalse(tree.isUnchanged());
    }
  }

  @Test
  void writeToAPageThatWasDirtyBeforeTheStampsIsFound() throws IOException {
    ByteBuffer mapping = map().put(0, (byte) 'b');
    try (QuietTree tree = stamped()) {
      mapping.put(0, (byte) 'c');
      assertFalse(tree.isUnchanged());
    }
  }

  @Test
  void mappedWriteAfterABackupIsReadByTheNext() throws IOException {
    ByteBuffer mapping = map().put(0, (byte) 'b');
    saveInPlace();
    mapping.put(0, (byte) 'c');
    assertEquals(3, saveInPlace());
  }

  @Test
  void ctimeThatALaterWriteCouldShareGetsNoStamp() throws IOException {
    ahead = Duration.between(new SystemClock().now(), lastChange());
    assertFalse(canStamp(Instant.EPOCH));
  }

  @Test
  void recentChangeIsAwaitedButAFutureOneIsNot() throws IOException {
    ahead = Duration.ofSeconds(1);
    assertFalse(canStamp(clock.now().plusSeconds(3600)));
    assertTrue(canStamp(lastChange()));
  }

  private Instant lastChange() throws IOException {
    return StagingSize.of(volume, parent(), root).lastChange();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "touch -r file ../time; echo x >file; touch -r ../time file",
        "cp -p file new; echo x >new; touch -r file new; mv new file",
        "touch -r link ../time; echo x >link; touch -r ../time link"
      })
  void changedFileThatResticWouldSkipMustBeStaged(String change) throws Exception {
    saveInPlace();
    shell(change);
    assertFalse(canStamp(Instant.EPOCH));
  }

  @Test
  void fileThatWasTooNewForItsLastStampMustBeStaged() throws IOException {
    ahead = Duration.ofMinutes(-1);
    stage(Instant.MAX);
    ahead = Duration.ofMinutes(1);
    assertFalse(canStamp(Instant.EPOCH));
  }

  @Test
  void filesOfARenamedDirectoryAreReadAgain() throws Exception {
    assertEquals(0, saveInPlace());
    assertEquals(4, saveInPlace());
    shell("mv dir renamed");
    assertEquals(2, saveInPlace());
  }

  @Test
  void bothKindsOfBackupShareTheListAndKeepExtendedAttributes() throws IOException {
    TestTrees.setXattr(volume.resolve("file"), "user.old", "01");
    saveInPlace();
    saveInPlace();
    assertEquals(4, stage(Instant.MAX));
    assertEquals(TestTrees.xattrs(volume), TestTrees.xattrs(staged));
    assertEquals(4, saveInPlace());
  }

  @ParameterizedTest
  @ValueSource(strings = {"echo more >>file", "rm dir/one"})
  void writeDuringABackupIsExpectedUntilABackupFindsNone(String write) throws Exception {
    saveInPlace();
    assertTrue(parent().wasQuiet());
    Instant start = lastChange();
    shell(write);
    stage(start);
    assertFalse(parent().wasQuiet());
    stage(lastChange());
    assertTrue(parent().wasQuiet());
  }
}
