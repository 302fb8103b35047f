package dev.swarm.cli.e2e.fleet.agents;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.pki.CertificateRequest;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.core.pki.TlsContexts;
import docker.swarmkit.v1.CAGrpc;
import docker.swarmkit.v1.GetRootCACertificateRequest;
import docker.swarmkit.v1.IssuanceStatus;
import docker.swarmkit.v1.IssueNodeCertificateRequest;
import docker.swarmkit.v1.NodeCAGrpc;
import docker.swarmkit.v1.NodeCertificateStatusRequest;
import docker.swarmkit.v1.NodeCertificateStatusResponse;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Obtains one agent's certificate as a real worker does: one connection fetches the root CA, and a
 * second one requests the certificate. The constructor creates the key and the signing request, so
 * that a measured join excludes them.
 */
final class Enrollment {
  private static final int CALL_TIMEOUT_SECONDS = 5;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final SimulatedHost host;
  private final KeyPair keys;
  private final IssueNodeCertificateRequest.Builder request;
  private String nodeId = "";

  Enrollment(SimulatedHost host, AgentProtocol protocol, SecureRandom random) {
    this.host = host;
    keys = PrivateKeys.generate(random);
    request =
        IssueNodeCertificateRequest.newBuilder()
            .setCsr(ByteString.copyFrom(CertificateRequest.create(keys, random).pem()))
            .setFeatureLevel(protocol == AgentProtocol.NATIVE ? FeatureLevel.known() : 0);
  }

  /** Blocks until the manager has issued the certificate, and retries failed calls. */
  NodeIdentity enroll(String manager, String token, FleetCounters counters)
      throws CredentialException, InterruptedException {
    while (true) {
      try {
        return requestCertificate(manager, token, fetchRoot(manager));
      } catch (StatusRuntimeException e) {
        counters.joinRetries.incrementAndGet();
        LoadGenerator.log(host, "cannot join, retrying: " + e.getMessage());
        Thread.sleep(RETRY_DELAY);
      }
    }
  }

  private RootCertificate fetchRoot(String manager) throws CredentialException {
    ManagedChannel channel = host.open(manager, PeerIdentity.CA_NAME, TlsContexts::unverified);
    try {
      return RootCertificate.parse(
          CAGrpc.newBlockingStub(channel)
              .withDeadlineAfter(CALL_TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .getRootCACertificate(GetRootCACertificateRequest.getDefaultInstance())
              .getCertificate()
              .toByteArray());
    } finally {
      channel.shutdownNow();
    }
  }

  private NodeIdentity requestCertificate(String manager, String token, RootCertificate root)
      throws CredentialException, InterruptedException {
    String name = PeerIdentity.CA_NAME;
    ManagedChannel channel =
        host.open(manager, name, () -> TlsContexts.anonymous(root, name, SimulatedHost.CLOCK));
    try {
      if (nodeId.isEmpty()) {
        nodeId = stub(channel).issueNodeCertificate(request.setToken(token).build()).getNodeId();
      }
      while (true) {
        NodeCertificateStatusResponse reply =
            stub(channel)
                .nodeCertificateStatus(
                    NodeCertificateStatusRequest.newBuilder().setNodeId(nodeId).build());
        if (reply.getStatus().getState() == IssuanceStatus.State.ISSUED) {
          byte[] chain = reply.getCertificate().getCertificate().toByteArray();
          return NodeIdentity.of(root, chain, keys.getPrivate());
        }
        Thread.sleep(RETRY_DELAY);
      }
    } finally {
      channel.shutdownNow();
    }
  }

  private static NodeCAGrpc.NodeCABlockingStub stub(ManagedChannel channel) {
    return NodeCAGrpc.newBlockingStub(channel)
        .withDeadlineAfter(CALL_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }
}
