package dev.swarm.cli.release;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.Clock;
import dev.swarm.host.tls.UserCredential;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.CreateConfigRequest;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/**
 * The gRPC request with which {@code record-data} created the config "notes_once". The Java client
 * cannot repeat the request, because it chooses a new request ID for each call.
 *
 * @param now a time at which the recorded certificates are valid
 */
record RepeatedRequest(UserCredential user, Instant now) implements Clock {
  void send(String requestId) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("swarm-request-id", Metadata.ASCII_STRING_MARSHALLER), requestId);
    CreateConfigRequest.Builder request = CreateConfigRequest.newBuilder();
    request
        .getSpecBuilder()
        .setData(ByteString.copyFromUtf8("x"))
        .getAnnotationsBuilder()
        .setName("notes_once");
    ManagedChannel channel = UserChannel.open(ReleasedDataIT.MANAGER_PORT, user, this);
    try {
      var _ =
          ControlGrpc.newBlockingStub(channel)
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
              .withDeadlineAfter(ReleasedDataIT.LIMIT.toSeconds(), TimeUnit.SECONDS)
              .createConfig(request.build());
    } finally {
      channel.shutdownNow();
    }
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }
}
