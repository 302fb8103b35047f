package dev.swarm.core.network.kernel;

import dev.swarm.core.network.kernel.NftTable.Hook;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkService;
import dev.swarm.core.network.view.PublishedPort;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Adds nftables rules that isolate tasks on the shared ingress network, allowing only connections
 * to published ports and outbound traffic. A node filters both what its tasks send and what they
 * receive, because nodes that run Docker Engine or an earlier Swarm release lack these rules.
 */
final class IngressIsolationRules {
  /**
   * The firewall mark for frames from local containers, which IP rules cannot otherwise identify.
   * The low 16 bits are reserved for routing.
   */
  private static final String CONTAINER_MARK = "0x10000";

  /** Matches packets that arrived from another node. */
  static final String FROM_TUNNEL = "iifname \"br0\" meta mark != " + CONTAINER_MARK;

  private static final Hook BRIDGE_PREROUTING = new Hook("filter", "prerouting", -200);
  private static final Hook BRIDGE_FORWARD = new Hook("filter", "forward", -200);

  private IngressIsolationRules() {}

  /**
   * Adds rules that drop packets routed through the ingress namespace, unless they are for a
   * published port, go to the host or belong to an established connection.
   */
  static void addRouted(SortedNetworkMembers members, NftTableBuilder table) {
    table.set("targets", "ipv4_addr . inet_proto . inet_service", localTargets(members));
    table.chain(
        "isolate",
        NftTableBuilder.FORWARD,
        List.of(
            "ct state established,related accept",
            "ct status dnat accept",
            "oifname \"up0\" accept",
            // A large ping between tasks is routed, not bridged.
            "iifname \"br0\" ip protocol icmp accept",
            // The entry node has already translated the destination.
            FROM_TUNNEL + " ip daddr . meta l4proto . th dport @targets accept",
            "counter drop"));
  }

  private static SortedMap<String, String> localTargets(SortedNetworkMembers members) {
    SortedMap<String, String> targets = new TreeMap<>();
    for (NetworkEndpoint endpoint : members.endpoints()) {
      NetworkService service = members.state().services().get(endpoint.service());
      if (service != null && members.isHere(endpoint)) {
        for (PublishedPort port : service.ports()) {
          targets.put(
              endpoint.address() + " . " + port.transport().word() + " . " + port.target(), "");
        }
      }
    }
    return targets;
  }

  /**
   * Adds rules that drop direct traffic between containers on the ingress bridge, except ARP, ICMP
   * and replies to other nodes.
   *
   * @param nodes the ingress addresses of the other nodes that run the Swarm daemon
   */
  static void addBridged(SortedMap<String, String> nodes, Namespace.Builder into) {
    NftTableBuilder table = new NftTableBuilder();
    String fromContainer = "iifname \"" + KernelNames.PORT_PREFIX + "*\" ";
    table.set("nodes", "ipv4_addr", nodes);
    table.chain(
        "tag", BRIDGE_PREROUTING, List.of(fromContainer + "meta mark set " + CONTAINER_MARK));
    table.chain(
        "isolate",
        BRIDGE_FORWARD,
        List.of(
            "ether type arp accept",
            // As in Docker, tasks can ping each other.
            "ip protocol icmp accept",
            "tcp flags & (syn | ack) == syn counter drop",
            // Replies to an entry node that replaced the client's address with its own.
            fromContainer + "oifname \"vxlan0\" ip daddr @nodes accept",
            "counter drop"));
    into.addToBridgeTable(table.build());
  }
}
