package dev.swarm.manager.raft;

import static dev.swarm.manager.raft.RaftTestCluster.bytes;
import static dev.swarm.manager.raft.RaftTestCluster.done;
import static dev.swarm.manager.raft.RaftTestCluster.failure;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.io.ReplicatedLog.NotLeaderException;
import dev.swarm.manager.raft.RaftOptions.Start;
import dev.swarm.manager.raft.RaftTestCluster.Manager;
import dev.swarm.manager.raft.storage.DataKeys;
import dev.swarm.manager.raft.storage.UnsealException;
import io.grpc.inprocess.InProcessChannelBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EncryptionAtRestTest {
  private static final String SECRET = "correct horse battery staple";

  @TempDir Path directory = Path.of("");

  @Test
  void logAndSnapshotFilesContainNoPlaintext() throws IOException {
    try (var raftTestCluster =
        new RaftTestCluster(directory, o -> o.withSnapshots(10, 1 << 30, 2, 100))) {
      Manager one = raftTestCluster.bootstrap("one");
      for (int i = 0; i < 25; i++) {
        one.propose(SECRET + i);
      }
      raftTestCluster.awaitSnapshot("one");
      raftTestCluster.stop("one");
      int looked = 0;
      for (Path file : files()) {
        String content = Files.readString(file, StandardCharsets.ISO_8859_1);
        assertFalse(content.contains("horse"), file.toString());
        looked += content.length() > 100 ? 1 : 0;
      }
      assertTrue(looked >= 2, "a log and a snapshot");
      assertEquals(
          "rwx------",
          PosixFilePermissions.toString(
              Files.getPosixFilePermissions(raftTestCluster.home("one"))));
    }
  }

  @Test
  void corruptSnapshotFailsStartupAndNamesTheFile() throws IOException {
    try (var raftTestCluster =
        new RaftTestCluster(directory, o -> o.withSnapshots(10, 1 << 30, 1, 0))) {
      Manager one = raftTestCluster.bootstrap("one");
      for (int i = 0; i < 15; i++) {
        one.propose("entry " + i);
      }
      raftTestCluster.awaitSnapshot("one");
      raftTestCluster.stop("one");
      Path snapshot = file("snapshot-");
      flip(snapshot, (int) Files.size(snapshot) / 2);
      var failure =
          assertThrows(UnsealException.class, () -> raftTestCluster.start("one", Start.RESTART));
      assertTrue(failure.toString().contains(snapshot.toString()), failure.toString());
    }
  }

  @Test
  void corruptEntryFailsStartupAndNamesTheSegment() throws IOException {
    try (var raftTestCluster = new RaftTestCluster(directory, o -> o)) {
      Manager one = raftTestCluster.bootstrap("one");
      for (int i = 0; i < 15; i++) {
        one.propose("entry " + i);
      }
      raftTestCluster.stop("one");
      Path segment = file("log_inprogress_");
      flip(segment, 700);
      var failure =
          assertThrows(IOException.class, () -> raftTestCluster.start("one", Start.RESTART));
      assertTrue(
          failure.toString().contains(segment + " is damaged after entry"), failure::toString);
    }
  }

  @Test
  void entryEncryptedWithAnUnknownKeyStopsTheLog() throws IOException {
    try (var raftTestCluster = new RaftTestCluster(directory, o -> o)) {
      raftTestCluster.bootstrap("one").propose("entry");
      raftTestCluster.stop("one");
      var random = new SecureRandom();
      RaftOptions options =
          RaftOptions.of(
              raftTestCluster.home("one"),
              RaftTestCluster.CLUSTER,
              raftTestCluster.peer("one"),
              Start.RESTART);
      try (var log =
          new RatisLog(
              options,
              RaftTestCluster.inMemory(DataKeys.create(random)),
              peer -> InProcessChannelBuilder.forName(peer.address()).build())) {
        var recordingStateMachine = new RecordingStateMachine();
        log.start(recordingStateMachine);
        var ended =
            assertThrows(
                ExecutionException.class,
                () -> log.ended().toCompletableFuture().get(60, TimeUnit.SECONDS));
        var cause = assertInstanceOf(UnsealException.class, ended.getCause());
        assertTrue(cause.toString().contains("log entry 1"), cause.toString());
        assertEquals(List.of(), recordingStateMachine.entries());
        assertFalse(recordingStateMachine.leads());
        assertFalse(log.leadership().self());
        failure(log.propose(bytes("more")));
      }
    }
  }

  @Test
  void diskFailureStopsTheLog() throws IOException, TimeoutException, InterruptedException {
    try (var raftTestCluster = new RaftTestCluster(directory, o -> o)) {
      Manager one = raftTestCluster.bootstrap("one");
      one.propose("entry");
      Path current = file("log_inprogress_").resolveSibling(".").normalize();
      assertTrue(current.toFile().renameTo(current.resolveSibling("elsewhere").toFile()));
      // The open segment still takes entries; the next one cannot be made.
      byte[] big = new byte[2_000_000];
      Throwable failure = null;
      for (int i = 0; i < 10 && failure == null; i++) {
        try {
          one.log().propose(big).toCompletableFuture().get(60, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
          failure = e.getCause();
        }
      }
      assertInstanceOf(IOException.class, failure);
      assertFalse(failure instanceof NotLeaderException);
      assertThrows(
          ExecutionException.class,
          () -> one.log().ended().toCompletableFuture().get(60, TimeUnit.SECONDS));
      one.stateMachine()
          .await("loss of leadership", recordingStateMachine -> !recordingStateMachine.leads());
      assertFalse(one.log().leadership().self());
      assertFalse(failure(one.log().propose(bytes("more"))) instanceof NotLeaderException);
      assertTrue(current.resolveSibling("elsewhere").toFile().renameTo(current.toFile()));
    }
  }

  @Test
  void entriesStayReadableAfterLiveKeyRotation() throws IOException {
    var random = new SecureRandom();
    var keys = RaftTestCluster.inMemory(DataKeys.create(random));
    Path home = directory.resolve("rotating");
    var self = new dev.swarm.core.base.io.ReplicatedLog.Peer("one", "rotating:2377");
    try (var log =
        new RatisLog(
            RaftOptions.of(home, RaftTestCluster.CLUSTER, self, Start.NEW_CLUSTER),
            keys,
            peer -> InProcessChannelBuilder.forName(peer.address()).build())) {
      var recordingStateMachine = new RecordingStateMachine();
      log.start(recordingStateMachine);
      recordingStateMachine.awaitLeading();
      done(log.propose(bytes("old key")));
      done(log.proposeWithNewKey(bytes("new key")));
    }
    try (var log =
        new RatisLog(
            RaftOptions.of(home, RaftTestCluster.CLUSTER, self, Start.RESTART),
            RaftTestCluster.inMemory(keys.all()),
            peer -> InProcessChannelBuilder.forName(peer.address()).build())) {
      var recordingStateMachine = new RecordingStateMachine();
      log.start(recordingStateMachine);
      recordingStateMachine.awaitLeading();
      assertEquals(List.of("old key", "new key"), recordingStateMachine.entries());
    }
  }

  private Path file(String prefix) throws IOException {
    return files().stream()
        .filter(file -> file.getFileName().toString().startsWith(prefix))
        .findFirst()
        .orElseThrow();
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  private static void flip(Path file, int at) throws IOException {
    byte[] content = Files.readAllBytes(file);
    content[at] ^= 1;
    Files.write(file, content);
  }
}
