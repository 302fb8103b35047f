package dev.swarm.core.allocator;

import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;

/** Decides which nodes can be attached to encrypted networks. */
public enum EncryptionSupport {
  /** Docker Engine nodes, and Swarm daemon nodes whose kernel supports IPsec. */
  CAPABLE_NODES(
      "the task's networks are encrypted, which %d node%s cannot do: run 'swarm doctor' there"),
  /**
   * Docker Engine nodes only. An older manager could still become the leader, and would describe
   * the network to Swarm daemon nodes as unencrypted.
   */
  DOCKER_ONLY(
      "the task's networks are encrypted, which %d 'swarm daemon' node%s cannot do until all"
          + " managers are upgraded to feature level 6");

  private static final int LEVEL = FeatureLevel.SAFE_FAILOVER;

  private final String refusal;

  EncryptionSupport(String refusal) {
    this.refusal = refusal;
  }

  public static EncryptionSupport of(Snapshot snapshot) {
    return snapshot.featureLevel() >= LEVEL ? CAPABLE_NODES : DOCKER_ONLY;
  }

  /**
   * Whether {@code delta} raises the cluster's feature level so that Swarm daemon nodes can
   * encrypt.
   */
  public static boolean isExtendedBy(Delta delta) {
    return delta.clusters().stream()
        .anyMatch(
            changed ->
                changed.before().map(Cluster::featureLevel).orElse(FeatureLevel.FIRST) < LEVEL
                    && changed.latest().featureLevel() >= LEVEL);
  }

  public boolean includes(Node node) {
    return node.carriesOverlaysByGossip()
        || (this == CAPABLE_NODES && node.hasNetworkPlugin(Node.OVERLAY_ENCRYPTION));
  }

  /** The message format for a pending task: %d is the number of excluded nodes, %s a plural s. */
  public String refusal() {
    return refusal;
  }
}
