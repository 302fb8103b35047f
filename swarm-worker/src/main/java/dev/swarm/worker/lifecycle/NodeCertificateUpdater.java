package dev.swarm.worker.lifecycle;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.Clock;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.host.grpc.LineageSender;
import dev.swarm.worker.identity.DispatcherChannels;
import dev.swarm.worker.identity.JoinException;
import dev.swarm.worker.identity.KeyPassphrase;
import dev.swarm.worker.identity.Renewal;
import dev.swarm.worker.identity.RenewalSchedule;
import dev.swarm.worker.identity.UnlockKeyClient;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeTLSInfo;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Renews a node's certificate and updates its root CA, in memory and on disk. */
final class NodeCertificateUpdater {
  private static final Logger LOG = LoggerFactory.getLogger(NodeCertificateUpdater.class);

  private final ManagerRole.Context node;
  private final IdentityHolder identity;
  private final DispatcherChannels channels;
  private final Clock clock;
  private final Renewal renewal;
  private final RenewalSchedule schedule;
  private final Runnable onRenewed;
  private final Consumer<String> reconnectAgent;
  private ByteString issuer; // on the event loop
  private Optional<NodeRole> reportedRole = Optional.empty(); // on the event loop

  NodeCertificateUpdater(
      ManagerRole.Context node,
      DispatcherChannels channels,
      LineageSender lineage,
      Clock clock,
      SecureRandom random,
      Runnable onRenewed,
      Consumer<String> reconnectAgent) {
    this.node = node;
    this.channels = channels;
    this.clock = clock;
    this.onRenewed = onRenewed;
    this.reconnectAgent = reconnectAgent;
    identity = node.identity();
    issuer = ByteString.copyFrom(identity.current().issuerPublicKey());
    renewal = new Renewal(channels, clock, random, Thread::sleep);
    schedule =
        new RenewalSchedule(
            identity,
            this::renew,
            next -> {
              node.files().recordIssuer(lineage.lastIssuer());
              node.files().storeRenewed(next, this::fetchUnlockKey);
            },
            this::renewed,
            node.loop(),
            node.blocking(),
            clock,
            random::nextDouble);
  }

  RenewalSchedule schedule() {
    return schedule;
  }

  private List<HostPort> managers() {
    return node.state().get().managerAddresses().stream().map(HostPort::manager).toList();
  }

  private NodeIdentity renew() throws JoinException, InterruptedException {
    JoinException last =
        new JoinException(JoinException.Kind.UNREACHABLE, "this node has no known manager address");
    for (HostPort manager : managers()) {
      try {
        return renewal.renew(manager, identity);
      } catch (JoinException e) {
        last = e;
      }
    }
    throw last;
  }

  private Optional<KeyPassphrase> fetchUnlockKey(NodeIdentity renewed) throws IOException {
    return new UnlockKeyClient(channels, clock).fetch(managers(), renewed);
  }

  private void renewed(NodeIdentity next) {
    onRenewed.run();
    ByteString now = ByteString.copyFrom(next.issuerPublicKey());
    if (!now.equals(issuer)) {
      issuer = now;
      // A root CA rotation completes only after every node has reported its new issuer.
      reconnectAgent.accept(
          "this node's renewed certificate was issued by a different root CA than the previous"
              + " certificate");
    }
  }

  /** Renews the certificate if its role differs from the role that the managers report. */
  void roleReported(NodeRole role) {
    if (role != identity.current().role() && !reportedRole.equals(Optional.of(role))) {
      LOG.info(
          "this node's role changed to {}; renewing its certificate",
          role.name().toLowerCase(Locale.ROOT));
    }
    reportedRole = Optional.of(role);
    schedule.renewFor(role);
  }

  /** Installs the root CA that the managers report, if it is new. */
  void rootReported(ByteString pem) {
    byte[] bytes = pem.toByteArray();
    if (bytes.length == 0 || Arrays.equals(bytes, identity.current().root().pem())) {
      return;
    }
    try {
      NodeIdentity next = identity.current().withRoot(RootCertificate.parse(bytes));
      node.files().store(next);
      identity.replace(next);
      reconnectAgent.accept("the cluster has a new root certificate");
    } catch (CredentialException | IOException e) {
      LOG.error("cannot install the cluster's new root certificate: {}", e.getMessage());
    }
  }

  NodeTLSInfo tlsInfo() {
    NodeIdentity now = identity.current();
    return NodeTLSInfo.newBuilder()
        .setTrustRoot(ByteString.copyFrom(now.root().pem()))
        .setCertIssuerSubject(ByteString.copyFrom(now.issuerSubject()))
        .setCertIssuerPublicKey(ByteString.copyFrom(now.issuerPublicKey()))
        .build();
  }
}
