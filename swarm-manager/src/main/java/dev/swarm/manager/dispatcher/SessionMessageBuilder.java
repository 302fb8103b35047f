package dev.swarm.manager.dispatcher;

import dev.swarm.core.control.node.Restoration;
import dev.swarm.core.model.Node;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.wire.ToWire;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.WeightedPeer;
import java.util.List;

/**
 * Builds the session message for an agent (managers, keys and its node object) as a pure function
 * of the cluster state.
 */
final class SessionMessageBuilder {
  private SessionMessageBuilder() {}

  /**
   * Builds a node's session message. {@code advertisesPeers} adds gossip peers to the manager list,
   * with weight 0.
   */
  static SessionMessage of(
      Snapshot snapshot,
      Node node,
      String sessionId,
      List<WeightedPeer> managers,
      boolean advertisesPeers) {
    SessionMessage.Builder message =
        SessionMessage.newBuilder()
            .setSessionId(sessionId)
            .setNode(node(snapshot, node))
            .setGeneration(Restoration.generation(snapshot))
            .setAsksForTasks(snapshot.holdsStill())
            .addAllManagers(managers);
    if (advertisesPeers) {
      message.addAllManagers(GossipPeerSelector.of(snapshot, node.id(), managers));
    }
    snapshot
        .cluster()
        .ifPresent(
            cluster -> {
              message.addAllNetworkBootstrapKeys(cluster.object().getNetworkBootstrapKeysList());
              message.setRootCA(cluster.object().getRootCa().getCaCert());
            });
    return message.build();
  }

  private static docker.swarmkit.v1.Node node(Snapshot snapshot, Node node) {
    int vxlanPort = snapshot.cluster().map(cluster -> cluster.object().getVXLANUDPPort()).orElse(0);
    return ToWire.node(node, snapshot.networks()::find).toBuilder()
        .setVXLANUDPPort(vxlanPort)
        .build();
  }

  /**
   * Compares two messages, ignoring the node's metadata, status and description, which agents do
   * not act on.
   */
  static boolean sameForAgent(SessionMessage a, SessionMessage b) {
    return withoutReports(a).equals(withoutReports(b));
  }

  private static SessionMessage withoutReports(SessionMessage message) {
    return message.toBuilder()
        .setNode(message.getNode().toBuilder().clearMeta().clearStatus().clearDescription())
        .build();
  }
}
