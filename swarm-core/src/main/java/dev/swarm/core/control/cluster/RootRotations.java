package dev.swarm.core.control.cluster;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Node;
import dev.swarm.core.pki.CertificateAuthority;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.CAConfig;
import docker.swarmkit.v1.IssuanceStatus;
import docker.swarmkit.v1.JoinTokens;
import docker.swarmkit.v1.NodeTLSInfo;
import docker.swarmkit.v1.RootCA;
import docker.swarmkit.v1.RootRotation;
import java.util.Comparator;
import java.util.List;

/**
 * Rotates the cluster's root CA. Nodes first get certificates from the new root, which the old root
 * cross-signs. Once every node reports using one, the new root replaces the old and the join tokens
 * are regenerated. No node is locked out; a Down node delays the rotation until it returns or is
 * removed.
 */
public final class RootRotations {
  private static final int NODES_PER_ENTRY = 200;

  private RootRotations() {}

  /**
   * The result of applying a cluster update's CA settings: the root CA to store, or a rejection.
   */
  sealed interface Outcome {
    record Root(RootCA root) implements Outcome {}

    record Refused(Rejection rejection) implements Outcome {}
  }

  static Outcome asked(RootCA old, CAConfig config, ClusterSecrets secrets) {
    RootCA.Builder next = old.toBuilder().setLastForcedRotation(config.getForceRotate());
    ByteString cert = config.getSigningCaCert();
    ByteString key = config.getSigningCaKey();
    if (cert.isEmpty() && !key.isEmpty()) {
      return refused(
          "cannot rotate the root CA: a CA key was given without the matching root certificate");
    }
    if (cert.isEmpty()) {
      boolean forced = config.getForceRotate() != old.getLastForcedRotation();
      return forced ? rotated(next, () -> secrets.newRoot(old)) : new Outcome.Root(next.build());
    }
    if (key.isEmpty() && !ExternalAuthorities.signFor(config, cert, ByteString.EMPTY)) {
      return refused(
          "cannot rotate the root CA: the new root certificate needs its private key or"
              + " an external CA");
    }
    if (cert.equals(old.getCaCert())) {
      return new Outcome.Root(next.clearRootRotation().build());
    }
    return cert.equals(old.getRootRotation().getCaCert())
        ? new Outcome.Root(next.build())
        : rotated(next, () -> secrets.givenRoot(old, cert, key));
  }

  private interface RotationFactory {
    RootRotation make() throws CredentialException;
  }

  private static Outcome rotated(RootCA.Builder root, RotationFactory rotationFactory) {
    try {
      return new Outcome.Root(root.setRootRotation(rotationFactory.make()).build());
    } catch (CredentialException e) {
      return refused("the root certificate cannot be rotated: " + e.getMessage());
    }
  }

  private static Outcome refused(String why) {
    return new Outcome.Refused(Rejection.invalid(why));
  }

  /** Returns the certificate of the signing root CA, which during a rotation is the new one. */
  public static ByteString signing(RootCA root) {
    return root.hasRootRotation() ? root.getRootRotation().getCaCert() : root.getCaCert();
  }

  /** Loads the CA that currently signs node certificates. */
  public static CertificateAuthority authority(RootCA root) throws CredentialException {
    boolean elsewhere =
        (root.hasRootRotation() ? root.getRootRotation().getCaKey() : root.getCaKey()).isEmpty();
    if (elsewhere) {
      throw new CredentialException(
          "the swarm does not hold the root CA key, and no external CA is configured for that root"
              + " CA");
    }
    if (!root.hasRootRotation()) {
      return CertificateAuthority.load(
          root.getCaCert().toByteArray(), root.getCaKey().toByteArray());
    }
    RootRotation next = root.getRootRotation();
    return CertificateAuthority.load(next.getCaCert().toByteArray(), next.getCaKey().toByteArray())
        .withIntermediate(next.getCrossSignedCaCert().toByteArray());
  }

  /**
   * Advances a root CA rotation: asks nodes to renew their certificates, or finishes it. The result
   * is true if anything changed.
   */
  public static Decision<Boolean> step(ClusterSecrets secrets) {
    return (draft, context) ->
        draft
            .cluster()
            .filter(cluster -> cluster.object().getRootCa().hasRootRotation())
            .map(cluster -> step(cluster, draft, secrets))
            .orElseGet(() -> Verdict.accept(List.of(), snapshot -> false));
  }

  private static Verdict<Boolean> step(Cluster cluster, Snapshot draft, ClusterSecrets secrets) {
    RootRotation rotation = cluster.object().getRootCa().getRootRotation();
    RootCertificate root = parse(rotation);
    ByteString issuer = ByteString.copyFrom(root.publicKey());
    List<Node> behind = draft.nodes().stream().filter(node -> !uses(node, issuer)).toList();
    // A Down node would miss the new root, and distrust the managers after their next renewal.
    if (behind.isEmpty() && draft.down().isEmpty()) {
      return Verdict.accept(
          List.of(new Change.PutCluster(finished(cluster, root, secrets))), snapshot -> true);
    }
    List<Change> changes =
        behind.stream()
            .filter(node -> !isAsked(node) && !hasBeenGiven(node, rotation))
            .sorted(Comparator.comparing(Node::id))
            .limit(NODES_PER_ENTRY)
            .<Change>map(node -> new Change.PutNode(node.askedToRenew()))
            .toList();
    return Verdict.accept(changes, snapshot -> !changes.isEmpty());
  }

  private static RootCertificate parse(RootRotation rotation) {
    try {
      return RootCertificate.parse(rotation.getCaCert().toByteArray());
    } catch (CredentialException e) {
      throw new IllegalStateException(
          "the root CA rotation in progress has an invalid CA certificate", e);
    }
  }

  /**
   * During a root CA rotation, asks a reconnecting node to renew its certificate again if the node
   * does not use the certificate that the new root issued.
   */
  public static Node reminded(Node node, Snapshot draft) {
    return draft
        .cluster()
        .map(cluster -> cluster.object().getRootCa())
        .filter(RootCA::hasRootRotation)
        .map(RootCA::getRootRotation)
        .filter(rotation -> !isAsked(node) && hasBeenGiven(node, rotation))
        .filter(rotation -> !uses(node, ByteString.copyFrom(parse(rotation).publicKey())))
        .map(rotation -> node.askedToRenew())
        .orElse(node);
  }

  private static boolean uses(Node node, ByteString issuer) {
    NodeTLSInfo tls = node.description().getTlsInfo();
    return tls.getCertIssuerPublicKey().equals(issuer);
  }

  private static boolean isAsked(Node node) {
    return node.certificate().getStatus().getState() != IssuanceStatus.State.ISSUED;
  }

  private static boolean hasBeenGiven(Node node, RootRotation rotation) {
    return node.certificate().getCertificate().endsWith(rotation.getCrossSignedCaCert());
  }

  private static Cluster finished(Cluster cluster, RootCertificate root, ClusterSecrets secrets) {
    RootCA old = cluster.object().getRootCa();
    RootCA made =
        old.toBuilder()
            .clearRootRotation()
            .setCaCert(old.getRootRotation().getCaCert())
            .setCaKey(old.getRootRotation().getCaKey())
            .setCaCertHash(root.digest())
            .build();
    JoinTokens tokens =
        JoinTokens.newBuilder()
            .setWorker(secrets.joinToken(made))
            .setManager(secrets.joinToken(made))
            .build();
    return cluster.withObject(
        cluster.object().toBuilder().setRootCa(made.toBuilder().setJoinTokens(tokens)).build());
  }
}
