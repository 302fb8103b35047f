package dev.swarm.manager;

import static dev.swarm.manager.LoopbackCluster.done;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import docker.swarmkit.v1.HealthCheckRequest;
import docker.swarmkit.v1.HealthGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DeferredCallStartTest {
  /** A follower's call is closed in this way when the leader rejects it at once. */
  @Test
  void anotherThreadCanCloseACallWhileItsHandlerStarts() throws Exception {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    String name = InProcessServerBuilder.generateName();
    Server server =
        InProcessServerBuilder.forName(name)
            .directExecutor()
            .intercept(new DeferredCallStart())
            .addService(
                ServerServiceDefinition.builder(HealthGrpc.SERVICE_NAME)
                    .addMethod(
                        HealthGrpc.getCheckMethod(),
                        (call, metadata) -> {
                          done(
                              CompletableFuture.runAsync(
                                  () -> call.close(Status.PERMISSION_DENIED, new Metadata())));
                          closed.complete(null);
                          return new ServerCall.Listener<>() {};
                        })
                    .build())
            .build()
            .start();
    ManagedChannel channel = InProcessChannelBuilder.forName(name).build();
    try {
      StatusRuntimeException denied =
          assertThrows(
              StatusRuntimeException.class,
              () ->
                  HealthGrpc.newBlockingStub(channel)
                      .check(HealthCheckRequest.getDefaultInstance()));
      assertEquals(Status.Code.PERMISSION_DENIED, denied.getStatus().getCode());
      done(closed);
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }
}
