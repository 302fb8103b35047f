package dev.swarm.core.health;

import java.util.List;

/** Reports an overlay network that is nearly out of addresses or overlaps a host's network. */
final class NetworkHealthRules {
  /**
   * A network is reported if at most 1/20 of its addresses are free, because rolling updates need
   * spare ones.
   */
  private static final int FREE_FRACTION = 20;

  private NetworkHealthRules() {}

  static void judge(NetworkHealth network, List<String> problems) {
    long free = network.addresses() - network.addressesTaken();
    if (!network.removed()
        && network.addresses() > 0
        && free <= network.addresses() / FREE_FRACTION) {
      problems.add(
          "network %s has %d of %d addresses left: move its services to a network with a larger --subnet"
              .formatted(network.name(), Math.max(0, free), network.addresses()));
    }
    network.overlap().ifPresent(overlap -> problems.add(describe(network.name(), overlap)));
  }

  private static String describe(String name, NetworkHealth.Overlap overlap) {
    String cause =
        "subnet %s of network %s overlaps %s, which node %s uses, so "
            .formatted(overlap.subnet(), name, overlap.hostNetwork(), overlap.node());
    if (!overlap.ingress()) {
      return cause
          + "its tasks cannot reach hosts in that subnet: create a network with an unused --subnet,"
          + " move the services with 'swarm service update --network-add NEW --network-rm "
          + name
          + "', and remove the old network";
    }
    return cause
        + "published ports can fail for clients and nodes in that subnet: remove all published"
        + " ports with 'swarm service update --publish-rm', run 'swarm network rm "
        + name
        + "' and 'swarm network create --ingress --subnet UNUSED_SUBNET "
        + name
        + "', then publish the ports again";
  }
}
