package dev.swarm.core.report.health;

/** Reports an overlay network that is nearly out of addresses or overlaps a host's network. */
final class NetworkHealthRules {
  /**
   * A network is reported if at most 1/20 of its addresses are free, because rolling updates need
   * spare ones.
   */
  private static final int FREE_FRACTION = 20;

  private NetworkHealthRules() {}

  static void check(NetworkHealth network, ProblemList problems) {
    long free = network.addresses() - network.addressesTaken();
    if (!network.removed()
        && network.addresses() > 0
        && free <= network.addresses() / FREE_FRACTION) {
      problems.add(
          ProblemKind.NETWORK_FULL,
          network.name(),
          "network %s has %d of %d addresses left"
              .formatted(network.name(), Math.max(0, free), network.addresses()),
          "move its services to a network with a larger --subnet");
    }
    network.overlap().ifPresent(overlap -> check(network.name(), overlap, problems));
  }

  private static void check(String name, NetworkHealth.Overlap overlap, ProblemList problems) {
    String effect =
        overlap.ingress()
            ? "published ports can fail for clients and nodes in that subnet"
            : "its tasks cannot reach hosts in that subnet";
    problems.add(
        ProblemKind.SUBNET_OVERLAP,
        name,
        "subnet %s of network %s overlaps %s, which node %s uses, so %s"
            .formatted(overlap.subnet(), name, overlap.hostNetwork(), overlap.node(), effect),
        overlap.ingress()
            ? "remove each published port with 'swarm service update --publish-rm PORT SERVICE', run 'swarm network rm %1$s' and 'swarm network create --ingress --subnet UNUSED_SUBNET %1$s', then publish the ports again"
                .formatted(name)
            : "run 'swarm network create --subnet UNUSED_SUBNET NEW', move each service with 'swarm service update --network-add NEW --network-rm %1$s SERVICE', and run 'swarm network rm %1$s'"
                .formatted(name));
  }
}
