package dev.swarm.manager.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GuardedRatisStorageTest {
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();
  private final GuardedRatisStorage storage;
  private final Path current;

  GuardedRatisStorageTest(@TempDir Path directory) throws IOException {
    storage =
        new GuardedRatisStorage(
            RaftStorage.newBuilder()
                .setDirectory(directory.toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build(),
            failures::add);
    storage.initialize();
    current = storage.getStorageDir().getCurrentDir().toPath();
  }

  @AfterEach
  void close() throws IOException {
    storage.close();
  }

  @Test
  void interruptsDuringTheWriteOfAVoteDoNotStopTheLog() throws Exception {
    FutureTask<Void> votes =
        new FutureTask<>(() -> {
          for (int term = 1; term <= 50; term++) {
            storage.persist(RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf("one")));
          }
          return null;
        });
    Thread voter = new Thread(votes);
    voter.start();
    for (int i = 0; i < 200 && !votes.isDone(); i++) {
      voter.interrupt();
      LockSupport.parkNanos(100_000);
    }
    votes.get();
    assertEquals(List.of(), failures);
    assertEquals("term=50\nvotedFor=one\n", Files.readString(current.resolve("raft-meta")));
  }

  @Test
  void votersOfASnapshotNoticeSurviveAnOlderEntryThatIsAppliedMeanwhile() throws IOException {
    storage.saveVoters(0, 4, RaftConfigurationProto.getDefaultInstance());
    storage.saveVoters(1, 2, RaftConfigurationProto.getDefaultInstance());
    assertEquals(List.of(), failures);
    assertEquals(
        4,
        LogEntryProto.parseFrom(Files.readAllBytes(current.resolve("raft-meta.conf"))).getIndex());
  }
}
