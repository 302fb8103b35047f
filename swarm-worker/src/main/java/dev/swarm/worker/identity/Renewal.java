package dev.swarm.worker.identity;

import dev.swarm.core.api.Clock;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NodeIdentity;
import docker.swarmkit.v1.IssueNodeCertificateRequest;
import io.grpc.ManagedChannel;
import java.security.SecureRandom;
import java.time.Duration;

/** Renews a node's certificate once, with a new key. */
public final class Renewal {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final DispatcherChannels channels;
  private final CertificateEnrollment certificateEnrollment;

  public Renewal(DispatcherChannels channels, Clock clock, SecureRandom random, Pause pause) {
    this.channels = channels;
    this.certificateEnrollment = new CertificateEnrollment(clock, random, pause, TIMEOUT);
  }

  /**
   * Gets a new certificate from {@code manager}, without storing it. The role may change, but not
   * the node or cluster ID. Blocks for at most about 70 s.
   */
  public NodeIdentity renew(HostPort manager, IdentityHolder identity)
      throws JoinException, InterruptedException {
    NodeIdentity before = identity.current();
    ManagedChannel channel = channels.open(manager, identity);
    try {
      NodeIdentity next =
          certificateEnrollment.enroll(
              channel, before.root(), IssueNodeCertificateRequest.getDefaultInstance());
      if (!next.nodeId().equals(before.nodeId()) || !next.clusterId().equals(before.clusterId())) {
        throw new JoinException(
            JoinException.Kind.REFUSED, "the manager sent a certificate for another node");
      }
      return next;
    } finally {
      channel.shutdownNow();
    }
  }
}
