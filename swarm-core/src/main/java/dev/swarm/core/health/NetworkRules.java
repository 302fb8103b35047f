package dev.swarm.core.health;

import java.util.List;

/** Health rules for a network. */
final class NetworkRules {
  /** A twentieth should be free: an update allocates new addresses before it releases old ones. */
  private static final int FREE_FRACTION = 20;

  private NetworkRules() {}

  static void judge(NetworkHealth network, List<String> problems) {
    long free = network.addresses() - network.addressesTaken();
    if (!network.removed()
        && network.addresses() > 0
        && free <= network.addresses() / FREE_FRACTION) {
      problems.add(
          "network %s has %d of %d addresses left: move its services to a network with a larger --subnet"
              .formatted(network.name(), Math.max(0, free), network.addresses()));
    }
  }
}
