package dev.swarm.core.control.node;

import dev.swarm.core.model.IssuedCertificates;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.pki.CertificateAuthority;
import dev.swarm.core.pki.PeerCertificate;
import dev.swarm.core.store.Generations;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.NodeRole;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The role that a peer's TLS certificate grants according to the cluster state, or the reason why
 * it grants none. {@link #REMOVED}, {@link #DEMOTED} and {@link #LOST_IN_RESTORE} are permanent, so
 * even a manager with stale state can rely on them.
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
   * A manager certificate of a node recorded as a worker, or an unrecorded one of a node that was
   * once demoted: the local state is stale, or the certificate is forged.
   */
  AHEAD,
  /** A manager certificate of a node that joined between a backup and its restore. */
  LOST_IN_RESTORE,
  /** A node from before a restore, which the {@link ReadmissionGate} refuses. */
  NOT_READMITTED;

  /**
   * Compares a peer's certificate with its node's record and the blacklist. The caller must have
   * verified that this cluster's root CA signed it.
   */
  public static CertificateStanding of(Snapshot snapshot, PeerCertificate certificate) {
    CertificateStanding recorded = recorded(snapshot, certificate);
    boolean refused =
        (recorded == WORKER || recorded == DEMOTED)
            && ReadmissionGate.refuses(snapshot, new NodeId(certificate.holder().nodeId()));
    return refused ? NOT_READMITTED : recorded;
  }

  private static CertificateStanding recorded(Snapshot snapshot, PeerCertificate certificate) {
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
    if (certificate.holder().role() == NodeRole.MANAGER
        && isLostInRestore(snapshot, node, certificate.serial())) {
      return node == null ? LOST_IN_RESTORE : DEMOTED;
    }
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
    return node.role() == NodeRole.MANAGER && !mayPredateADemotion(node, certificate.serial())
        ? MANAGER
        : AHEAD;
  }

  /**
   * Whether a certificate was issued between a backup and its restore, which demoted all managers.
   * An external CA does not put the generation in serial numbers.
   */
  private static boolean isLostInRestore(Snapshot snapshot, @Nullable Node node, String serial) {
    int generation =
        snapshot
            .cluster()
            .filter(cluster -> cluster.object().getSpec().getCaConfig().getExternalCasCount() == 0)
            .map(cluster -> cluster.object().getGeneration())
            .orElse(0);
    return generation != 0
        && Generations.of(snapshot) != 0
        && !serial.isEmpty()
        && !CertificateAuthority.isOfGeneration(serial, generation)
        && (node == null
            || node.issued().asManager().stream().noneMatch(one -> one.serial().equals(serial)));
  }

  /**
   * The history lacks the certificates that it had no room for, and those issued after a restored
   * backup.
   */
  private static boolean mayPredateADemotion(Node node, String serial) {
    List<IssuedCertificates.ManagerCertificate> known = node.issued().asManager();
    return !serial.isEmpty()
        && known.stream().anyMatch(IssuedCertificates.ManagerCertificate::demoted)
        && known.stream().noneMatch(one -> one.serial().equals(serial));
  }
}
