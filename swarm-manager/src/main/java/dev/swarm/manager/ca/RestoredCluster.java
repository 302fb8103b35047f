package dev.swarm.manager.ca;

import dev.swarm.core.api.IdSource;
import dev.swarm.core.control.node.Restoration;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.JoinToken;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.JoinTokens;
import docker.swarmkit.v1.RootCA;
import java.security.SecureRandom;
import java.time.Instant;

/**
 * A cluster restored from a backup, with one new manager that replaces all previous managers.
 *
 * @param state the initial cluster state
 * @param identity of the new manager, signed by the cluster's CA
 */
public record RestoredCluster(Snapshot state, NodeIdentity identity) {
  /**
   * Builds a cluster from the backed-up state {@code kept}.
   *
   * @throws CredentialException if the backup has no usable CA, with a user-facing message
   */
  public static RestoredCluster of(Snapshot kept, IdSource ids, SecureRandom random, Instant now)
      throws CredentialException {
    Cluster cluster =
        kept.cluster()
            .orElseThrow(() ->
                new CredentialException("cannot restore: this backup contains no swarm state"));
    RootCA root = cluster.object().getRootCa();
    if (root.getCaKey().isEmpty()) {
      throw new CredentialException(
          "this swarm uses an external CA, so the backup lacks the root CA key needed to issue a"
              + " certificate for a new manager");
    }
    RootCertificate certificate = RootCertificate.parse(root.getCaCert().toByteArray());
    Snapshot state =
        Restoration.withNewJoinTokens(
            kept,
            JoinTokens.newBuilder()
                .setWorker(JoinToken.generate(certificate, random).format())
                .setManager(JoinToken.generate(certificate, random).format())
                .build());
    // Without the new generation, the certificate could pass for one that the restore has revoked.
    int generation = Generations.after(state, now).generation();
    ManagerCredentials manager =
        ManagerCredentials.issue(
            cluster.id(),
            cluster.object().toBuilder().setGeneration(generation).build(),
            new NodeId(ids.next()),
            random,
            now);
    return new RestoredCluster(Restoration.begin(state, manager.node(), now), manager.identity());
  }
}
