package dev.swarm.core.control.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.ControlApiFixture;
import dev.swarm.core.model.IssuedCertificates;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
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
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.ImageReader;
import dev.swarm.core.store.codec.ImageWriter;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.IssuanceStatus;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RemoveNodeRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CertificateStatusTest {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final KeyPair KEYS = PrivateKeys.generate(RANDOM);
  private static final NodeId ID = new NodeId("n1");

  private final ControlApiFixture controlApiFixture = new ControlApiFixture();
  private final CertificateAuthority authority =
      CertificateAuthority.create(controlApiFixture.now, RANDOM);
  private final List<Snapshot> history = new ArrayList<>();
  private Validity validity = Validity.DEFAULT;

  CertificateStatusTest() {
    controlApiFixture.cluster();
    history.add(controlApiFixture.snapshot);
  }

  private Node node() {
    return controlApiFixture.snapshot.nodes().find(ID).orElseThrow();
  }

  private void put(Node node) {
    controlApiFixture.apply(new Change.PutNode(node));
    history.add(controlApiFixture.snapshot);
  }

  private void becomes(NodeRole role) {
    NodeSpec wish = node().spec().toBuilder().setDesiredRole(role).build();
    put(Roles.with(node(), role).withSpec(wish));
  }

  private byte[] signed(NodeRole role) {
    return authority.issue(
        CertificateRequest.create(KEYS, RANDOM),
        new PeerIdentity("cluster", role, ID.value()),
        validity,
        Restoration.generation(controlApiFixture.snapshot),
        controlApiFixture.now,
        RANDOM);
  }

  private static Certificate certificate(NodeRole role, byte[] chain) {
    return Certificate.newBuilder()
        .setRole(role)
        .setStatus(IssuanceStatus.newBuilder().setState(IssuanceStatus.State.ISSUED))
        .setCertificate(ByteString.copyFrom(chain))
        .build();
  }

  private PeerCertificate shown(byte[] chain) {
    try {
      return NodeIdentity.of(authority.root(), chain, KEYS.getPrivate()).certificate();
    } catch (CredentialException e) {
      throw new AssertionError(e);
    }
  }

  private PeerCertificate joins(NodeRole role) {
    byte[] chain = signed(role);
    put(
        new Node(
            ID,
            Meta.NONE,
            NodeSpec.newBuilder().setDesiredRole(role).build(),
            NodeDescription.getDefaultInstance(),
            new Node.Status(Node.State.DOWN, "", "", Instant.EPOCH),
            certificate(role, chain),
            role));
    return shown(chain);
  }

  private PeerCertificate renews() {
    byte[] chain = signed(node().role());
    put(node().withCertificate(certificate(node().role(), chain)));
    return shown(chain);
  }

  private static void assertStands(
      CertificateStanding expected, Snapshot state, PeerCertificate certificate) {
    assertEquals(expected, CertificateStanding.of(state, certificate));
    assertEquals(expected, CertificateStanding.of(restored(state), certificate), "from a snapshot");
  }

  private static Snapshot restored(Snapshot state) {
    var image = new ByteArrayOutputStream();
    try {
      ImageWriter.write(state, image);
      return ImageReader.read(new ByteArrayInputStream(image.toByteArray()));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Treating such a certificate as demoted could cost the cluster its quorum. */
  @Test
  void managerCertificateIsNotAcceptedUntilClusterStateShowsThePromotion() {
    PeerCertificate worker = joins(NodeRole.WORKER);
    Snapshot before = controlApiFixture.snapshot;
    becomes(NodeRole.MANAGER);
    Snapshot between = controlApiFixture.snapshot;
    PeerCertificate manager = renews();
    assertStands(CertificateStanding.UNKNOWN, history.getFirst(), manager);
    assertStands(CertificateStanding.AHEAD, before, manager);
    assertStands(CertificateStanding.MANAGER, between, manager);
    assertStands(CertificateStanding.MANAGER, controlApiFixture.snapshot, manager);
    assertStands(CertificateStanding.WORKER, controlApiFixture.snapshot, worker);
  }

  @Test
  void certificateFromBeforeDemotionStaysInvalidAfterPromotion() {
    joins(NodeRole.MANAGER);
    PeerCertificate old = renews();
    becomes(NodeRole.WORKER);
    assertStands(CertificateStanding.DEMOTED, controlApiFixture.snapshot, old);
    renews();
    assertStands(CertificateStanding.DEMOTED, controlApiFixture.snapshot, old);
    becomes(NodeRole.MANAGER);
    assertStands(CertificateStanding.DEMOTED, controlApiFixture.snapshot, old);
    PeerCertificate fresh = renews();
    assertStands(CertificateStanding.DEMOTED, controlApiFixture.snapshot, old);
    assertStands(CertificateStanding.MANAGER, controlApiFixture.snapshot, fresh);
  }

  @Test
  void staleStoreSeesOnlyCertificateIssuedBeforeDemotionAsDemoted() {
    PeerCertificate old = joins(NodeRole.MANAGER);
    Snapshot before = controlApiFixture.snapshot;
    becomes(NodeRole.WORKER);
    renews();
    Snapshot between = controlApiFixture.snapshot;
    becomes(NodeRole.MANAGER);
    PeerCertificate fresh = renews();
    assertStands(CertificateStanding.DEMOTED, between, old);
    assertStands(CertificateStanding.AHEAD, between, fresh);
    // A snapshot from before both role changes accepts both certificates.
    assertStands(CertificateStanding.MANAGER, before, old);
    assertStands(CertificateStanding.MANAGER, before, fresh);
  }

  /** The node sees no role mismatch, so it would otherwise keep its invalidated certificate. */
  @Test
  void nodeRepromotedBeforeRenewalIsAskedToRenew() {
    PeerCertificate old = joins(NodeRole.MANAGER);
    becomes(NodeRole.WORKER);
    becomes(NodeRole.MANAGER);
    assertStands(CertificateStanding.DEMOTED, controlApiFixture.snapshot, old);
    assertEquals(IssuanceStatus.State.ROTATE, node().certificate().getStatus().getState());
    PeerCertificate fresh = renews();
    assertStands(CertificateStanding.MANAGER, controlApiFixture.snapshot, fresh);
    assertEquals(IssuanceStatus.State.ISSUED, node().certificate().getStatus().getState());
    becomes(NodeRole.MANAGER);
    assertEquals(IssuanceStatus.State.ISSUED, node().certificate().getStatus().getState());
  }

  /** The certificate is signed before the demotion but recorded after it. */
  @Test
  void managerCertificateStoredAfterDemotionGrantsNoManagerRole() {
    joins(NodeRole.MANAGER);
    byte[] late = signed(NodeRole.MANAGER);
    becomes(NodeRole.WORKER);
    put(node().withCertificate(certificate(NodeRole.MANAGER, late)));
    assertStands(CertificateStanding.DEMOTED, controlApiFixture.snapshot, shown(late));
    becomes(NodeRole.MANAGER);
    assertStands(CertificateStanding.DEMOTED, controlApiFixture.snapshot, shown(late));
  }

  /** Updates may be based on a copy of the node that predates its latest certificate. */
  @Test
  void storingStaleNodeCopyKeepsCertificateHistory() {
    PeerCertificate first = joins(NodeRole.MANAGER);
    Node copy = node();
    PeerCertificate second = renews();
    put(copy.withSpec(copy.spec()));
    becomes(NodeRole.WORKER);
    assertStands(CertificateStanding.DEMOTED, controlApiFixture.snapshot, first);
    assertStands(CertificateStanding.DEMOTED, controlApiFixture.snapshot, second);
  }

  @Test
  void removedNodeIsRecognizedAsRemovedWhicheverCertificateItPresents() {
    PeerCertificate manager = joins(NodeRole.MANAGER);
    becomes(NodeRole.WORKER);
    PeerCertificate worker = renews();
    controlApiFixture.accept(
        NodeControl.remove(RemoveNodeRequest.newBuilder().setNodeId(ID.value()).build()));
    assertStands(CertificateStanding.REMOVED, controlApiFixture.snapshot, manager);
    assertStands(CertificateStanding.REMOVED, controlApiFixture.snapshot, worker);
    PeerCertificate never = new PeerCertificate(manager.holder(), "c0ffee");
    assertStands(CertificateStanding.REMOVED, controlApiFixture.snapshot, never);
  }

  @Test
  void certificateHistoryKeepsAtMost64EntriesAndDropsExpiredOnes() {
    joins(NodeRole.MANAGER);
    PeerCertificate last = renews();
    for (int i = 0; i < 200; i++) {
      last = renews();
    }
    assertEquals(64, node().issued().asManager().size());
    assertStands(CertificateStanding.MANAGER, controlApiFixture.snapshot, last);
    controlApiFixture.now = controlApiFixture.now.plus(Duration.ofDays(98));
    renews();
    assertEquals(1, node().issued().asManager().size());
  }

  /** After the lifetime is shortened, the newest certificate is not the last to expire. */
  @Test
  void removedNodeIsBlacklistedUntilLatestCertificateExpiry() {
    validity = Validity.of(Duration.ofDays(200));
    joins(NodeRole.WORKER);
    Instant last = node().issued().until();
    validity = Validity.of(Duration.ofHours(1));
    renews();
    assertEquals(last, node().issued().until());
    assertTrue(last.isAfter(controlApiFixture.now.plus(Duration.ofDays(199))));
    assertEquals(last, expiryOfTheRemoved());
  }

  /**
   * A restored state knows the certificate lifetime, but not the certificates issued since the
   * backup.
   */
  @Test
  void removedNodeIsBlacklistedForAtLeastDefaultLifetime() {
    validity = Validity.of(Duration.ofHours(1));
    joins(NodeRole.WORKER);
    assertEquals(controlApiFixture.now.plus(Validity.DEFAULT.lifetime()), expiryOfTheRemoved());
  }

  @Test
  void formerManagerIsBlacklistedPermanently() {
    joins(NodeRole.MANAGER);
    becomes(NodeRole.WORKER);
    assertEquals(Instant.EPOCH, expiryOfTheRemoved());
  }

  private Instant expiryOfTheRemoved() {
    Instant at = controlApiFixture.now;
    controlApiFixture.accept(
        NodeControl.remove(RemoveNodeRequest.newBuilder().setNodeId(ID.value()).build()));
    controlApiFixture.now = at;
    return dev.swarm.core.model.spec.Durations.toJava(
        controlApiFixture
            .snapshot
            .cluster()
            .orElseThrow()
            .object()
            .getBlacklistedCertificatesOrThrow(ID.value())
            .getExpiry());
  }

  @Test
  void unparsableCertificateIsNotRecorded() {
    IssuedCertificates none =
        IssuedCertificates.NONE.with(
            certificate(NodeRole.MANAGER, new byte[] {1, 2, 3}), Instant.EPOCH);
    assertEquals(IssuedCertificates.NONE, none);
    assertFalse(none.isFromBeforeADemotion("1f"));
  }

  @Test
  void unrecordedCertificateDoesNotReturnWithAPromotion() {
    PeerCertificate forgotten = joins(NodeRole.MANAGER);
    for (int i = 0; i < 64; i++) {
      renews();
    }
    PeerCertificate afterTheBackup = shown(signed(NodeRole.MANAGER));
    becomes(NodeRole.WORKER);
    becomes(NodeRole.MANAGER);
    PeerCertificate fresh = renews();

    assertStands(CertificateStanding.AHEAD, controlApiFixture.snapshot, forgotten);
    assertStands(CertificateStanding.AHEAD, controlApiFixture.snapshot, afterTheBackup);
    assertStands(CertificateStanding.MANAGER, controlApiFixture.snapshot, fresh);
  }

  @Test
  void evenAStaleManagerRejectsACertificateFromBetweenABackupAndItsRestore() {
    joins(NodeRole.WORKER);
    NodeId other = controlApiFixture.node("m", Node.State.READY, NodeRole.MANAGER);
    Snapshot backup = controlApiFixture.snapshot;
    Node manager = backup.nodes().find(other).orElseThrow();
    becomes(NodeRole.MANAGER);
    PeerCertificate lost = renews();
    controlApiFixture.snapshot = Restoration.begin(backup, manager, controlApiFixture.now);
    assertStands(CertificateStanding.NOT_READMITTED, controlApiFixture.snapshot, lost);
    NodeId id = new NodeId(lost.holder().nodeId());
    var _ =
        controlApiFixture.accept((draft, context) -> Readmission.grant(draft, id, context.now()));
    Snapshot stale = controlApiFixture.snapshot;
    becomes(NodeRole.MANAGER);
    PeerCertificate fresh = renews();

    assertStands(CertificateStanding.DEMOTED, stale, lost);
    assertStands(CertificateStanding.DEMOTED, controlApiFixture.snapshot, lost);
    assertStands(
        CertificateStanding.LOST_IN_RESTORE,
        Restoration.begin(history.getFirst(), manager, controlApiFixture.now),
        lost);
    assertStands(CertificateStanding.AHEAD, stale, fresh);
    assertStands(CertificateStanding.MANAGER, controlApiFixture.snapshot, fresh);
  }
}
