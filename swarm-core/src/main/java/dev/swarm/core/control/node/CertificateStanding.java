package dev.swarm.core.control.node;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.pki.PeerCertificate;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.NodeRole;

/**
 * Classifies a peer's TLS certificate against the cluster state, for authorization. {@link
 * #REMOVED} and {@link #DEMOTED} are permanent, so even a manager with stale state can rely on
 * them.
 */
public enum CertificateStanding {
  /** Both the certificate and the node record have the manager role. */
  MANAGER,
  /** The certificate has the worker role, regardless of the node's current role. */
  WORKER,
  /** The node was removed from the cluster. */
  REMOVED,
  /** A manager certificate whose node was a worker at some time after it was issued. */
  DEMOTED,
  /** The cluster state has no record of the node. */
  UNKNOWN,
  /**
   * A manager certificate of a node recorded as a worker: the local state is stale, or the
   * certificate is forged.
   */
  AHEAD;

  /** Classifies a certificate that the root CA signed for this cluster. */
  public static CertificateStanding of(Snapshot snapshot, PeerCertificate certificate) {
    String id = certificate.holder().nodeId();
    boolean removed =
        snapshot
            .cluster()
            .filter(cluster -> cluster.object().containsBlacklistedCertificates(id))
            .isPresent();
    if (removed) {
      return REMOVED;
    }
    Node node = snapshot.nodes().get(new NodeId(id));
    if (node == null) {
      // During a restore, workers that joined after the backup may also return.
      boolean returns = snapshot.holdsStill() && certificate.holder().role() != NodeRole.MANAGER;
      return returns ? WORKER : UNKNOWN;
    }
    if (certificate.holder().role() != NodeRole.MANAGER) {
      return WORKER;
    }
    if (node.issued().isFromBeforeADemotion(certificate.serial())) {
      return DEMOTED;
    }
    return node.role() == NodeRole.MANAGER ? MANAGER : AHEAD;
  }
}
