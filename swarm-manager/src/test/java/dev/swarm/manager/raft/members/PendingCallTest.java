package dev.swarm.manager.raft.members;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.sim.VirtualTime;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.GetNodeRequest;
import docker.swarmkit.v1.GetNodeResponse;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Calls that wait for a leader on a manager's local channel, which uses a direct executor. */
class PendingCallTest {
  @Test
  void requestThatArrivesWhileTheCallStartsReachesTheService() throws Exception {
    AtomicBoolean leads = new AtomicBoolean();
    LeaderGate gate = new LeaderGate(leads::get, Optional::empty, new VirtualTime(Instant.EPOCH));
    ControlGrpc.ControlImplBase echo =
        new ControlGrpc.ControlImplBase() {
          @Override
          public void getNode(GetNodeRequest request, StreamObserver<GetNodeResponse> reply) {
            GetNodeResponse.Builder response = GetNodeResponse.newBuilder();
            response.getNodeBuilder().setId(request.getNodeId());
            reply.onNext(response.build());
            reply.onCompleted();
          }
        };
    String name = InProcessServerBuilder.generateName();
    Server server =
        InProcessServerBuilder.forName(name)
            .directExecutor()
            .intercept(gate)
            .addService(echo)
            .build()
            .start();
    ManagedChannel channel =
        InProcessChannelBuilder.forName(name)
            .directExecutor()
            .offloadExecutor(Runnable::run)
            .build();
    try {
      Future<GetNodeResponse> reply =
          ControlGrpc.newFutureStub(channel)
              .getNode(GetNodeRequest.newBuilder().setNodeId("n1").build());

      leads.set(true);
      gate.retryPending();

      assertEquals("n1", reply.get(1, TimeUnit.MINUTES).getNode().getId());
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }
}
