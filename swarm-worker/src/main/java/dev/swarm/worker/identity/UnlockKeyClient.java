package dev.swarm.worker.identity;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.Clock;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.UnlockKeyText;
import dev.swarm.host.grpc.GrpcStatusText;
import docker.swarmkit.v1.CAGrpc;
import docker.swarmkit.v1.GetUnlockKeyRequest;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Fetches the cluster's unlock key for a node that has just received a manager certificate, so that
 * its private key is never written unencrypted under autolock.
 */
public final class UnlockKeyClient {
  private final DispatcherChannels channels;
  private final Clock clock;

  public UnlockKeyClient(DispatcherChannels channels, Clock clock) {
    this.channels = channels;
    this.clock = clock;
  }

  /**
   * Asks each manager once, until one answers. Blocks.
   *
   * @return empty if autolock is off
   * @throws IOException if no manager answers
   */
  public Optional<KeyPassphrase> fetch(List<HostPort> managers, NodeIdentity identity)
      throws IOException {
    List<String> failures = new ArrayList<>();
    for (HostPort manager : managers) {
      ManagedChannel channel = channels.open(manager, new IdentityHolder(identity, clock));
      try {
        return parse(
            CAGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CertificateEnrollment.CALL_SECONDS_MAX, TimeUnit.SECONDS)
                .withMaxInboundMessageSize(CertificateEnrollment.REPLY_BYTES_MAX)
                .getUnlockKey(GetUnlockKeyRequest.getDefaultInstance())
                .getUnlockKey());
      } catch (StatusRuntimeException e) {
        failures.add(manager + ": " + GrpcStatusText.of(e.getStatus()));
      } finally {
        channel.shutdownNow();
      }
    }
    throw new IOException(
        "cannot ask the managers whether autolock is on: " + String.join("; ", failures));
  }

  private static Optional<KeyPassphrase> parse(ByteString key) throws IOException {
    if (key.isEmpty()) {
      return Optional.empty();
    }
    if (key.size() != UnlockKeyText.KEY_BYTES) {
      throw new IOException(
          "the manager sent an unlock key with an invalid length of " + key.size() + " bytes");
    }
    return Optional.of(new KeyPassphrase(key.toByteArray()));
  }
}
