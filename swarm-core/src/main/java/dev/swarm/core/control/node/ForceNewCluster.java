package dev.swarm.core.control.node;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.SeatLabel;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import java.util.List;

/**
 * The state changes for {@code --force-new-cluster}, with which one manager continues alone after
 * the quorum is permanently lost. All other managers are demoted.
 */
public final class ForceNewCluster {
  /** Added to the Raft term. It is far more elections than any manager can have missed. */
  public static final long TERM_JUMP = 1_000_000;

  private ForceNewCluster() {}

  /**
   * Whether a new cluster was forced between two Raft terms. Half the jump suffices, because the
   * former managers may have held elections of their own.
   */
  public static boolean liesBetween(long earlierTerm, long laterTerm) {
    return laterTerm - earlierTerm > TERM_JUMP / 2;
  }

  /**
   * Demotes all other managers, so that they are workers if they return.
   *
   * @param self the node ID of the surviving manager
   */
  public static Decision<Snapshot> alone(String self) {
    return (draft, context) -> {
      List<Change> demoted =
          draft.nodes().stream()
              .filter(node -> !node.id().value().equals(self))
              .filter(node ->
                  node.role() == NodeRole.MANAGER
                      || node.spec().getDesiredRole() == NodeRole.MANAGER)
              .<Change>map(node -> new Change.PutNode(withoutSeat(asWorker(node))))
              .toList();
      return Verdict.accept(demoted, snapshot -> snapshot);
    };
  }

  /** A worker that keeps its seat counts as demoted by an operator, and is never promoted again. */
  private static Node withoutSeat(Node node) {
    return SeatLabel.isOn(node.spec()) ? node.withSpec(SeatLabel.with(node.spec(), "")) : node;
  }

  static Node asWorker(Node node) {
    return Roles.with(node, NodeRole.WORKER)
        .withSpec(node.spec().toBuilder().setDesiredRole(NodeRole.WORKER).build());
  }

  /** Sets the availability of the surviving manager {@code self}. */
  public static Decision<Snapshot> availability(String self, NodeSpec.Availability availability) {
    return (draft, context) ->
        Verdict.accept(
            draft.nodes().find(new NodeId(self)).stream()
                .<Change>map(node ->
                    new Change.PutNode(
                        node.withSpec(
                            node.spec().toBuilder().setAvailability(availability).build())))
                .toList(),
            snapshot -> snapshot);
  }

  /**
   * Changes the default address pool for future networks, and the VXLAN port.
   *
   * @param pool networks in CIDR notation; empty to keep the current pool
   * @param subnetBits prefix length of subnets, 0 for the default
   * @param vxlanPort the data path UDP port, 0 to keep the current one
   */
  public static Decision<Snapshot> networks(List<String> pool, int subnetBits, int vxlanPort) {
    return (draft, context) ->
        Verdict.accept(
            draft.cluster().stream()
                .<Change>map(cluster -> {
                  var object = cluster.object().toBuilder();
                  if (!pool.isEmpty()) {
                    object
                        .clearDefaultAddressPool()
                        .addAllDefaultAddressPool(pool)
                        .setSubnetSize(subnetBits);
                  }
                  if (vxlanPort != 0) {
                    object.setVXLANUDPPort(vxlanPort);
                  }
                  return new Change.PutCluster(cluster.withObject(object.build()));
                })
                .toList(),
            snapshot -> snapshot);
  }
}
