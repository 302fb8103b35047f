package dev.swarm.core.control.node;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.pki.CertificateChain;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.JoinToken;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.NodeRole;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Issues and checks readmission tokens, which let a node rejoin if its certificate expired while
 * the node was offline. A token is not stored, but derived from the manager join token, the node's
 * ID and certificate, and the time. It therefore expires by itself. It is also single-use, because
 * rejoining replaces the certificate.
 */
public final class Readmission {
  /** The length of a time window. A token is valid in the window of its issue and in the next. */
  public static final Duration PERIOD = Duration.ofMinutes(15);

  private Readmission() {}

  /**
   * Lets a node reconnect after a restore, or after its certificate has expired. Only the latter
   * needs a token.
   */
  public static Verdict<Optional<JoinToken>> grant(Snapshot now, NodeId id, Instant at) {
    Node refused = now.nodes().find(id).filter(ReadmissionGate::refuses).orElse(null);
    List<Change> changes =
        refused == null
            ? List.of()
            : List.of(new Change.PutNode(ReadmissionGate.openedTo(refused)));
    if (refused != null && (hasValidCertificate(refused, at) || !runsDaemon(refused))) {
      return Verdict.accept(changes, _ -> Optional.empty());
    }
    return switch (token(now, id, at)) {
      case Verdict.Rejected<JoinToken> rejected -> Verdict.reject(rejected.rejection());
      case Verdict.Accepted<JoinToken> issued ->
          Verdict.accept(changes, after -> Optional.of(issued.reply().apply(after)));
    };
  }

  private static boolean runsDaemon(Node node) {
    return node.description().getFeatureLevel() != 0;
  }

  /**
   * Issues a token with which a disconnected node can rejoin after its certificate has expired.
   * Rejected for Docker Engine nodes.
   */
  public static Verdict<JoinToken> token(Snapshot now, NodeId id, Instant at) {
    Optional<Node> found = now.nodes().find(id);
    if (found.isEmpty() || now.cluster().isEmpty()) {
      return Verdict.reject(Refuse.notFound("node", id.value()));
    }
    Node node = found.get();
    // An open connection outlives the certificate, but a renewal needs a new connection.
    if (node.isReady() && hasValidCertificate(node, at)) {
      return Verdict.reject(
          Refuse.precondition(
              "node %s is already connected: it needs no readmission token".formatted(id)));
    }
    if (!runsDaemon(node)) {
      return Verdict.reject(
          Refuse.precondition(
              "node %s cannot be readmitted because it does not run 'swarm daemon': run 'docker swarm leave' on the node, then join it again"
                  .formatted(id)));
    }
    try {
      JoinToken token = token(now.cluster().get(), node, period(at));
      return Verdict.accept(List.of(), same -> token);
    } catch (CredentialException e) {
      return Verdict.reject(Refuse.precondition(e.getMessage()));
    }
  }

  /** Returns a token only for a worker whose certificate has expired. */
  public static Optional<JoinToken> forExpiredWorker(Snapshot now, NodeId id, Instant at)
      throws CredentialException {
    Node node = now.nodes().get(id);
    return node != null
            && node.role() == NodeRole.WORKER
            && node.spec().getDesiredRole() == NodeRole.WORKER
            && !hasValidCertificate(node, at)
        ? Optional.of(token(now.cluster().orElseThrow(), node, period(at)))
        : Optional.empty();
  }

  private static boolean hasValidCertificate(Node node, Instant at) {
    try {
      return CertificateChain.parse(node.certificate().getCertificate().toByteArray())
          .isValidAt(at);
    } catch (CredentialException none) {
      return true; // a worker in the manager's JVM needs no certificate
    }
  }

  public static boolean takes(Snapshot now, NodeId id, String presented, Instant at) {
    Optional<Node> node = now.nodes().find(id);
    if (node.isEmpty() || now.cluster().isEmpty()) {
      return false;
    }
    try {
      long period = period(at);
      return token(now.cluster().get(), node.get(), period).matches(presented)
          || token(now.cluster().get(), node.get(), period - 1).matches(presented);
    } catch (CredentialException e) {
      return false;
    }
  }

  private static long period(Instant at) {
    return Math.floorDiv(at.toEpochMilli(), PERIOD.toMillis());
  }

  private static JoinToken token(Cluster cluster, Node node, long period)
      throws CredentialException {
    return JoinToken.parse(cluster.object().getRootCa().getJoinTokens().getManager())
        .derive(
            String.join(
                "\n",
                "readmit",
                cluster.id(),
                node.id().value(),
                Long.toString(period),
                HexFormat.of().formatHex(node.certificate().getCertificate().toByteArray())));
  }

  /**
   * Checks the token of a node that rejoins with an expired certificate, and records its new
   * certificate. That invalidates the token.
   *
   * @param at the leader's clock, because entry timestamps stay ahead after a clock was wrong
   */
  public static Decision<NodeId> admit(
      NodeId id, String presented, NodeRole role, Certificate certificate, Instant at) {
    return (draft, context) ->
        takes(draft, id, presented, at)
            ? NodeAdmission.renew(id, role, certificate).decide(draft, context)
            : Verdict.reject(refusal());
  }

  public static Rejection refusal() {
    return Rejection.invalid(
        "invalid readmission token: it belongs to another node, has expired or was already used;"
            + " run \"swarm node readmit\" on a manager to get a new one");
  }
}
