package dev.swarm.worker.identity;

import static java.util.Objects.requireNonNullElse;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.Clock;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.pki.CertificateRequest;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.ManagerProgram;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.host.grpc.GrpcStatusText;
import docker.swarmkit.v1.IssuanceStatus;
import docker.swarmkit.v1.IssueNodeCertificateRequest;
import docker.swarmkit.v1.NodeCAGrpc;
import docker.swarmkit.v1.NodeCertificateStatusRequest;
import docker.swarmkit.v1.NodeCertificateStatusResponse;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Obtains one certificate from a manager: sends a signing request (CSR) for a new key, then polls
 * until the certificate is issued. Blocks, with a timeout.
 */
final class CertificateEnrollment {
  static final int CALL_SECONDS_MAX = 5;

  /** The size limit for a reply from the CA, which may not be trusted yet. */
  static final int REPLY_BYTES_MAX = 1024 * 1024;

  private static final int TEXT_MAX = 400;

  private static final Duration BETWEEN_POLLS = Duration.ofMillis(500);

  private final Clock clock;
  private final SecureRandom random;
  private final Pause pause;
  private final Duration timeout;

  CertificateEnrollment(Clock clock, SecureRandom random, Pause pause, Duration timeout) {
    this.clock = clock;
    this.random = random;
    this.pause = pause;
    this.timeout = timeout;
  }

  /**
   * Requests a certificate and waits until it is issued.
   *
   * @param order the token and availability; this method adds the signing request
   */
  NodeIdentity enroll(Channel channel, RootCertificate root, IssueNodeCertificateRequest order)
      throws JoinException, InterruptedException {
    return enroll(channel, root, order, true);
  }

  NodeIdentity enroll(
      Channel channel, RootCertificate root, IssueNodeCertificateRequest order, boolean canManage)
      throws JoinException, InterruptedException {
    KeyPair keys = PrivateKeys.generate(random);
    ByteString request = ByteString.copyFrom(CertificateRequest.create(keys, random).pem());
    long startNanos = clock.nanoTime();
    String nodeId =
        issue(
            canManage ? asManagerCapable(channel) : channel,
            order.toBuilder().setCsr(request).setFeatureLevel(FeatureLevel.known()).build());
    Optional<ByteString> chain = Optional.empty();
    while (chain.isEmpty()) {
      if (clock.nanoTime() - startNanos > timeout.toNanos()) {
        throw new JoinException(
            JoinException.Kind.TIMEOUT,
            "timed out: the manager did not issue a certificate within "
                + timeout.toSeconds()
                + " s");
      }
      chain = poll(channel, nodeId, request);
      if (chain.isEmpty()) {
        pause.pause(BETWEEN_POLLS);
      }
    }
    return accept(root, chain.get(), keys, nodeId);
  }

  private static String issue(Channel channel, IssueNodeCertificateRequest order)
      throws JoinException, InterruptedException {
    try {
      return stub(channel).issueNodeCertificate(order).getNodeId();
    } catch (StatusRuntimeException e) {
      throw refusal(e);
    }
  }

  /** Returns the certificate chain, once the manager has signed the CSR {@code request}. */
  private static Optional<ByteString> poll(Channel channel, String nodeId, ByteString request)
      throws JoinException, InterruptedException {
    NodeCertificateStatusResponse reply;
    try {
      reply =
          stub(channel)
              .nodeCertificateStatus(
                  NodeCertificateStatusRequest.newBuilder().setNodeId(nodeId).build());
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
        // The manager may block the call until the certificate is issued, so poll again.
        return Optional.empty();
      }
      throw refusal(e);
    }
    boolean matchesRequest = reply.getCertificate().getCsr().equals(request);
    IssuanceStatus status = reply.getStatus();
    return switch (status.getState()) {
      case ISSUED, ROTATE ->
          matchesRequest ? Optional.of(reply.getCertificate().getCertificate()) : Optional.empty();
      case FAILED -> {
        if (matchesRequest) {
          throw new JoinException(
              JoinException.Kind.REFUSED,
              "the manager could not issue a certificate: " + status.getErr());
        }
        yield Optional.empty();
      }
      case UNKNOWN, RENEW, PENDING, UNRECOGNIZED -> Optional.empty();
    };
  }

  private NodeIdentity accept(RootCertificate root, ByteString chain, KeyPair keys, String nodeId)
      throws JoinException {
    try {
      NodeIdentity identity = NodeIdentity.of(root, chain.toByteArray(), keys.getPrivate());
      identity.requireValidAt(clock.now());
      if (!identity.nodeId().equals(nodeId)) {
        throw new CredentialException(
            "the certificate that this node received was issued for another node");
      }
      return identity;
    } catch (CredentialException e) {
      throw new JoinException(
          JoinException.Kind.REFUSED,
          "the manager sent a certificate that cannot be used: " + e.getMessage(),
          e);
    }
  }

  private static Channel asManagerCapable(Channel channel) {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of(ManagerProgram.HEADER, Metadata.ASCII_STRING_MARSHALLER),
        ManagerProgram.LOG_VERSION);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static NodeCAGrpc.NodeCABlockingStub stub(Channel channel) {
    return NodeCAGrpc.newBlockingStub(channel)
        .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)
        .withMaxInboundMessageSize(REPLY_BYTES_MAX);
  }

  static JoinException refusal(StatusRuntimeException e) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException(
          "interrupted while waiting for a manager's response to a join or certificate request");
    }
    Status status = e.getStatus();
    String text = sanitize(GrpcStatusText.of(status));
    Throwable root = GrpcStatusText.rootCause(e);
    if (root instanceof LinkageError) { // gRPC can report this as UNAVAILABLE
      return localFailure(text, e);
    }
    return switch (status.getCode()) {
      case INVALID_ARGUMENT -> new JoinException(JoinException.Kind.TOKEN, text, e);
      case UNAVAILABLE ->
          new JoinException(
              JoinException.Kind.UNREACHABLE,
              "the manager cannot be reached: "
                  + sanitize(
                      requireNonNullElse(root.getMessage(), root.getClass().getSimpleName())),
              e);
      case ABORTED, RESOURCE_EXHAUSTED ->
          new JoinException(
              JoinException.Kind.UNREACHABLE, "the manager is temporarily unavailable: " + text, e);
      case DEADLINE_EXCEEDED ->
          new JoinException(
              JoinException.Kind.TIMEOUT, "timed out: the manager did not respond in time", e);
      // gRPC uses these codes for its own failures, on either side.
      case UNKNOWN, INTERNAL, CANCELLED ->
          status.getCause() != null
              ? localFailure(text, e)
              : new JoinException(JoinException.Kind.REFUSED, "the request failed: " + text, e);
      default ->
          new JoinException(
              JoinException.Kind.REFUSED, "the manager refused the request: " + text, e);
    };
  }

  private static JoinException localFailure(String text, StatusRuntimeException e) {
    return new JoinException(
        JoinException.Kind.LOCAL, "the request failed on this node: " + text, e);
  }

  private static String sanitize(String text) {
    String line = text.replaceAll("\\p{Cntrl}+", " ").strip();
    return line.length() > TEXT_MAX ? line.substring(0, TEXT_MAX) + "…" : line;
  }
}
