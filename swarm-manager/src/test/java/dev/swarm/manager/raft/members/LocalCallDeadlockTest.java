package dev.swarm.manager.raft.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.GetNodeRequest;
import docker.swarmkit.v1.GetNodeResponse;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * gRPC's in-process transport holds its lock while a call starts, and needs that lock to close any
 * call. A follower must therefore not close forwarded calls under a lock that a new call needs.
 */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LocalCallDeadlockTest {
  private final FakeRaftLog log = new FakeRaftLog();
  private final List<ManagedChannel> dialled = new ArrayList<>();
  private final LeaderChannel leader = new LeaderChannel(log, "follower", this::dial);
  private Runnable beforeLeaderLookup = () -> {};

  private ManagedChannel dial(Peer peer) {
    dialled.add(
        InProcessChannelBuilder.forName(peer.address())
            .directExecutor()
            .offloadExecutor(Runnable::run)
            .build());
    return dialled.getLast();
  }

  /** Returns the plain channel, because these calls have no caller identity to forward. */
  private Optional<Channel> lookUpLeader() {
    beforeLeaderLookup.run();
    return leader.get().map(channel -> dialled.getLast());
  }

  private static InProcessServerBuilder unresponsiveServer(String name) {
    return InProcessServerBuilder.forName(name)
        .directExecutor()
        .addService(
            new ControlGrpc.ControlImplBase() {
              @Override
              public void getNode(GetNodeRequest request, StreamObserver<GetNodeResponse> reply) {}
            });
  }

  @Test
  void newCallDoesNotDeadlockWithClosingTheConnectionToTheFormerLeader() throws Exception {
    Peer oldLeader = new Peer("old", InProcessServerBuilder.generateName());
    Peer follower = new Peer("follower", InProcessServerBuilder.generateName());
    LeaderGate gate = new LeaderGate(() -> false, this::lookUpLeader, new FakeClockEventLoop());
    Server remote = unresponsiveServer(oldLeader.address()).build().start();
    Server local = unresponsiveServer(follower.address()).intercept(gate).build().start();
    log.peers.add(oldLeader);
    log.leader(oldLeader.id(), false);
    ManagedChannel channel = dial(follower);
    var control = ControlGrpc.newFutureStub(channel);
    Future<?> forwarded = control.getNode(GetNodeRequest.getDefaultInstance());

    log.leader("", false);
    Thread dropping = Thread.ofPlatform().daemon().unstarted(leader::dropFormer);
    beforeLeaderLookup =
        () -> {
          beforeLeaderLookup = () -> {};
          dropping.start();
          while (dropping.isAlive() && dropping.getState() != Thread.State.BLOCKED) {
            Thread.onSpinWait();
          }
        };
    Future<?> held = control.getNode(GetNodeRequest.getDefaultInstance());
    dropping.join();
    gate.close();

    for (Future<?> call : List.of(forwarded, held)) {
      Throwable failure = assertThrows(ExecutionException.class, call::get);
      assertEquals(Status.Code.UNAVAILABLE, Status.fromThrowable(failure).getCode());
    }
    channel.shutdownNow();
    local.shutdownNow();
    remote.shutdownNow();
  }
}
