package dev.swarm.compose.local;

import dev.swarm.compose.ComposeError;
import dev.swarm.core.model.Node;
import dev.swarm.host.net.MachineId;
import dev.swarm.v1.ListVolumesResponse;
import java.util.List;
import java.util.Optional;

/** Finds the node on which the client runs. */
public final class ClientNode {
  private ClientNode() {}

  public static Optional<Node> find(ListVolumesResponse listing, List<Node> nodes) {
    return MachineId.read()
        .flatMap(machine ->
            nodes.stream()
                .filter(node -> machine.equals(listing.getMachinesOrDefault(node.idText(), "")))
                .findAny());
  }

  /** Like {@link #find}, for an operation that works only on a node. */
  public static Node require(ListVolumesResponse listing, List<Node> nodes, String operation) {
    return find(listing, nodes)
        .orElseThrow(() ->
            new ComposeError(
                "cannot %s: this machine is not a ready node of the swarm, or its daemon is an older version; run the command in the project's directory on its node"
                    .formatted(operation)));
  }
}
