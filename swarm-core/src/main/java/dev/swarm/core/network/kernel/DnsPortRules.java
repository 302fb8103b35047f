package dev.swarm.core.network.kernel;

import dev.swarm.core.network.kernel.NftTable.Hook;
import dev.swarm.core.network.view.Ipv4;
import java.util.List;

/**
 * Adds nftables rules that drop "port unreachable" errors and resets from the node's DNS address.
 * While the daemon restarts, lookups then time out and are retried instead of failing immediately.
 */
final class DnsPortRules {
  private static final Hook OUT = new Hook("filter", "output", 0);

  private DnsPortRules() {}

  static void add(SortedNetworkMembers members, NftTableBuilder table) {
    table.chain("silence", OUT, members.own().map(DnsPortRules::rules).orElse(List.of()));
  }

  private static List<String> rules(Ipv4 own) {
    String from = "ip saddr " + own + " ";
    return List.of(
        from + "icmp type destination-unreachable icmp code port-unreachable drop",
        // Only a reset with sequence number 0 refuses a connection; others end an existing one.
        from + "tcp sport 53 tcp sequence 0 tcp flags & rst == rst drop");
  }
}
