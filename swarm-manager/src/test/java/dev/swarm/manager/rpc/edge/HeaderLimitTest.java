package dev.swarm.manager.rpc.edge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import docker.swarmkit.v1.HealthCheckRequest;
import docker.swarmkit.v1.HealthGrpc;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HeaderLimitTest {
  /**
   * Calls a method that the server lacks, so a call whose headers are accepted is UNIMPLEMENTED.
   */
  private static Status.Code callWithHeader(GuardedServer server, int bytes) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("padding", Metadata.ASCII_STRING_MARSHALLER), "x".repeat(bytes));
    var health =
        HealthGrpc.newBlockingStub(server.channel())
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
            .withDeadlineAfter(1, TimeUnit.MINUTES);
    return assertThrows(
            StatusRuntimeException.class,
            () -> health.check(HealthCheckRequest.getDefaultInstance()))
        .getStatus()
        .getCode();
  }

  @Test
  void managerPortAcceptsHeadersOfUpTo16KiB() throws Exception {
    GuardedServer server =
        new GuardedServer(
            Runnable::run, new DirectCalls(List.of(), (session, _) -> Optional.empty()), List.of());
    try {
      assertEquals(Status.Code.UNIMPLEMENTED, callWithHeader(server, 15 << 10));
      assertNotEquals(Status.Code.UNIMPLEMENTED, callWithHeader(server, 17 << 10));
    } finally {
      server.stop();
    }
  }
}
