package dev.swarm.manager.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.io.StateMachine.SnapshotRule;
import dev.swarm.manager.raft.RaftOptions.Start;
import dev.swarm.manager.raft.RaftTestCluster.Manager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftSnapshotTest {
  @TempDir Path directory = Path.of("");

  @Test
  void snapshotIsTakenAtTheEntryLimitAndUsedOnRestart() throws IOException {
    try (var raftTestCluster =
        new RaftTestCluster(directory, o -> o.withSnapshots(10, 1 << 30, 2, 0))) {
      Manager one = raftTestCluster.bootstrap("one");
      for (int i = 0; i < 105; i++) {
        one.propose("entry " + i);
      }
      raftTestCluster.awaitSnapshot("one");
      raftTestCluster.stop("one");
      assertTrue(snapshots(raftTestCluster).size() <= 2, snapshots(raftTestCluster).toString());
      Manager again = raftTestCluster.start("one", Start.RESTART);
      again.stateMachine().awaitLeading();
      assertEquals(1, again.stateMachine().restores());
      assertEquals(RatisLogTest.numbered(0, 105), again.stateMachine().entries());
    }
  }

  @Test
  void followerCatchesUpIfItsSnapshotEndsJustBeforeTheLeadersLog() throws IOException {
    try (var cluster = new RaftTestCluster(directory, o -> o.withSnapshots(20, 1 << 30, 1, 0))) {
      Manager one = cluster.bootstrap("one");
      Manager two = cluster.join("two");
      cluster.join("three");
      RatisLogTest.numbered(0, 20).forEach(one::propose);
      cluster.awaitSnapshot("three");
      cluster.stop("three");
      leadAndCompact(cluster, two);
      cluster.start("three", Start.RESTART).stateMachine().awaitEntry("after compaction");
    }
  }

  @Test
  void followerCatchesUpIfTheLeaderChangesWhileItFetchesASnapshot() throws Exception {
    try (var cluster = new RaftTestCluster(directory, o -> o.withSnapshots(20, 1 << 30, 1, 0))) {
      Manager one = cluster.bootstrap("one");
      one.stateMachine().setRule(new SnapshotRule(1 << 30, 0));
      Manager two = cluster.join("two");
      cluster.join("three");
      cluster.stop("three");
      RatisLogTest.numbered(0, 5).forEach(one::propose);
      leadAndCompact(cluster, two);
      var fetching = new CompletableFuture<Void>();
      cluster.beforeSnapshotRead =
          () -> {
            fetching.complete(null);
            one.stateMachine().awaitEntry("from the new leader");
          };
      Manager three = cluster.start("three", Start.RESTART);
      RaftTestCluster.done(fetching);
      RaftTestCluster.done(two.log().transferLeadership("one"));
      one.stateMachine().awaitLeading();
      one.propose("from the new leader");
      three.stateMachine().awaitEntry("from the new leader");
      assertEquals(one.stateMachine().entries(), three.stateMachine().entries());
    }
  }

  /** A new term starts a new segment, so {@code next} can delete all earlier entries. */
  private static void leadAndCompact(RaftTestCluster cluster, Manager next) {
    RaftTestCluster.done(cluster.leader().log().transferLeadership(next.peer().id()));
    next.stateMachine().awaitLeading();
    eventually(
        "a compacted log",
        () -> {
          next.propose("filler");
          try (var files = Files.walk(cluster.home(next.peer().id()))) {
            return files.noneMatch(
                file -> file.getFileName().toString().matches("log_(0-.*|inprogress_0)"));
          } catch (IOException | UncheckedIOException deletedMeanwhile) {
            return false;
          }
        });
    next.propose("after compaction");
  }

  @Test
  void snapshotIntervalAndRetentionFromStateMachineOverrideDefaults() throws IOException {
    try (var raftTestCluster =
        new RaftTestCluster(directory, o -> o.withSnapshots(1 << 30, 1 << 30, 1, 0))) {
      Manager one = raftTestCluster.bootstrap("one");
      one.stateMachine().setRule(new SnapshotRule(5, 2));
      List<String> proposed = new ArrayList<>();
      eventually(
          "three snapshots",
          () -> {
            proposed.add("entry " + proposed.size());
            one.propose(proposed.getLast());
            return snapshots(raftTestCluster).size() == 3;
          });
      one.stateMachine().setRule(new SnapshotRule(5, 0));
      eventually(
          "one snapshot",
          () -> {
            proposed.add("entry " + proposed.size());
            one.propose(proposed.getLast());
            return snapshots(raftTestCluster).size() == 1;
          });
      raftTestCluster.stop("one");
      Manager again = raftTestCluster.start("one", Start.RESTART);
      again.stateMachine().awaitLeading();
      assertEquals(proposed, again.stateMachine().entries());
    }
  }

  @Test
  void raftLogStaysSmallIfItsSizeInBytesTriggersSnapshots() throws IOException {
    try (var raftTestCluster =
        new RaftTestCluster(directory, o -> o.withSnapshots(1 << 30, 1 << 20, 1, 0))) {
      Manager one = raftTestCluster.bootstrap("one");
      List<String> proposed = new ArrayList<>();
      for (int i = 0; i < 60; i++) {
        proposed.add(i + "x".repeat(500_000));
        one.propose(proposed.getLast());
      }
      // A snapshot that falls due while another is being written starts with the next entry.
      eventually(
          "small log",
          () -> {
            proposed.add("next " + proposed.size());
            one.propose(proposed.getLast());
            return logBytes(raftTestCluster) < 12 << 20;
          });
      raftTestCluster.stop("one");
      Manager again = raftTestCluster.start("one", Start.RESTART);
      again.stateMachine().awaitLeading();
      assertEquals(1, again.stateMachine().restores());
      assertEquals(proposed, again.stateMachine().entries());
    }
  }

  /** The test state machine's snapshot holds all entries, so the state grows with the log. */
  @Test
  void snapshotIsTakenAt8MibOfLogAndAgainWhenNewEntriesExceedTheSnapshotSize() throws IOException {
    try (var raftTestCluster = new RaftTestCluster(directory, UnaryOperator.identity())) {
      Manager one = raftTestCluster.bootstrap("one");
      String entry = "x".repeat(1 << 20);
      for (int i = 0; i < 8; i++) {
        one.propose(entry);
      }
      awaitSnapshotOfMib(raftTestCluster, 8);
      // A restart ends the snapshot write, during which no other snapshot would start.
      raftTestCluster.stop("one");
      Manager again = raftTestCluster.start("one", Start.RESTART);
      again.stateMachine().awaitLeading();
      // The snapshot file is slightly larger than eight entries, so the ninth entry exceeds it.
      for (int i = 0; i < 9; i++) {
        again.propose(entry);
      }
      awaitSnapshotOfMib(raftTestCluster, 17);
      eventually("a log without the oldest entries", () -> logBytes(raftTestCluster) < 12 << 20);
    }
  }

  private static void awaitSnapshotOfMib(RaftTestCluster raftTestCluster, int mib) {
    eventually(
        "snapshot of " + mib + " MiB",
        () ->
            snapshots(raftTestCluster).stream()
                .filter(file -> !file.toString().endsWith(".tmp"))
                .anyMatch(file -> file.toFile().length() >> 20 == mib));
  }

  @Test
  void partialSnapshotFileIsDeletedOnStartup() throws IOException {
    try (var raftTestCluster =
        new RaftTestCluster(directory, o -> o.withSnapshots(10, 1 << 30, 1, 0))) {
      Path half = raftTestCluster.home("one").resolve("snapshots");
      Files.createDirectories(half);
      Files.writeString(half.resolve("snapshot-1-2.written.tmp"), "half");
      raftTestCluster.bootstrap("one").propose("entry");
      assertEquals(List.of(), list(half));
    }
  }

  private static List<Path> snapshots(RaftTestCluster raftTestCluster) {
    return list(raftTestCluster.home("one").resolve("snapshots"));
  }

  private static long logBytes(RaftTestCluster raftTestCluster) {
    try (Stream<Path> files = Files.walk(raftTestCluster.home("one").resolve("raft"))) {
      long sum = 0;
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        sum += file.toFile().length();
      }
      return sum;
    } catch (IOException | UncheckedIOException e) {
      return Long.MAX_VALUE; // A file was deleted during the scan.
    }
  }

  private static List<Path> list(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static void eventually(String what, BooleanSupplier condition) {
    Object nobody = new Object();
    for (int tries = 0; tries < 600; tries++) {
      if (condition.getAsBoolean()) {
        return;
      }
      RaftTestCluster.waitALittle(nobody);
    }
    throw new AssertionError("no " + what);
  }
}
