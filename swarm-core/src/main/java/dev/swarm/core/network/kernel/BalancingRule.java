package dev.swarm.core.network.kernel;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.PublishedPort.Transport;
import java.util.List;
import java.util.Optional;

/**
 * An nftables rule that sends a new connection to a random target.
 *
 * @param protocol the protocol to match; if absent, the rule matches all and changes no port
 * @param targets at least one
 */
public record BalancingRule(Optional<Transport> protocol, List<Target> targets) {
  /** A backend. Only a rule with a protocol uses the port. */
  public record Target(Ipv4 address, int port) {}

  public BalancingRule {
    targets = List.copyOf(targets);
  }

  /**
   * Returns the rules of a load balancer's chain. The last rule needs no map: when a chain is
   * replaced, a packet that is already in the old chain finds its map empty, and would be refused.
   */
  static List<BalancingRule> chain(Optional<Transport> protocol, List<Target> targets) {
    if (targets.isEmpty()) {
      return List.of();
    }
    BalancingRule toFirst = new BalancingRule(protocol, targets.subList(0, 1));
    return targets.size() == 1
        ? List.of(toFirst)
        : List.of(new BalancingRule(protocol, targets), toFirst);
  }

  /** Returns the comment by which the daemon recognizes the rule in the kernel. */
  public String fingerprint() {
    return NftRuleHasher.of(text());
  }

  String text() {
    String dnat = protocol.map(only -> "meta l4proto " + only.word() + " dnat ").orElse("dnat ");
    if (targets.size() == 1) {
      return dnat + "to " + text(targets.getFirst(), ":");
    }
    StringBuilder text =
        new StringBuilder(dnat).append(protocol.isEmpty() ? "" : "ip addr . port ");
    text.append("to numgen random mod ").append(targets.size()).append(" map { ");
    for (int i = 0; i < targets.size(); i++) {
      text.append(i == 0 ? "" : ", ").append(i).append(" : ").append(text(targets.get(i), " . "));
    }
    return text.append(" }").toString();
  }

  private String text(Target target, String beforePort) {
    return target.address() + (protocol.isEmpty() ? "" : beforePort + target.port());
  }
}
