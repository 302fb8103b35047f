package dev.swarm.manager.ca;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.swarm.core.api.IdSource;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.node.CertificateStanding;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Invitation;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.JoinToken;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.RandomIds;
import docker.swarmkit.v1.JoinTokens;
import docker.swarmkit.v1.NodeSpec;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestoredClusterTest {
  private final SecureRandom random = new SecureRandom();
  private final IdSource ids = new RandomIds(random);

  @Test
  void noJoinTokenOfTheBackupIsValidAfterARestore() throws CredentialException {
    Instant now = Instant.parse("2026-06-01T00:00:00Z");
    Cluster cluster =
        ClusterBootstrap.create(
                ClusterBootstrap.defaultSpec(), NodeSpec.Availability.ACTIVE, ids, random, now)
            .cluster();
    JoinTokens old = cluster.object().getRootCa().getJoinTokens();
    String root = JoinToken.parse(old.getWorker()).rootDigest();
    Invitation singleUse =
        new Invitation(
            "once", Meta.NONE, root, Optional.empty(), 1, 0, NodeSpec.getDefaultInstance());
    List<Change> changes =
        List.of(new Change.PutCluster(cluster), new Change.PutInvitation(singleUse));
    Snapshot backup = Snapshot.EMPTY.apply(1, now, changes).snapshot();

    Snapshot state = RestoredCluster.of(backup, ids, random, now).state();

    JoinTokens tokens = state.cluster().orElseThrow().object().getRootCa().getJoinTokens();
    assertNotEquals(old.getWorker(), tokens.getWorker());
    assertNotEquals(old.getManager(), tokens.getManager());
    assertEquals(root, JoinToken.parse(tokens.getManager()).rootDigest());
    assertEquals(0, state.invitations().size());
  }

  /** After a long outage, the manager's connections use an extension of its first certificate. */
  @Test
  void firstCertificateKeepsItsStandingAfterItHasLeftTheHistory() throws CredentialException {
    Instant now = Instant.parse("2026-06-01T00:00:00Z");
    Cluster cluster =
        ClusterBootstrap.create(
                ClusterBootstrap.defaultSpec(), NodeSpec.Availability.ACTIVE, ids, random, now)
            .cluster();
    Cluster current =
        cluster.withObject(
            cluster.object().toBuilder().setFeatureLevel(FeatureLevel.known()).build());
    Snapshot backup =
        Snapshot.EMPTY.apply(1, now, List.of(new Change.PutCluster(current))).snapshot();
    RestoredCluster restored = RestoredCluster.of(backup, ids, random, now);

    Instant later = now.plus(Duration.ofDays(120));
    NodeId id = new NodeId(restored.identity().nodeId());
    Snapshot state = restored.state();
    Node renewed =
        ManagerCredentials.issue(
                cluster.id(), state.cluster().orElseThrow().object(), id, random, later)
            .node();
    state = state.apply(state.index() + 1, later, List.of(new Change.PutNode(renewed))).snapshot();

    assertEquals(1, state.nodes().find(id).orElseThrow().issued().asManager().size());
    assertEquals(
        CertificateStanding.MANAGER,
        CertificateStanding.of(state, restored.identity().certificate()));
  }
}
