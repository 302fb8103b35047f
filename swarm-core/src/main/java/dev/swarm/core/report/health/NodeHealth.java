package dev.swarm.core.report.health;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.pki.CertificateChain;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.Validity;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.CAConfig;
import docker.swarmkit.v1.NodeRole;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The health facts that the managers have about one node.
 *
 * @param name its hostname, or its ID before it first registered
 * @param since when it entered its state
 * @param drained whether its availability is Drain
 * @param engineAway whether it reported that its container engine does not respond
 * @param beat the last heartbeat that the leader received, if any
 * @param certificateUntil when its newest certificate expires; empty if none is known
 * @param certificateLife the lifetime of certificates in this cluster
 * @param conditions the problems that the node reported about itself
 * @param address the source address of its last registration; empty if unknown
 * @param certificateFrom when its newest certificate becomes valid; empty if unknown
 * @param manager whether it is a manager or is being promoted
 */
public record NodeHealth(
    NodeId id,
    String name,
    Node.State state,
    Instant since,
    boolean drained,
    boolean engineAway,
    Optional<Beat> beat,
    Optional<Instant> certificateUntil,
    Duration certificateLife,
    List<NodeCondition> conditions,
    String address,
    Optional<Instant> certificateFrom,
    boolean manager) {

  public NodeHealth {
    conditions = List.copyOf(conditions);
  }

  /**
   * A node's last heartbeat.
   *
   * @param ago the time since the leader received it
   * @param clockAhead how far the node's clock is ahead of the leader's, negative if behind; empty
   *     for Docker Engine nodes
   * @param copies the addresses of other machines that try to register as this node
   */
  public record Beat(Duration ago, Optional<Duration> clockAhead, List<String> copies) {
    public Beat {
      copies = List.copyOf(copies);
    }
  }

  /**
   * Returns the facts of all nodes, sorted by name.
   *
   * @param heartbeats the last heartbeats; empty while there is no leader
   */
  public static List<NodeHealth> of(Snapshot state, Map<NodeId, Beat> heartbeats) {
    Duration life = certificateLife(state);
    return state.nodes().stream()
        .map(node -> of(node, Optional.ofNullable(heartbeats.get(node.id())), life))
        .sorted(Comparator.comparing(NodeHealth::name).thenComparing(NodeHealth::id))
        .toList();
  }

  private static NodeHealth of(Node node, Optional<Beat> beat, Duration life) {
    Optional<X509Certificate> newest = newestCertificate(node);
    Instant until =
        newest.map(leaf -> leaf.getNotAfter().toInstant()).orElse(node.issued().until());
    return new NodeHealth(
        node.id(),
        node.name(),
        node.status().state(),
        node.status().since(),
        node.isDrained(),
        node.lacksItsEngine(),
        beat,
        until.equals(Instant.EPOCH) ? Optional.empty() : Optional.of(until),
        life,
        // The last report of a Down node may no longer be true.
        node.isDown() ? List.of() : NodeCondition.of(node.description().getEngine()),
        node.address(),
        newest.map(leaf -> leaf.getNotBefore().toInstant()),
        node.role() == NodeRole.MANAGER || node.spec().getDesiredRole() == NodeRole.MANAGER);
  }

  /** The newest certificate may expire before one that was issued by a wrong clock. */
  private static Optional<X509Certificate> newestCertificate(Node node) {
    try {
      byte[] pem = node.certificate().getCertificate().toByteArray();
      return Optional.of(CertificateChain.parse(pem).certificates().getFirst());
    } catch (CredentialException none) {
      return Optional.empty();
    }
  }

  /** Whether its certificate has expired or is not yet valid, so that it cannot reconnect. */
  public boolean hasInvalidCertificate(Instant now) {
    return certificateFrom.filter(now::isBefore).isPresent()
        || certificateUntil.filter(until -> !until.isAfter(now)).isPresent();
  }

  /**
   * Whether only a readmission token lets it reconnect. A manager extends its own certificate, and
   * its token would give control of the swarm.
   */
  public boolean needsReadmission(Instant now) {
    return hasInvalidCertificate(now) && !manager;
  }

  private static Duration certificateLife(Snapshot state) {
    return state
        .cluster()
        .map(cluster -> cluster.object().getSpec().getCaConfig())
        .filter(CAConfig::hasNodeCertExpiry)
        .map(config -> Durations.toJava(config.getNodeCertExpiry()))
        .orElse(Validity.DEFAULT.lifetime());
  }
}
