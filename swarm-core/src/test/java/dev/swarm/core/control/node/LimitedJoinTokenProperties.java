package dev.swarm.core.control.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.ControlApiFixture;
import dev.swarm.core.control.cluster.ClusterSecrets;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Invitation;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.EntryCodec;
import dev.swarm.core.store.codec.ImageReader;
import dev.swarm.core.store.codec.ImageWriter;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.CreateInvitationRequest;
import dev.swarm.v1.CreateInvitationResponse;
import dev.swarm.v1.RemoveInvitationRequest;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RootCA;
import docker.swarmkit.v1.RootRotation;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

class LimitedJoinTokenProperties {
  private final FakeClusterSecrets secrets = new FakeClusterSecrets();
  private final ControlApiFixture controlApiFixture = new ControlApiFixture();
  private int joined;

  private static final class FakeClusterSecrets implements ClusterSecrets {
    private char root = '0';
    private int made;

    @Override
    public String joinToken(RootCA unused) {
      return "SWMTKN-1-%s-%025d".formatted(String.valueOf(root).repeat(50), ++made);
    }

    @Override
    public ByteString unlockKey() {
      return ByteString.EMPTY;
    }

    @Override
    public RootRotation newRoot(RootCA unused) {
      return RootRotation.getDefaultInstance();
    }

    @Override
    public RootRotation givenRoot(RootCA unused, ByteString cert, ByteString key) {
      return RootRotation.getDefaultInstance();
    }
  }

  LimitedJoinTokenProperties() {
    settle();
  }

  private void settle() {
    var object = docker.swarmkit.v1.Cluster.newBuilder().setFeatureLevel(FeatureLevel.known());
    object
        .getRootCaBuilder()
        .getJoinTokensBuilder()
        .setWorker(secrets.joinToken(RootCA.getDefaultInstance()));
    controlApiFixture.apply(
        new Change.PutCluster(new Cluster("cluster1", Meta.NONE, object.build())));
  }

  private CreateInvitationResponse create(int uses, int seconds) {
    var request = CreateInvitationRequest.newBuilder().setUsesMax(uses);
    request.getExpiresAfterBuilder().setSeconds(seconds);
    request.setNode(NodeSpec.newBuilder().setAvailability(NodeSpec.Availability.PAUSE));
    return controlApiFixture.accept(InvitationControl.create(request.build(), secrets));
  }

  private boolean join(String id) {
    NodeId node = new NodeId("joined" + ++joined);
    var decision = InvitationControl.join(id, node, Certificate.getDefaultInstance());
    if (controlApiFixture.decide(decision) instanceof Verdict.Rejected<NodeId>) {
      assertTrue(controlApiFixture.reject(decision).message().contains("join token"));
      assertFalse(controlApiFixture.snapshot.nodes().contains(node));
      return false;
    }
    NodeId accepted = controlApiFixture.accept(decision);
    Node made = controlApiFixture.snapshot.nodes().find(accepted).orElseThrow();
    assertEquals(NodeSpec.Availability.PAUSE, made.spec().getAvailability());
    return true;
  }

  @Property(tries = 200)
  void joinSucceedsOnlyWithinUseLimitAndBeforeExpiry(
      @ForAll @IntRange(max = 5) int uses,
      @ForAll @IntRange(max = 20) int seconds,
      @ForAll @Size(max = 12) List<@IntRange(max = 5) Integer> pauses) {
    String id = create(uses, seconds).getId();
    int passed = 0;
    int expected = 0;
    for (int pause : pauses) {
      passed += pause;
      controlApiFixture.now = controlApiFixture.now.plusSeconds(pause);
      boolean may = (uses == 0 || expected < uses) && (seconds == 0 || passed < seconds);
      assertEquals(may, join(id));
      expected += may ? 1 : 0;
    }
    assertEquals(expected, controlApiFixture.snapshot.invitations().find(id).orElseThrow().uses());
  }

  @Example
  void tokenSecretIsNotStored() throws IOException {
    String token = create(3, 60).getToken();
    ByteArrayOutputStream image = new ByteArrayOutputStream();
    ImageWriter.write(controlApiFixture.snapshot, image);
    String secret = token.substring(token.lastIndexOf('-') + 1);
    assertFalse(image.toString(java.nio.charset.StandardCharsets.ISO_8859_1).contains(secret));
    Snapshot read = ImageReader.read(new ByteArrayInputStream(image.toByteArray()));
    Invitation known = InvitationControl.find(read, token).orElseThrow();
    assertEquals(InvitationControl.find(controlApiFixture.snapshot, token).orElseThrow(), known);
    List<Change> changes =
        List.of(
            new Change.PutInvitation(known).expand(),
            new Change.RemoveInvitation(known.id()).expand());
    byte[] entry = EntryCodec.encode(FeatureLevel.known(), 1, controlApiFixture.now, changes);
    assertEquals(changes, EntryCodec.decode(entry).changes());
  }

  @Example
  void revokedTokenOrTokenOfOldRootCaIsRejected() {
    String kept = create(0, 0).getId();
    String removed = create(0, 0).getId();
    controlApiFixture.accept(
        InvitationControl.remove(RemoveInvitationRequest.newBuilder().setId(removed).build()));
    assertFalse(join(removed));
    assertTrue(join(kept));
    secrets.root = '1';
    settle();
    assertFalse(join(kept));
  }

  @Example
  void expiredTokenIsDeletedAfterRetentionPeriod() {
    String old = create(1, 60).getId();
    controlApiFixture.now = controlApiFixture.now.plus(InvitationControl.RETENTION);
    create(1, 60);
    assertTrue(controlApiFixture.snapshot.invitations().contains(old));
    controlApiFixture.now = controlApiFixture.now.plusSeconds(61);
    create(1, 60);
    assertFalse(controlApiFixture.snapshot.invitations().contains(old));
    assertEquals(
        2,
        InvitationControl.list(controlApiFixture.snapshot, controlApiFixture.now)
            .getInvitationsCount());
  }
}
