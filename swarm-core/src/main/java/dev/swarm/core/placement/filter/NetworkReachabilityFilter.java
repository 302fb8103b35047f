package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;
import dev.swarm.core.network.allocator.NetworkReach;
import dev.swarm.core.network.allocator.TaskNetworks;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A scheduler filter for nodes that can exchange traffic with the other nodes on a task's overlay
 * networks, and can encrypt it if a network or the swarm requires that.
 */
final class NetworkReachabilityFilter implements Filter.OfNode {
  private static final String CANNOT_ENCRYPT =
      "the task needs an encrypted network, but %d node%s cannot encrypt traffic: run"
          + " 'swarm doctor' on each for the reason";

  @Override
  public boolean concerns(Needs needs) {
    return needs.networks().dataPath().isPresent();
  }

  @Override
  public boolean admits(Node node, Needs needs) {
    TaskNetworks networks = needs.networks();
    return networks.canBeEncryptedOn(node)
        && !networks.isIsolatedOn(node)
        && networks.reaches(node);
  }

  @Override
  public String sentence() {
    return NetworkReach.OPEN.sentence();
  }

  @Override
  public String explain(int nodes, Supplier<Stream<Node>> which, Needs needs) {
    TaskNetworks networks = needs.networks();
    StringJoiner reasons = new StringJoiner("; ");
    long incapable = which.get().filter(node -> !networks.canBeEncryptedOn(node)).count();
    if (incapable > 0) {
      reasons.add(format(CANNOT_ENCRYPT, incapable));
    }
    long isolated =
        which.get().filter(networks::canBeEncryptedOn).filter(networks::isIsolatedOn).count();
    if (isolated > 0) {
      reasons.add(format(networks.dataPath().orElseThrow().taskRefusal(), isolated));
    }
    if (nodes > incapable + isolated) {
      String message = networks.reach().map(NetworkReach::sentence).orElse(sentence());
      reasons.add(format(message, nodes - incapable - isolated));
    }
    return reasons.toString();
  }

  private static String format(String message, long nodes) {
    return String.format(Locale.ROOT, message, nodes, nodes == 1 ? "" : "s");
  }
}
