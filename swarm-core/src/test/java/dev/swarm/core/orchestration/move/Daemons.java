package dev.swarm.core.orchestration.move;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;

/** Lets the nodes of a test run the Swarm daemon, which can transfer volumes. */
public final class Daemons {
  private Daemons() {}

  /** Gives the node the daemon of this release. */
  public static NodeId install(ClusterFixture cluster, NodeId id) {
    cluster.runtimes(id, "container");
    setFeatureLevel(cluster, id, FeatureLevel.known());
    return id;
  }

  public static void setFeatureLevel(ClusterFixture cluster, NodeId id, int level) {
    Node node = cluster.node(id);
    cluster.apply(
        new Change.PutNode(
            node.withDescription(node.description().toBuilder().setFeatureLevel(level).build())));
  }
}
