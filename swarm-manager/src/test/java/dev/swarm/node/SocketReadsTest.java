package dev.swarm.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.core.model.spec.ReadOnlySocket;
import dev.swarm.v1.SocketReadsGrpc;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.support.ForwardingEngine;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.ListClustersRequest;
import docker.swarmkit.v1.ListServicesRequest;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.WatchActionKind;
import docker.swarmkit.v1.WatchMessage;
import docker.swarmkit.v1.WatchRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a worker may read with its own certificate, with and without a read-only socket's task. */
class SocketReadsTest {
  private static final ListServicesRequest SERVICES = ListServicesRequest.getDefaultInstance();

  @TempDir Path directory;

  private static Engine withSocket(Engine engine) {
    return new ForwardingEngine(engine) {
      @Override
      public CompletionStage<EngineOffer> describe() {
        return super.describe()
            .thenApply(offer ->
                new EngineOffer(
                    offer.platform(),
                    offer.resources(),
                    offer.engine().toBuilder().addPlugins(ReadOnlySocket.PLUGIN).build()));
      }
    };
  }

  private static Channel channel(SwarmNode node) {
    return node.nodeChannel().orElseThrow();
  }

  private static <Q, R> Status.Code call(SwarmNode node, MethodDescriptor<Q, R> method) {
    try {
      var _ =
          ClientCalls.blockingServerStreamingCall(
                  channel(node),
                  method,
                  CallOptions.DEFAULT,
                  method.parseRequest(InputStream.nullInputStream()))
              .hasNext();
      return Status.Code.OK;
    } catch (StatusRuntimeException e) {
      return e.getStatus().getCode();
    }
  }

  private static void assertDenied(SwarmNode node) {
    for (MethodDescriptor<?, ?> method : SocketReadsGrpc.getServiceDescriptor().getMethods()) {
      assertEquals(Status.Code.PERMISSION_DENIED, call(node, method), method.getFullMethodName());
    }
  }

  private static Iterator<WatchMessage> watch(SwarmNode node) {
    WatchRequest.Builder request = WatchRequest.newBuilder();
    request.addEntriesBuilder().setKind("network").setAction(WatchActionKind.WATCH_ACTION_REMOVE);
    var stream = SocketReadsGrpc.newBlockingStub(channel(node)).watch(request.build());
    stream.next();
    return stream;
  }

  @Test
  void aWorkerIsAViewerOnlyWhileItHasALabelledTask() throws IOException {
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
      SwarmNode first = nodes.initialized("m1");
      SwarmNode worker =
          nodes.start(
              SwarmNode.builder(nodes.dataDir("w"))
                  .listen(nodes.address("w"))
                  .engine(withSocket(nodes.engine())));
      var tokens = first.client().joinTokens();
      EmbeddedNodes.join(() -> worker.join(tokens.worker(), nodes.address("m1")), worker::status);
      SwarmNode second = nodes.start("m2");
      for (SwarmNode node : List.of(second, nodes.start("m3"))) {
        EmbeddedNodes.join(() -> node.join(tokens.manager(), nodes.address("m1")), node::status);
        EmbeddedNodes.await("a new manager votes", () -> node.manager().orElseThrow().isReady());
      }
      assertDenied(worker);

      ServiceSpec.Builder spec = ServiceSpec.newBuilder();
      spec.getAnnotationsBuilder().setName("proxy").putLabels("dev.swarm.socket", "read-only");
      spec.getReplicatedBuilder().setReplicas(1);
      spec.getTaskBuilder().getContainerBuilder().setImage("proxy").addEnv("KEY=secret");
      first.client().services().create(spec.build());
      Callable<Boolean> reads =
          () -> call(worker, SocketReadsGrpc.getListServicesMethod()) == Status.Code.OK;
      EmbeddedNodes.await("the worker reads", reads);
      var stub = SocketReadsGrpc.newBlockingStub(channel(worker));
      assertEquals(
          "KEY=(hidden)",
          stub.listServices(SERVICES).getServices(0).getSpec().getTask().getContainer().getEnv(0));
      String cluster = stub.listClusters(ListClustersRequest.getDefaultInstance()).toString();
      assertFalse(cluster.contains("SWMTKN"), cluster);
      assertEquals(
          Status.Code.PERMISSION_DENIED, call(worker, ControlGrpc.getListServicesMethod()));
      assertDenied(second);

      first.close();
      EmbeddedNodes.await("the worker reads through another manager", reads);
      List<Iterator<WatchMessage>> streams =
          Stream.generate(() -> watch(worker)).limit(16).toList();
      assertEquals(Status.Code.RESOURCE_EXHAUSTED, call(worker, SocketReadsGrpc.getWatchMethod()));

      second.client().services().remove("proxy");
      for (Iterator<WatchMessage> stream : streams) {
        assertEquals(
            Status.Code.PERMISSION_DENIED,
            assertThrows(StatusRuntimeException.class, stream::hasNext).getStatus().getCode());
      }
      assertDenied(worker);
    }
  }
}
