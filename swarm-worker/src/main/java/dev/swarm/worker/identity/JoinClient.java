package dev.swarm.worker.identity;

import dev.swarm.core.api.Clock;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.JoinToken;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.RootCertificate;
import docker.swarmkit.v1.CAGrpc;
import docker.swarmkit.v1.GetRootCACertificateRequest;
import docker.swarmkit.v1.IssueNodeCertificateRequest;
import docker.swarmkit.v1.NodeSpec;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Exchanges a join token for a node certificate. Writes nothing to disk. */
public final class JoinClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final DispatcherChannels channels;
  private final CertificateEnrollment certificateEnrollment;

  public JoinClient(DispatcherChannels channels, Clock clock, SecureRandom random, Pause pause) {
    this.channels = channels;
    this.certificateEnrollment = new CertificateEnrollment(clock, random, pause, TIMEOUT);
  }

  /**
   * Joins through one manager. Blocks for at most about 30 s, and is safe to interrupt.
   *
   * @param token if empty, the join fails, normally with the manager's error message
   */
  public NodeIdentity join(
      HostPort manager, Optional<JoinToken> token, NodeSpec.Availability availability)
      throws JoinException, InterruptedException {
    return join(manager, token, availability, true, "");
  }

  /**
   * Joins with the facts for which the manager may refuse the node.
   *
   * @param canManage if false, the manager refuses a manager token as a failed precondition
   * @param dataPathAddr empty if the node has no overlay networks
   */
  public NodeIdentity join(
      HostPort manager,
      Optional<JoinToken> token,
      NodeSpec.Availability availability,
      boolean canManage,
      String dataPathAddr)
      throws JoinException, InterruptedException {
    RootCertificate root = fetchRoot(manager, token);
    ManagedChannel channel = channels.openAnonymous(manager, root);
    try {
      NodeIdentity granted =
          certificateEnrollment.enroll(
              channel,
              root,
              IssueNodeCertificateRequest.newBuilder()
                  .setToken(token.map(JoinToken::format).orElse(""))
                  .setAvailability(availability)
                  .setDataPathAddr(dataPathAddr)
                  .build(),
              canManage);
      if (token.isEmpty()) {
        throw new JoinException(
            JoinException.Kind.REFUSED,
            manager
                + " accepts nodes without a token; refusing to join, because the swarm's root CA"
                + " cannot be verified without a join token");
      }
      return granted;
    } finally {
      channel.shutdownNow();
    }
  }

  /**
   * Gets a new certificate for node {@code nodeId}, whose old one has expired. Blocks like {@link
   * #join}.
   *
   * @param token a readmission token for this node
   */
  public NodeIdentity comeBack(HostPort manager, JoinToken token, String nodeId)
      throws JoinException, InterruptedException {
    RootCertificate root = fetchRoot(manager, Optional.of(token));
    ManagedChannel channel = channels.openAnonymous(manager, root);
    try {
      NodeIdentity granted =
          certificateEnrollment.enroll(
              channel,
              root,
              IssueNodeCertificateRequest.newBuilder()
                  .setToken(token.format())
                  .setNodeId(nodeId)
                  .build());
      if (!granted.nodeId().equals(nodeId)) {
        throw new JoinException(
            JoinException.Kind.REFUSED, manager + " sent the certificate of another node");
      }
      return granted;
    } finally {
      channel.shutdownNow();
    }
  }

  /** Verifies the root CA against the token's digest. */
  private RootCertificate fetchRoot(HostPort manager, Optional<JoinToken> token)
      throws JoinException, InterruptedException {
    ManagedChannel channel = channels.openUnverified(manager);
    try {
      byte[] pem =
          CAGrpc.newBlockingStub(channel)
              .withDeadlineAfter(CertificateEnrollment.CALL_SECONDS_MAX, TimeUnit.SECONDS)
              .withMaxInboundMessageSize(CertificateEnrollment.REPLY_BYTES_MAX)
              .getRootCACertificate(GetRootCACertificateRequest.getDefaultInstance())
              .getCertificate()
              .toByteArray();
      RootCertificate root = RootCertificate.parse(pem);
      return token.isPresent() ? proved(root, token.get()) : root;
    } catch (StatusRuntimeException e) {
      JoinException refusal = CertificateEnrollment.refusal(e);
      throw new JoinException(refusal.kind(), manager + ": " + refusal.getMessage(), e);
    } catch (CredentialException e) {
      throw new JoinException(
          JoinException.Kind.REFUSED,
          manager + " sent an invalid root CA certificate: " + e.getMessage(),
          e);
    } finally {
      channel.shutdownNow();
    }
  }

  private static RootCertificate proved(RootCertificate root, JoinToken token)
      throws JoinException {
    if (!root.digest().equals(token.rootDigest())) {
      throw new JoinException(
          JoinException.Kind.FINGERPRINT,
          "remote CA does not match fingerprint. Expected: "
              + token.rootDigest()
              + ": the token belongs to another swarm, or is out of date");
    }
    return root;
  }
}
