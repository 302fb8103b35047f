package dev.swarm.manager.raft;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.CodedInputStream;
import dev.swarm.manager.raft.RaftOptions.Start;
import dev.swarm.manager.raft.RaftTestCluster.Manager;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TornWriteTest {
  private static final int SECTOR_BYTES = 512;

  @TempDir Path directory = Path.of("");
  private RaftTestCluster raftTestCluster =
      new RaftTestCluster(directory, UnaryOperator.identity());
  private Path segment = Path.of("");

  /** Writes nine short entries and a long one, which the tests then damage. */
  @BeforeEach
  void write() throws IOException {
    raftTestCluster = new RaftTestCluster(directory, UnaryOperator.identity());
    Manager one = raftTestCluster.bootstrap("one");
    for (int i = 0; i < 9; i++) {
      one.propose("entry " + i);
    }
    one.propose("x".repeat(5000));
    raftTestCluster.stop("one");
    try (Stream<Path> files = Files.walk(raftTestCluster.home("one"))) {
      segment =
          files.filter(f -> f.toString().contains("log_inprogress")).findFirst().orElseThrow();
    }
  }

  @AfterEach
  void close() {
    raftTestCluster.close();
  }

  @Test
  void lastEntryWithAnUnwrittenMiddleSectorIsTruncated() throws IOException {
    change(content -> {
      int sector = (content.length - 2000) / SECTOR_BYTES * SECTOR_BYTES;
      Arrays.fill(content, sector, sector + SECTOR_BYTES, (byte) 0);
      return Arrays.copyOf(content, content.length + 4096);
    });
    assertNineAreLeft();
  }

  @Test
  void lastEntryWithAnUnwrittenEndIsTruncated() throws IOException {
    change(content -> {
      int end = (content.length - 1000) / SECTOR_BYTES * SECTOR_BYTES;
      return Arrays.copyOf(Arrays.copyOf(content, end), content.length + 4096);
    });
    assertNineAreLeft();
  }

  @Test
  void lastEntryWithAnUnwrittenStartIsTruncated() throws IOException {
    change(content -> {
      int start = lastEntry(content);
      int sector = (start / SECTOR_BYTES + 1) * SECTOR_BYTES;
      Arrays.fill(content, start, sector + SECTOR_BYTES, (byte) 0);
      return Arrays.copyOf(content, content.length + 4096);
    });
    assertNineAreLeft();
  }

  @ParameterizedTest
  @ValueSource(bytes = {0, 1})
  void lastEntryCutShortByEndOfFileIsTruncated(byte lastWritten) throws IOException {
    change(content -> {
      byte[] cut = Arrays.copyOf(content, content.length - 1234);
      cut[cut.length - 1] = lastWritten;
      return cut;
    });
    assertNineAreLeft();
  }

  @Test
  void wholeEntryWithAWrongChecksumThatEndsInZeroFailsStartup() throws IOException {
    change(content -> {
      int start = lastEntry(content);
      int end = 8 * SECTOR_BYTES - 1;
      int length = end - start - 6; // without the length's two bytes and the checksum
      content[start] = (byte) (length | 0x80);
      content[start + 1] = (byte) (length >> 7);
      Arrays.fill(content, end - 1, content.length, (byte) 0);
      return content;
    });
    var failure =
        assertThrows(IOException.class, () -> raftTestCluster.start("one", Start.RESTART));
    assertTrue(failure.toString().contains("after entry 9"), failure.toString());
  }

  @Test
  void flippedBitInTheLastEntryFailsStartup() throws IOException {
    change(content -> {
      content[content.length - 2000] ^= 1;
      return Arrays.copyOf(content, content.length + 4096);
    });
    var failure =
        assertThrows(IOException.class, () -> raftTestCluster.start("one", Start.RESTART));
    assertTrue(failure.toString().contains(segment.toString()), failure.toString());
    assertTrue(failure.toString().contains("after entry 9"), failure.toString());
  }

  @Test
  void corruptEarlierEntryFailsStartup() throws IOException {
    change(content -> {
      content[400] ^= 1;
      return content;
    });
    assertThrows(IOException.class, () -> raftTestCluster.start("one", Start.RESTART));
  }

  @Test
  void corruptEntryLengthFailsStartup() throws IOException {
    change(content -> {
      content[8] |= (byte) 0x80;
      content[9] = (byte) 0xff;
      content[10] = 0x7f;
      return content;
    });
    assertThrows(IOException.class, () -> raftTestCluster.start("one", Start.RESTART));
  }

  private List<Path> severalFiles() throws IOException {
    Manager one = raftTestCluster.start("one", Start.RESTART);
    one.stateMachine().awaitLeading();
    for (int i = 0; i < 4; i++) {
      one.propose("x".repeat(1_900_000));
    }
    raftTestCluster.stop("one");
    return closedFiles(raftTestCluster.home("one"));
  }

  private static List<Path> closedFiles(Path home) throws IOException {
    try (Stream<Path> files = Files.walk(home)) {
      return files
          .filter(f -> f.toString().matches(".*/current/log_\\d+-\\d+"))
          .sorted(Comparator.comparingLong(TornWriteTest::start))
          .toList();
    }
  }

  private static long start(Path closed) {
    return Long.parseLong(closed.getFileName().toString().split("[_-]")[1]);
  }

  /** Forces a new cluster and asserts the entry count; returns whether a loss was reported. */
  private boolean forceNewClusterExpecting(int entries) throws IOException {
    Manager alone = raftTestCluster.start("one", Start.FORCE_NEW_CLUSTER);
    alone.stateMachine().awaitLeading();
    assertEquals(entries, alone.stateMachine().entries().size());
    alone.propose("after");
    raftTestCluster.stop("one");
    Manager again = raftTestCluster.start("one", Start.RESTART);
    again.stateMachine().awaitLeading();
    assertEquals(entries + 1, again.stateMachine().entries().size());
    return RatisLog.dropped(raftTestCluster.home("one")).isPresent();
  }

  @Test
  void forceNewClusterTruncatesATornEntryWithoutReportingLoss() throws IOException {
    change(content -> Arrays.copyOf(content, content.length - 1234));
    assertFalse(forceNewClusterExpecting(9));
  }

  @Test
  void forceNewClusterReportsEntriesLostToCorruption() throws IOException {
    change(content -> {
      content[lastEntry(content) + 2000] ^= 1;
      return content;
    });
    byte[] damaged = Files.readAllBytes(segment);
    assertTrue(forceNewClusterExpecting(9));
    String lost = RatisLog.dropped(raftTestCluster.home("one")).orElseThrow();
    assertTrue(lost.startsWith("entries 10 to 10 of the Raft log could not be read"), lost);
    Path aside = raftTestCluster.home("one").resolve("dropped").resolve(segment.getFileName());
    assertArrayEquals(damaged, Files.readAllBytes(aside), "nothing is destroyed");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void forceNewClusterKeepsEntriesBeforeAMissingOrDamagedSegment(boolean missing)
      throws IOException {
    List<Path> closed = severalFiles();
    if (missing) {
      Files.delete(closed.get(1));
    } else {
      byte[] content = Files.readAllBytes(closed.get(1));
      content[content.length / 2] ^= 1;
      Files.write(closed.get(1), content);
    }
    assertTrue(forceNewClusterExpecting(10));
    String lost = RatisLog.dropped(raftTestCluster.home("one")).orElseThrow();
    // If the segment is only damaged further in, its first entry is intact.
    long first = start(closed.get(1)) + (missing ? 0 : 1);
    assertTrue(lost.startsWith("entries " + first + " to "), lost);
  }

  /** Ratis purges the newest covered segment first, so a crash can leave a gap. */
  @Test
  void logGapCoveredByASnapshotIsTolerated() throws IOException {
    UnaryOperator<RaftOptions> pruning = options -> options.withSnapshots(6, 64L << 20, 1, 0);
    try (RaftTestCluster others = new RaftTestCluster(directory.resolve("others"), pruning)) {
      Manager one = others.bootstrap("one");
      one.propose("x".repeat(1_900_000));
      one.propose("x".repeat(1_900_000));
      Path oldest = closedFiles(others.home("one")).getFirst();
      byte[] content = Files.readAllBytes(oldest);
      for (int i = 0; i < 8; i++) {
        one.propose("x".repeat(1_900_000));
      }
      for (int tries = 0; tries < 600 && Files.exists(oldest); tries++) {
        RaftTestCluster.waitALittle(one.stateMachine());
      }
      assertFalse(Files.exists(oldest));
      others.stop("one");
      Files.write(oldest, content);
      Manager again = others.start("one", Start.RESTART);
      again.stateMachine().awaitLeading();
      assertEquals(10, again.stateMachine().entries().size());
      assertFalse(Files.exists(oldest));
    }
  }

  @Test
  void missingSegmentFailsStartup() throws IOException {
    List<Path> closed = severalFiles();
    Files.delete(closed.get(1));
    var failure =
        assertThrows(IOException.class, () -> raftTestCluster.start("one", Start.RESTART));
    assertTrue(failure.toString().contains("of the Raft log are missing in"), failure.toString());
  }

  private static int lastEntry(byte[] content) {
    try {
      int last = 0;
      for (int at = "RaftLog1".length(); at < content.length; ) {
        last = at;
        var in = CodedInputStream.newInstance(content, at, content.length - at);
        int length = in.readRawVarint32();
        at += in.getTotalBytesRead() + length + 4;
      }
      return last;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private void assertNineAreLeft() throws IOException {
    Manager again = raftTestCluster.start("one", Start.RESTART);
    again.stateMachine().awaitLeading();
    assertEquals(RatisLogTest.numbered(0, 9), again.stateMachine().entries());
    again.propose("entry 9");
    raftTestCluster.stop("one");
    Manager once = raftTestCluster.start("one", Start.RESTART);
    once.stateMachine().awaitLeading();
    assertEquals(RatisLogTest.numbered(0, 10), once.stateMachine().entries());
  }

  private void change(UnaryOperator<byte[]> change) throws IOException {
    Files.write(segment, change.apply(Files.readAllBytes(segment)));
  }
}
