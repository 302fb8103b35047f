package dev.swarm.core.control.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.ControlApiFixture;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.pki.CertificateAuthority;
import dev.swarm.core.pki.CertificateRequest;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PeerCertificate;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.Validity;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RootCA;
import docker.swarmkit.v1.RootRotation;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class CertificateExtensionTest {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final NodeId ID = new NodeId("n1");
  private static final Duration YEAR = Duration.ofDays(365);

  private final ControlApiFixture swarm = new ControlApiFixture();
  private final Instant start = swarm.now;
  private final CertificateAuthority authority = CertificateAuthority.create(start, RANDOM);
  private final CertificateAuthority next = CertificateAuthority.create(start, RANDOM);
  private final RootCA.Builder root =
      RootCA.newBuilder()
          .setCaCert(ByteString.copyFrom(authority.root().pem()))
          .setCaKey(ByteString.copyFrom(authority.keyPem()));
  private final NodeIdentity own = issue(authority, ID);

  CertificateExtensionTest() throws CredentialException {
    swarm.cluster();
    storeRoot();
    var certificate =
        Certificate.newBuilder()
            .setRole(NodeRole.MANAGER)
            .setCertificate(ByteString.copyFrom(own.chainPem()));
    swarm.accept(
        NodeAdmission.join(
            ID, NodeRole.MANAGER, NodeSpec.Availability.ACTIVE, certificate.build()));
  }

  private NodeIdentity issue(CertificateAuthority issuer, NodeId id) throws CredentialException {
    KeyPair keys = PrivateKeys.generate(RANDOM);
    var subject = new PeerIdentity("cluster", NodeRole.MANAGER, id.value());
    byte[] chain =
        issuer.issue(
            CertificateRequest.create(keys, RANDOM), subject, Validity.DEFAULT, start, RANDOM);
    return NodeIdentity.of(issuer.root(), chain, keys.getPrivate());
  }

  private void storeRoot() {
    var cluster = swarm.snapshot.cluster().orElseThrow();
    swarm.apply(
        new Change.PutCluster(
            cluster.withObject(cluster.object().toBuilder().setRootCa(root).build())));
  }

  private RootRotation.Builder rotation() {
    return root.getRootRotationBuilder()
        .setCaCert(ByteString.copyFrom(next.root().pem()))
        .setCrossSignedCaCert(ByteString.copyFrom(authority.crossSign(next.root(), start, RANDOM)));
  }

  private void setRole(NodeRole role) {
    swarm.apply(
        new Change.PutNode(
            ForceNewCluster.asWorker(swarm.snapshot.nodes().find(ID).orElseThrow())
                .withRole(role)));
  }

  private NodeIdentity extendAfter(Duration time) throws CredentialException {
    return CertificateExtension.of(swarm.snapshot, own, start.plus(time), RANDOM);
  }

  private void assertRefused(Duration time, String reason) {
    var refusal = assertThrows(CredentialException.class, () -> extendAfter(time));
    assertTrue(String.valueOf(refusal.getMessage()).contains(reason), refusal::toString);
  }

  @Test
  void extensionIsAlsoValidAfterTheClockIsCorrected() throws CredentialException {
    NodeIdentity extended = extendAfter(YEAR);
    extended.requireValidAt(start.plus(YEAR));
    extended.requireValidAt(start);
  }

  @Test
  void extensionFromAnOutdatedStateStaysRevoked() throws CredentialException {
    PeerCertificate extended = extendAfter(YEAR).certificate();
    setRole(NodeRole.WORKER);
    assertEquals(CertificateStanding.DEMOTED, CertificateStanding.of(swarm.snapshot, extended));
    assertRefused(YEAR, "does not list it as a manager");
    setRole(NodeRole.MANAGER);
    assertEquals(CertificateStanding.DEMOTED, CertificateStanding.of(swarm.snapshot, extended));
  }

  @Test
  void extensionDuringARotationWorksWithPeersOfEitherRoot() throws CredentialException {
    rotation().setCaKey(ByteString.copyFrom(next.keyPem()));
    storeRoot();
    NodeIdentity extended = extendAfter(YEAR);
    for (CertificateAuthority peers : List.of(authority, next)) {
      extended.withRoot(peers.root()).requireValidAt(start.plus(YEAR));
      issue(peers, new NodeId("peer")).withRoot(extended.root()).requireValidAt(start);
    }
  }

  @Test
  void rotationToAnExternalCaLeavesTheOldKeyUsable() throws CredentialException {
    var _ = rotation();
    storeRoot();
    extendAfter(YEAR).withRoot(authority.root()).requireValidAt(start.plus(YEAR));
  }

  @Test
  void extensionNeedsTheKeyOfAValidRoot() {
    assertRefused(YEAR.multipliedBy(21), "the root certificate expired");
    assertRefused(YEAR.negated(), "check this machine's clock");
    root.clearCaKey();
    storeRoot();
    assertRefused(YEAR, "only an external CA");
  }
}
