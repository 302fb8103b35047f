package dev.swarm.manager.raft;

import static dev.swarm.manager.raft.RaftTestCluster.bytes;
import static dev.swarm.manager.raft.RaftTestCluster.done;
import static dev.swarm.manager.raft.RaftTestCluster.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Leadership;
import dev.swarm.core.base.io.ReplicatedLog.NotLeaderException;
import dev.swarm.manager.raft.RaftOptions.Start;
import dev.swarm.manager.raft.RaftTestCluster.Manager;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AwaitToRun;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the Ratis-based Raft log with a single voter. */
class RatisLogTest {
  private static final Duration ENDS_WITHIN = Duration.ofSeconds(10);

  @TempDir Path directory = Path.of("");
  private RaftTestCluster raftTestCluster =
      new RaftTestCluster(directory, UnaryOperator.identity());

  @BeforeEach
  void open() {
    raftTestCluster = new RaftTestCluster(directory, UnaryOperator.identity());
  }

  @AfterEach
  void close() {
    raftTestCluster.close();
  }

  @Test
  void entryIsAcknowledgedOnlyAfterItIsApplied() throws IOException {
    Manager one = raftTestCluster.bootstrap("one");
    for (int i = 0; i < 20; i++) {
      one.propose("entry " + i);
      assertEquals(i + 1, one.stateMachine().entries().size());
    }
    assertEquals(numbered(0, 20), one.stateMachine().entries());
    assertEquals(List.of(one.peer()), one.log().peers());
    assertEquals(1, one.stateMachine().threads().size());
  }

  @Test
  void idleLogWaitsForCommitsWithoutPolling() throws IOException {
    Manager one = raftTestCluster.bootstrap("one");
    one.propose("entry");
    assertTimeoutPreemptively(
        ENDS_WITHIN,
        () -> {
          while (Thread.getAllStackTraces().values().stream()
              .flatMap(Arrays::stream)
              .noneMatch(frame -> frame.getClassName().startsWith(RatisTimers.class.getName()))) {
            Thread.sleep(10);
          }
        });
  }

  /** A failed write to a new segment closes the log just as that segment starts an eviction. */
  @Test
  void logClosesWhileACacheEvictionWaitsForItsLock() throws Exception {
    Manager one = raftTestCluster.bootstrap("evicting");
    RaftServer server =
        ((RaftReplica) ((Optional<?>) field(one.log(), "replica")).orElseThrow()).server();
    RaftLogBase log =
        (RaftLogBase) server.getDivision(server.getGroupIds().iterator().next()).getRaftLog();
    Object cache = field(log, "cache");
    RatisTimers.field(cache, "maxCachedSegments").setInt(cache, -1);
    Thread eviction =
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread.getName().matches("evicting@.*cacheEviction.*"))
            .findAny()
            .orElseThrow();

    assertTimeoutPreemptively(
        ENDS_WITHIN,
        () -> {
          try (var _ = log.writeLock()) {
            while (!Arrays.toString(eviction.getStackTrace()).contains("writeLock")) {
              ((AwaitToRun) field(log, "cacheEviction")).signal();
            }
            log.close();
          }
          one.log().close();
          eviction.join();
        });
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    return Objects.requireNonNull(RatisTimers.field(owner, name).get(owner));
  }

  @Test
  void pipelinedProposalsAreAppliedInOrder() throws IOException {
    Manager one = raftTestCluster.bootstrap("one");
    List<CompletionStage<Void>> underWay = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      underWay.add(one.log().propose(bytes("entry " + i)));
    }
    underWay.forEach(RaftTestCluster::done);
    assertEquals(numbered(0, 500), one.stateMachine().entries());
  }

  @Test
  void allEntriesSurviveARestart() throws IOException {
    Manager before = raftTestCluster.bootstrap("one");
    for (int i = 0; i < 50; i++) {
      before.propose("entry " + i);
    }
    raftTestCluster.stop("one");
    Manager after = raftTestCluster.start("one", Start.RESTART);
    after.stateMachine().awaitLeading();
    assertEquals(numbered(0, 50), after.stateMachine().entries());
    after.propose("entry 50");
    assertEquals(numbered(0, 51), after.stateMachine().entries());
  }

  @Test
  void leadershipIsAnnouncedAfterEarlierEntriesAreApplied() throws IOException {
    Manager before = raftTestCluster.bootstrap("one");
    before.propose("old");
    raftTestCluster.stop("one");
    List<Integer> applied = new ArrayList<>();
    RatisLog log = raftTestCluster.log("one", Start.RESTART);
    var recordingStateMachine = new RecordingStateMachine();
    log.start(
        new LeadershipHookStateMachine(
            recordingStateMachine,
            leadership -> {
              if (leadership.self()) {
                applied.add(recordingStateMachine.entries().size());
              }
            }));
    try {
      recordingStateMachine.awaitLeading();
      assertEquals(List.of(1), applied);
      assertEquals(new Leadership("one", log.leadership().term(), true), log.leadership());
    } finally {
      log.close();
    }
  }

  @Test
  void proposalFailsIfLogIsStoppedOrNotLeaderOrEntryIsTooLarge() throws IOException {
    RatisLog unstarted = raftTestCluster.log("two", Start.JOIN);
    failure(unstarted.propose(bytes("too early")));
    unstarted.start(new RecordingStateMachine());
    assertInstanceOf(NotLeaderException.class, failure(unstarted.propose(bytes("no leader"))));
    assertFalse(unstarted.leadership().self());
    byte[] big = new byte[ReplicatedLog.ENTRY_BYTES_MAX + 1];
    assertInstanceOf(IllegalArgumentException.class, failure(unstarted.propose(big)));
    unstarted.close();
    failure(unstarted.propose(bytes("too late")));
  }

  @Test
  void entriesOfMaximumSizeSurviveARestart() throws IOException {
    Manager one = raftTestCluster.bootstrap("one");
    byte[] largest = new byte[ReplicatedLog.ENTRY_BYTES_MAX];
    java.util.Arrays.fill(largest, (byte) 'x');
    for (int i = 0; i < 5; i++) {
      done(one.log().propose(largest));
    }
    raftTestCluster.stop("one");
    Manager after = raftTestCluster.start("one", Start.RESTART);
    after.stateMachine().awaitLeading();
    assertEquals(5, after.stateMachine().entries().size());
    assertEquals(largest.length, after.stateMachine().entries().getLast().length());
  }

  @Test
  void startFailsIfTheDirectoryIsInUseOrDoesNotSuitTheStartMode() throws IOException {
    assertThrows(IOException.class, () -> raftTestCluster.start("one", Start.RESTART));
    assertFalse(RatisLog.exists(raftTestCluster.home("one"), RaftTestCluster.CLUSTER));
    raftTestCluster.bootstrap("one").propose("entry");
    assertThrows(IOException.class, () -> raftTestCluster.start("one", Start.RESTART), "in use");
    raftTestCluster.stop("one");
    assertTrue(RatisLog.exists(raftTestCluster.home("one"), RaftTestCluster.CLUSTER));
    assertThrows(IOException.class, () -> raftTestCluster.start("one", Start.NEW_CLUSTER));
  }

  @Test
  void logThatIsReopenedRightAfterAStopHasAllEntries() throws IOException {
    Manager one = raftTestCluster.bootstrap("one");
    one.propose("entry 0");
    one.log().stop();
    failure(one.log().propose(bytes("too late")));
    try (RatisLog again = raftTestCluster.log("one", Start.RESTART)) {
      var machine = new RecordingStateMachine();
      again.start(machine);
      machine.awaitLeading();
      done(again.propose(bytes("entry 1")));
      assertEquals(numbered(0, 2), machine.entries());
    }
  }

  @Test
  void directoryThatIsDeletedRightAfterAStopIsNotRecreated() throws IOException {
    Manager one = raftTestCluster.bootstrap("one");
    one.propose("entry");
    one.log().stop();
    RatisLog.delete(raftTestCluster.home("one"));
    one.log().close();
    try (Stream<Path> left = Files.list(directory)) {
      assertEquals(List.of(), left.toList());
    }
  }

  @Test
  void replicaIsTheOnlyVoterUntilAnotherOneJoins() throws IOException {
    Manager one = raftTestCluster.bootstrap("one");
    assertTrue(one.log().isOnlyVoter());
    Manager two = raftTestCluster.start("two", Start.JOIN);
    assertFalse(two.log().isOnlyVoter());
    done(one.log().addPeer(two.peer()));
    assertFalse(one.log().isOnlyVoter());
  }

  @Test
  void closingTheLogLeaksNoThreads() throws IOException, InterruptedException {
    Set<Thread> before = new HashSet<>(Thread.getAllStackTraces().keySet());
    Manager one = raftTestCluster.bootstrap("one");
    one.propose("entry");
    raftTestCluster.stop("one");
    List<String> left = new ArrayList<>();
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      String name = thread.getName();
      // JVM-wide library threads, which exit after an idle minute.
      boolean shared = name.startsWith("TimeoutScheduler") || name.startsWith("grpc-");
      if (!before.contains(thread) && !shared && !thread.join(ENDS_WITHIN)) {
        left.add(name);
      }
    }
    assertEquals(List.of(), left);
  }

  @Test
  void twoLogsInOneJvmAreIndependent() throws IOException {
    try (var others = new RaftTestCluster(directory.resolve("others"), UnaryOperator.identity())) {
      Manager one = raftTestCluster.bootstrap("one");
      Manager another = others.bootstrap("one");
      one.propose("mine");
      another.propose("theirs");
      assertEquals(List.of("mine"), one.stateMachine().entries());
      assertEquals(List.of("theirs"), another.stateMachine().entries());
    }
  }

  static List<String> numbered(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> "entry " + i).toList();
  }

  private Path ratisFile(String name) {
    return raftTestCluster
        .home("one")
        .resolve(
            "raft/" + RaftLogFileInspector.group(RaftTestCluster.CLUSTER) + "/current/" + name);
  }

  /** A directory in place of the temporary file makes the write fail. */
  @ParameterizedTest
  @ValueSource(strings = {"raft-meta~", "raft-meta.conf~"})
  void logStopsIfItCannotSaveItsVoteOrVotersAndRestartsLater(String temporary) throws IOException {
    raftTestCluster.bootstrap("one").propose("kept");
    raftTestCluster.stop("one");
    Files.createDirectories(ratisFile("raft-meta.conf.tmp").resolve("x"));
    Path obstacle = Files.createDirectories(ratisFile(temporary).resolve("x"));
    RaftTestCluster.failure(raftTestCluster.start("one", Start.RESTART).log().ended());
    raftTestCluster.stop("one");
    Files.delete(obstacle);
    Files.delete(obstacle.getParent());
    // Ratis's own write of the voters still fails, which must not stop the log.
    Manager again = raftTestCluster.start("one", Start.RESTART);
    again.stateMachine().awaitLeading();
    again.propose("new");
    assertEquals(List.of("kept", "new"), again.stateMachine().entries());
  }

  @Test
  void soleVoterStartsAlthoughAFullDiskEmptiedItsVote() throws IOException {
    raftTestCluster.bootstrap("one").propose("kept");
    raftTestCluster.stop("one");
    Files.write(ratisFile("raft-meta"), new byte[0]);
    Manager again = raftTestCluster.start("one", Start.RESTART);
    again.stateMachine().awaitLeading();
    assertEquals(2, again.log().leadership().term());
    assertEquals(List.of("kept"), again.stateMachine().entries());
  }
}
