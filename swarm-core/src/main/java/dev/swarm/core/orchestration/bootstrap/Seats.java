package dev.swarm.core.orchestration.bootstrap;

import dev.swarm.core.control.node.Voters;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.spec.SeatLabel;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.BootstrapSeat;
import docker.swarmkit.v1.NodeRole;
import java.util.List;

/**
 * Records under which name of the peer list a node is a manager. A manager without a seat is an
 * operator's, and a change of the list does not demote it. A seat is a node label.
 */
public final class Seats {
  private Seats() {}

  /** Describes the present and former peers to the other copies. */
  public static List<BootstrapSeat> of(Snapshot state, Voters voters) {
    return state.nodes().stream()
        .filter(node -> SeatLabel.isOn(node.spec()))
        .map(node ->
            BootstrapSeat.newBuilder()
                .setNodeId(node.id().value())
                .setName(nameOf(node))
                .setVotes(voters.votes(node.id()))
                .setDemoted(node.spec().getDesiredRole() == NodeRole.WORKER)
                .build())
        .toList();
  }

  /** Returns the name of the node's seat; empty if it has none. */
  static String nameOf(Node node) {
    return node.spec().getAnnotations().getLabelsOrDefault(SeatLabel.KEY, "");
  }

  static Node with(Node node, String name) {
    return node.withSpec(SeatLabel.with(node.spec(), name));
  }
}
