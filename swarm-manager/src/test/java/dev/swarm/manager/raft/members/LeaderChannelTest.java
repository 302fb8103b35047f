package dev.swarm.manager.raft.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LeaderChannelTest {
  private final FakeRaftLog log = new FakeRaftLog();
  private final List<ManagedChannel> dialled = new ArrayList<>();

  private ManagedChannel dial(Peer peer) {
    ManagedChannel channel = InProcessChannelBuilder.forName(peer.address()).build();
    dialled.add(channel);
    return channel;
  }

  /** The leader change is reported only once, so it must not be missed. */
  @Test
  void connectionIsClosedIfLeaderChangesWhileConnecting() throws Exception {
    log.peers.add(new Peer("b", "b"));
    log.peers.add(new Peer("c", "c"));
    log.leader("b", false);
    List<Thread> told = new ArrayList<>();
    List<LeaderChannel> channels = new ArrayList<>();
    log.onPeers =
        () -> {
          if (told.isEmpty()) {
            log.leader("c", false);
            told.add(Thread.ofPlatform().start(() -> channels.getFirst().dropFormer()));
            while (told.getFirst().isAlive()
                && told.getFirst().getState() != Thread.State.BLOCKED) {
              Thread.onSpinWait();
            }
          }
        };
    try (LeaderChannel channel = new LeaderChannel(log, "a", this::dial)) {
      channels.add(channel);
      assertTrue(channel.get().isPresent());
      told.getFirst().join();
      assertEquals(1, dialled.size());
      assertTrue(dialled.getFirst().isShutdown(), "calls to b would wait for ever");
    }
  }

  @Test
  void connectionOutlastsFailedPreVotesButNotAnotherLeader() {
    FakeClockEventLoop time = new FakeClockEventLoop();
    log.peers.add(new Peer("b", "b"));
    log.peers.add(new Peer("c", "c"));
    log.leader("b", false);
    try (LeaderChannel channel = new LeaderChannel(log, "a", this::dial)) {
      assertTrue(channel.bulk().isPresent());
      for (int preVote = 0; preVote < 3; preVote++) {
        log.leaderless();
        channel.leaderChanged(time);
        assertTrue(channel.get().isEmpty());
        time.pass(LeaderChannel.LEADERLESS_GRACE.dividedBy(2));
        log.leader("b", false);
        channel.leaderChanged(time);
      }
      assertFalse(dialled.getFirst().isShutdown());

      log.leader("c", false);
      channel.leaderChanged(time);
      assertTrue(dialled.getFirst().isShutdown());
    }
  }
}
