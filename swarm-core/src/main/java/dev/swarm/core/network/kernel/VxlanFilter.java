package dev.swarm.core.network.kernel;

import dev.swarm.core.network.kernel.NftTable.Hook;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkView;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Adds nftables rules to the host that block forged VXLAN packets. A node accepts VXLAN for its
 * overlay networks only from other nodes' addresses, and stops its own processes and containers
 * from sending VXLAN.
 */
final class VxlanFilter {
  private static final Hook INPUT = new Hook("filter", "input", -10);

  /**
   * The hook for outgoing packets. It follows source NAT, which gives containers the node's
   * address.
   */
  private static final Hook OUTPUT = new Hook("filter", "postrouting", 110);

  /** The nftables expression for the VXLAN ID, which follows the UDP header and four flag bytes. */
  private static final String VXLAN_ID = "@th,96,24";

  private VxlanFilter() {}

  /**
   * Adds the rules that drop forged VXLAN packets to an nftables table of family ip, or ip6 if
   * {@code ipv4} is false.
   */
  static void add(NetworkView view, NodeFacts facts, boolean ipv4, NftTableBuilder table) {
    SortedMap<String, String> peers = new TreeMap<>();
    DesiredKernel.dataPaths(view).stream()
        .filter(address -> (address instanceof Ipv4) == ipv4)
        .forEach(address -> peers.put(address.toString(), ""));
    SortedMap<String, String> networks = new TreeMap<>();
    view.networks()
        .values()
        .forEach(state -> networks.put(Integer.toString(state.shape().vxlan()), ""));
    table.set("peers", ipv4 ? "ipv4_addr" : "ipv6_addr", peers);
    table.setOf("networks", VXLAN_ID, networks);

    String ip = ipv4 ? "ip" : "ip6";
    String vxlan = "udp dport " + facts.vxlanPort() + " ";
    table.chain(
        "frames",
        INPUT,
        List.of(vxlan + VXLAN_ID + " @networks " + ip + " saddr != @peers counter drop"));
    // A container with raw sockets can use a node's address as its source address.
    String spoofed = " " + ip + " saddr @peers fib saddr . iif oif missing counter drop";
    table.chain(
        "spoofed_frames",
        NftTableBuilder.RAW,
        HostNamespaceBuilder.FROM_CONTAINERS.stream().map(from -> vxlan + from + spoofed).toList());
    table.chain("sent_frames", OUTPUT, List.of(vxlan + "jump forged_frames"));
    // These rules ignore the VXLAN ID and the destination: a peer has other networks and addresses
    // than this node knows, and segmentation offload can hide the ID in a later segment.
    table.chain(
        "forged_frames",
        List.of(
            // A client of this host may happen to use the VXLAN port as its source port.
            "ct direction reply " + ip + " daddr != @peers accept",
            // The host's own traffic through a VXLAN device of another program.
            "meta iifkind \"vxlan\" accept",
            // Matches only sockets of this namespace, so not those of tunnelled packets.
            "meta skuid >= 0 counter drop",
            "meta iifkind \"bridge\" fib saddr type local counter drop",
            "meta iifkind \"veth\" fib saddr type local counter drop"));
  }
}
