package dev.swarm.core.network.kernel;

import dev.swarm.core.model.ServiceId;
import dev.swarm.core.network.kernel.BalancingRule.Target;
import dev.swarm.core.network.kernel.Namespace.Neighbour;
import dev.swarm.core.network.kernel.NftTable.Hook;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Builds the nftables rules that balance each service's VIP across its tasks. Each service has a
 * chain that is updated atomically, so a new connection sees either the old or the new tasks.
 */
final class VipLoadBalancingRules {
  /** A port on which nothing listens in a network's namespace. */
  private static final int CLOSED_PORT = 1;

  private static final Hook INPUT = new Hook("filter", "input", 0);

  private VipLoadBalancingRules() {}

  /**
   * Adds nftables rules to an overlay network's namespace that balance each service's virtual IP
   * across its tasks.
   *
   * @param repliesSeen whether netfilter sees bridged replies; if not, source NAT makes replies
   *     return through the node
   */
  static void add(SortedNetworkMembers members, boolean repliesSeen, Namespace.Builder into) {
    NftTableBuilder table = new NftTableBuilder();
    SortedMap<String, String> virtualIps = new TreeMap<>();
    Map<ServiceId, List<NetworkEndpoint>> serving = members.serving();
    for (NetworkService service : members.services()) {
      if (service.virtualIp().isEmpty()) {
        continue;
      }
      String chain = "service_" + service.id().value();
      virtualIps.put(service.virtualIp().get().toString(), "goto " + chain);
      List<NetworkEndpoint> endpoints = serving.getOrDefault(service.id(), List.of());
      table.balancer(chain, Optional.empty(), backends(members, endpoints));
    }
    table.map("vips", "type ipv4_addr : verdict", virtualIps);
    table.set("self", "ipv4_addr . ipv4_addr", own(members));
    table.set("ended", "ipv4_addr", tombstones(members, into));
    table.chain("pre", NftTableBuilder.DESTINATION, destinations(members));
    table.chain("post", NftTableBuilder.SOURCE, sources(members, repliesSeen));
    table.chain("no_backend", INPUT, withoutBackend(members));
    DnsPortRules.add(members, table);
    if (repliesSeen) {
      members.own().ifPresent(own -> FragmentationRules.addVipLoopbackRoute(own, table, into));
    }
    into.tables.put(KernelNames.TABLE, table.build());
  }

  private static List<Target> backends(
      SortedNetworkMembers members, List<NetworkEndpoint> endpoints) {
    List<Target> targets = new ArrayList<>();
    for (NetworkEndpoint endpoint : endpoints) {
      if (members.isHere(endpoint) || members.nodeOf(endpoint).isPresent()) {
        targets.add(new Target(endpoint.address(), 0));
      }
    }
    return targets;
  }

  /**
   * Returns a rule that rejects UDP to a VIP without backends. Otherwise conntrack would record the
   * flow without NAT, and the sender would never reach a later backend.
   */
  private static List<String> withoutBackend(SortedNetworkMembers members) {
    String vip = members.own().map(own -> "ip daddr != " + own + " ").orElse("");
    return List.of(vip + "meta pkttype host meta l4proto udp reject");
  }

  /**
   * Returns the DNAT rules for VIPs. One more rule resets TCP connections to ended tasks, by
   * redirecting them to a closed port.
   */
  private static List<String> destinations(SortedNetworkMembers members) {
    List<String> rules = new ArrayList<>(List.of("ip daddr vmap @vips"));
    members
        .own()
        .ifPresent(own ->
            rules.add("ip daddr @ended meta l4proto tcp dnat to " + own + ":" + CLOSED_PORT));
    return rules;
  }

  /**
   * Returns the overlay addresses of ended tasks, and adds static ARP entries for them. A client's
   * packets to such an address can then be sent and answered with a TCP reset.
   */
  private static SortedMap<String, String> tombstones(
      SortedNetworkMembers members, Namespace.Builder into) {
    SortedMap<String, String> addresses = new TreeMap<>();
    for (NetworkEndpoint endpoint : members.endpoints()) {
      if (endpoint.isTombstone() && !into.bridge.containsKey(endpoint.mac())) {
        addresses.put(endpoint.address().toString(), "");
        into.neighbours.put(new Neighbour(KernelNames.TUNNEL, endpoint.address()), endpoint.mac());
      }
    }
    return addresses;
  }

  /**
   * Returns an nftables set of each local task's address paired with itself. It matches connections
   * that are balanced back to their sender, which need source NAT.
   */
  private static SortedMap<String, String> own(SortedNetworkMembers members) {
    SortedMap<String, String> pairs = new TreeMap<>();
    for (NetworkEndpoint endpoint : members.endpoints()) {
      if (members.isHere(endpoint)) {
        pairs.put(endpoint.address() + " . " + endpoint.address(), "");
      }
    }
    return pairs;
  }

  private static List<String> sources(SortedNetworkMembers members, boolean repliesSeen) {
    return members
        .own()
        .map(own ->
            List.of(
                repliesSeen
                    ? "ip saddr . ip daddr @self snat to " + own
                    : "ct status dnat snat to " + own))
        .orElse(List.of());
  }
}
