package dev.swarm.cli.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.CertificateRequest;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.core.pki.TlsContexts;
import dev.swarm.host.SystemClock;
import dev.swarm.host.tls.TolerantSslContext;
import dev.swarm.node.SwarmNode;
import dev.swarm.worker.identity.DispatcherChannels;
import docker.swarmkit.v1.CAGrpc;
import docker.swarmkit.v1.GetRootCACertificateRequest;
import docker.swarmkit.v1.IssueNodeCertificateRequest;
import docker.swarmkit.v1.NodeCAGrpc;
import docker.swarmkit.v1.NodeCertificateStatusRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A program that joins with a P-521 key can authenticate, although BoringSSL would reject it. */
@Timeout(120)
class P521NodeTest {
  private final SystemClock clock = new SystemClock();
  private final DispatcherChannels channels = new DispatcherChannels(Runnable::run, clock);
  private final String address = InProcessNodes.freeAddress();
  private final HostPort manager =
      new HostPort("127.0.0.1", Integer.parseInt(address.substring(address.indexOf(':') + 1)));

  @Test
  void nodeAuthenticatesAfterJoiningAndAfterTheManagerRestarts(@TempDir Path directory)
      throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(521);
    KeyPair keys = generator.generateKeyPair();
    IssueNodeCertificateRequest request =
        IssueNodeCertificateRequest.newBuilder()
            .setCsr(ByteString.copyFrom(CertificateRequest.create(keys, new SecureRandom()).pem()))
            .build();
    try (channels) {
      NodeIdentity identity;
      try (SwarmNode node = SwarmNode.builder(directory).listen(address).start()) {
        node.init(address);
        String token = node.client().joinTokens().worker();
        identity = join(request.toBuilder().setToken(token).build(), keys);
        assertEquals(identity.nodeId(), renew(identity, request));
      }
      try (SwarmNode node = SwarmNode.builder(directory).listen(address).start()) {
        InProcessNodes.await(
            "the manager leads", () -> node.manager().filter(m -> m.leads()).isPresent());
        assertEquals(identity.nodeId(), renew(identity, request));
      }
    }
  }

  private NodeIdentity join(IssueNodeCertificateRequest request, KeyPair keys) throws Exception {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(manager.host(), manager.port())
            .sslContext(TolerantSslContext.client(TlsContexts::unverified, Optional.empty()))
            .build();
    try {
      ByteString root =
          CAGrpc.newBlockingStub(channel)
              .getRootCACertificate(GetRootCACertificateRequest.getDefaultInstance())
              .getCertificate();
      var ca = NodeCAGrpc.newBlockingStub(channel);
      String id = ca.issueNodeCertificate(request).getNodeId();
      ByteString chain =
          ca.nodeCertificateStatus(NodeCertificateStatusRequest.newBuilder().setNodeId(id).build())
              .getCertificate()
              .getCertificate();
      return NodeIdentity.of(
          RootCertificate.parse(root.toByteArray()), chain.toByteArray(), keys.getPrivate());
    } finally {
      channel.shutdownNow();
    }
  }

  /** Returns the caller's node ID. A request without a token requires a client certificate. */
  private String renew(NodeIdentity identity, IssueNodeCertificateRequest request) {
    ManagedChannel channel = channels.open(manager, new IdentityHolder(identity, clock));
    try {
      return NodeCAGrpc.newBlockingStub(channel).issueNodeCertificate(request).getNodeId();
    } finally {
      channel.shutdownNow();
    }
  }
}
