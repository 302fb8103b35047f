package dev.swarm.core.network;

import dev.swarm.core.feature.internal.ClusterFeature;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;

/** Decides which nodes can be attached to encrypted networks. */
public enum EncryptionSupport {
  /** Docker Engine nodes, and nodes that run the Swarm daemon on a kernel with IPsec. */
  CAPABLE_NODES(
      "the task needs an encrypted network, but %d node%s cannot encrypt traffic: run"
          + " 'swarm doctor' on each for the reason"),
  /**
   * Docker Engine nodes only. A manager of an older release could still become the leader, and
   * would not tell Swarm daemons to encrypt the network.
   */
  DOCKER_ONLY(
      "the task needs an encrypted network, but %d 'swarm daemon' node%s cannot"
          + " encrypt traffic until all managers are upgraded to feature level 6");

  private final String refusal;

  EncryptionSupport(String refusal) {
    this.refusal = refusal;
  }

  public static EncryptionSupport of(Snapshot snapshot) {
    return snapshot.has(ClusterFeature.ENCRYPTED_NETWORKS) ? CAPABLE_NODES : DOCKER_ONLY;
  }

  /**
   * Whether a state change upgrades the cluster's data format to a version that lets Swarm daemons,
   * and not only Docker Engine nodes, use encrypted networks.
   */
  public static boolean isExtendedBy(Delta delta) {
    return delta.clusters().stream()
        .anyMatch(changed ->
            changed.before().map(Cluster::featureLevel).orElse(FeatureLevel.FIRST)
                    < ClusterFeature.ENCRYPTED_NETWORKS.level()
                && changed.latest().featureLevel() >= ClusterFeature.ENCRYPTED_NETWORKS.level());
  }

  public boolean includes(Node node) {
    return node.carriesOverlaysByGossip()
        || (this == CAPABLE_NODES && node.hasNetworkPlugin(Node.OVERLAY_ENCRYPTION));
  }

  /**
   * Returns the error format for a task that is pending because nodes cannot encrypt its networks:
   * %d is the number of such nodes, %s is "s" or empty.
   */
  public String refusal() {
    return refusal;
  }
}
