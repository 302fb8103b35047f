package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.Message;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.store.Change;
import dev.swarm.manager.LoopbackCluster.Machine;
import docker.swarmkit.v1.ListenSubscriptionsRequest;
import docker.swarmkit.v1.LogBrokerGrpc;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.LogSubscriptionOptions;
import docker.swarmkit.v1.LogsGrpc;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.SubscribeLogsRequest;
import docker.swarmkit.v1.WatchGrpc;
import docker.swarmkit.v1.WatchRequest;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StreamRevocationTest {
  @TempDir Path directory;

  private static final class ObservedStream<M extends Message> implements StreamObserver<M> {
    final CompletableFuture<Boolean> begun = new CompletableFuture<>();
    final CompletableFuture<Status> ended = new CompletableFuture<>();

    @Override
    public void onNext(M message) {
      begun.complete(true);
    }

    @Override
    public void onError(Throwable failure) {
      ended.complete(Status.fromThrowable(failure));
      begun.complete(false);
    }

    @Override
    public void onCompleted() {
      ended.complete(Status.OK);
      begun.complete(false);
    }
  }

  private static ObservedStream<?> watch(
      LoopbackCluster swarm, IdentityHolder identity, Machine at) {
    ObservedStream<docker.swarmkit.v1.WatchMessage> observedStream = new ObservedStream<>();
    WatchGrpc.newStub(swarm.channel(identity, at))
        .watch(
            WatchRequest.newBuilder()
                .addEntries(
                    WatchRequest.WatchEntry.newBuilder().setKind("cluster").setActionValue(7))
                .build(),
            observedStream);
    assertEquals(true, LoopbackCluster.done(observedStream.begun));
    return observedStream;
  }

  private static ObservedStream<?> logs(
      LoopbackCluster swarm, IdentityHolder identity, Machine at, Machine of) {
    ObservedStream<docker.swarmkit.v1.SubscribeLogsMessage> observedStream = new ObservedStream<>();
    LogsGrpc.newStub(swarm.channel(identity, at))
        .subscribeLogs(
            SubscribeLogsRequest.newBuilder()
                .setSelector(LogSelector.newBuilder().addNodeIds(of.id().value()))
                .setOptions(LogSubscriptionOptions.newBuilder().setFollow(true))
                .build(),
            observedStream);
    return observedStream;
  }

  private static ObservedStream<?> subscriptions(
      LoopbackCluster swarm, IdentityHolder identity, Machine at) {
    ObservedStream<docker.swarmkit.v1.SubscriptionMessage> observedStream = new ObservedStream<>();
    LogBrokerGrpc.newStub(swarm.channel(identity, at))
        .listenSubscriptions(ListenSubscriptionsRequest.getDefaultInstance(), observedStream);
    return observedStream;
  }

  private static void assertStillOpen(ObservedStream<?> stream) {
    assertFalse(stream.ended.isDone(), () -> String.valueOf(stream.ended.getNow(Status.OK)));
  }

  private static void assertEnded(String message, ObservedStream<?> stream) {
    Status end = LoopbackCluster.done(stream.ended);
    assertEquals(Status.Code.PERMISSION_DENIED, end.getCode(), String.valueOf(end));
    assertEquals(message, end.getDescription());
  }

  @Test
  void openStreamsEndWhenTheCallerIsDemotedOrRemoved() throws Exception {
    try (LoopbackCluster swarm = new LoopbackCluster(directory)) {
      List<Machine> managers = new ArrayList<>(List.of(swarm.bootstrap("m1")));
      managers.add(swarm.join("m2"));
      managers.add(swarm.join("m3"));
      Machine worker = swarm.join("w");
      Machine other = swarm.join("other");
      swarm.promote(managers.get(1));
      swarm.promote(managers.get(2));
      Machine leader = swarm.leading();
      managers.remove(leader);
      Machine manager = managers.getFirst();
      Machine relaying = managers.getLast();

      // The leader's Raft heartbeats.
      LoopbackCluster.until(() -> manager.running().streamsOf(leader.id()) == 1);

      List<ObservedStream<?>> ofTheManager =
          List.of(
              watch(swarm, manager.identity, leader),
              watch(swarm, manager.identity, relaying),
              logs(swarm, manager.identity, leader, other),
              logs(swarm, manager.identity, relaying, other));
      LoopbackCluster.until(() -> {
        ofTheManager.forEach(stream -> assertStillOpen(stream));
        return leader.running().streamsOf(manager.id()) == 4;
      });
      ObservedStream<?> beside = watch(swarm, relaying.identity, leader);
      ObservedStream<?> ofTheWorker = subscriptions(swarm, worker.identity, relaying);
      ObservedStream<?> ofAnother = subscriptions(swarm, other.identity, relaying);
      LoopbackCluster.until(() -> leader.running().streamsOf(worker.id()) == 1);
      LoopbackCluster.until(() -> leader.running().streamsOf(other.id()) == 1);

      swarm.changeRole(manager, NodeRole.WORKER);
      for (ObservedStream<?> stream : ofTheManager) {
        assertEnded("this call is for managers; node " + manager.id() + " is a worker", stream);
      }
      LoopbackCluster.until(() -> leader.running().streamsOf(manager.id()) == 0);
      // A demoted manager can still open the streams that workers may use.
      ObservedStream<?> still = subscriptions(swarm, manager.identity, leader);
      LoopbackCluster.until(() -> leader.running().streamsOf(manager.id()) == 1);

      swarm.commit(new Change.RemoveNode(worker.id()));
      assertEnded("node " + worker.id() + " is not, or no longer, part of this swarm", ofTheWorker);
      for (ObservedStream<?> untouched : List.of(beside, ofAnother, still)) {
        assertStillOpen(untouched);
      }
    }
  }
}
