package dev.swarm.manager.raft;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.manager.raft.RaftOptions.Start;
import dev.swarm.manager.raft.storage.DataKeys;
import io.grpc.inprocess.InProcessChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * Child process for the kill test. It proposes numbered Raft entries, several at a time, and prints
 * each acknowledged one until it is killed.
 */
final class RaftWriterProcess {
  static final Peer SELF = new Peer("victim", "victim:2377");
  static final String KEYS = "keys";

  private RaftWriterProcess() {}

  /**
   * @param args the directory
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    Path home = Path.of(args[0]);
    boolean exists = RatisLog.exists(home, RaftTestCluster.CLUSTER);
    var recordingStateMachine = new RecordingStateMachine();
    RatisLog log = log(home, exists ? Start.RESTART : Start.NEW_CLUSTER);
    log.start(recordingStateMachine);
    recordingStateMachine.awaitLeading();
    int next = recordingStateMachine.entries().size();
    var room = new Semaphore(8);
    while (true) {
      room.acquire();
      String entry = "entry " + next++;
      log.propose(RaftTestCluster.bytes(entry))
          .whenComplete((done, failure) -> {
            room.release();
            System.out.println(failure == null ? entry : "failed " + failure);
            System.out.flush();
          });
    }
  }

  static RatisLog log(Path home, Start start) throws IOException {
    DataKeys keys = DataKeys.load(home.resolveSibling(KEYS), Optional.empty());
    RaftOptions options =
        RaftOptions.of(home, RaftTestCluster.CLUSTER, SELF, start)
            .withSnapshots(300, 1 << 20, 1, 10);
    return new RatisLog(
        options,
        RaftTestCluster.inMemory(keys),
        peer -> InProcessChannelBuilder.forName(peer.address()).build());
  }
}
