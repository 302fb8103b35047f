package dev.swarm.worker.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.core.net.HostPort;
import dev.swarm.host.SystemClock;
import docker.swarmkit.v1.CAGrpc;
import docker.swarmkit.v1.GetRootCACertificateRequest;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import org.junit.jupiter.api.Test;

class DispatcherChannelsTest {
  @Test
  void callsAfterTheCloseFailAsUnavailable() {
    HostPort manager = HostPort.manager("127.0.0.1:1");
    var channels = new DispatcherChannels(Runnable::run, new SystemClock());
    ManagedChannel earlier = channels.openUnverified(manager);
    channels.close();

    for (ManagedChannel channel : List.of(earlier, channels.openUnverified(manager))) {
      var failure =
          assertThrows(
              StatusRuntimeException.class,
              () ->
                  CAGrpc.newBlockingStub(channel)
                      .getRootCACertificate(GetRootCACertificateRequest.getDefaultInstance()));
      assertEquals(Status.Code.UNAVAILABLE, failure.getStatus().getCode());
    }
  }
}
