package dev.swarm.manager.dispatcher;

import dev.swarm.core.control.node.Restoration;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.store.Snapshot;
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
   * @param peers the addresses that agents may connect to, followed by any gossip peers
   */
  static SessionMessage of(
      Snapshot snapshot, Node node, String sessionId, List<WeightedPeer> peers) {
    SessionMessage common = common(snapshot);
    return common.toBuilder()
        .setSessionId(sessionId)
        .setNode(
            ToWire.node(node, snapshot.networks()::find).toBuilder()
                .setVXLANUDPPort(common.getNode().getVXLANUDPPort()))
        .addAllManagers(peers)
        .build();
  }

  /** Returns the fields that come from the cluster object, and so are equal for all agents. */
  static SessionMessage common(Snapshot snapshot) {
    SessionMessage.Builder message =
        SessionMessage.newBuilder()
            .setGeneration(Restoration.generation(snapshot))
            .setAsksForTasks(snapshot.holdsStill());
    snapshot
        .cluster()
        .ifPresent(cluster -> {
          message.addAllNetworkBootstrapKeys(cluster.object().getNetworkBootstrapKeysList());
          message.setRootCA(cluster.object().getRootCa().getCaCert());
          message.getNodeBuilder().setVXLANUDPPort(cluster.object().getVXLANUDPPort());
        });
    return message.build();
  }

  static boolean hasCommonFields(SessionMessage message, SessionMessage common) {
    return message.getNode().getVXLANUDPPort() == common.getNode().getVXLANUDPPort()
        && message.toBuilder()
            .clearSessionId()
            .clearManagers()
            .setNode(common.getNode())
            .build()
            .equals(common);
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
