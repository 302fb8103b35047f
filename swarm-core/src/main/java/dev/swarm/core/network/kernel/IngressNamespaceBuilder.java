package dev.swarm.core.network.kernel;

import dev.swarm.core.model.ServiceId;
import dev.swarm.core.network.kernel.BalancingRule.Target;
import dev.swarm.core.network.kernel.Namespace.LinkAddress;
import dev.swarm.core.network.kernel.Namespace.MarkRule;
import dev.swarm.core.network.kernel.Namespace.Neighbour;
import dev.swarm.core.network.kernel.Namespace.Route;
import dev.swarm.core.network.kernel.Namespace.RouteKey;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.MacAddress;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkService;
import dev.swarm.core.network.view.PublishedPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Builds the routing mesh configuration of the ingress network namespace. The node that a client
 * contacts forwards packets to the task's node, keeping the client's address. A conntrack mark
 * routes replies back through the first node, which reverses the NAT.
 */
final class IngressNamespaceBuilder {
  private static final int FIRST_TABLE = 1000;
  private static final int MARKS = 1 << 16; // conntrack zones have 16 bits

  private final SortedNetworkMembers members;
  private final NodeFacts facts;
  private final Namespace.Builder into;

  private IngressNamespaceBuilder(
      SortedNetworkMembers members, NodeFacts facts, Namespace.Builder into) {
    this.members = members;
    this.facts = facts;
    this.into = into;
  }

  static void add(
      SortedNetworkMembers members,
      NodeFacts facts,
      ClientAliasRules aliases,
      Namespace.Builder into) {
    IngressNamespaceBuilder ingress = new IngressNamespaceBuilder(members, facts, into);
    ingress.uplink();
    ingress.addTaskNeighbours();
    ingress.addReturnRoutes();
    into.tables.put(KernelNames.TABLE, ingress.table(aliases));
    IngressIsolationRules.addBridged(ingress.nativeNodes(), into);
  }

  private void uplink() {
    into.links.put(
        KernelNames.INNER_UPLINK,
        Link.of(new Link.Uplink(KernelNames.HOST_UPLINK, KernelState.HOST), IngressVethConfig.MTU));
    into.addresses.add(
        new LinkAddress(
            KernelNames.INNER_UPLINK, IngressVethConfig.prefix(IngressVethConfig.INNER_ADDRESS)));
    into.routes.put(
        RouteKey.defaultRoute(RouteKey.MAIN),
        new Route(IngressVethConfig.HOST_ADDRESS, KernelNames.INNER_UPLINK));
  }

  /**
   * Adds ARP entries that send packets for a remote task to the bridge on the task's node. Docker
   * Engine nodes cannot route such packets, so their tasks are addressed directly.
   */
  private void addTaskNeighbours() {
    if (members.own().isEmpty()) {
      return; // a device without addresses has no neighbours
    }
    for (NetworkNode node : members.others()) {
      node.address()
          .ifPresent(address ->
              into.neighbours.put(
                  new Neighbour(KernelNames.BRIDGE, address), MacAddress.of(address)));
    }
    for (NetworkEndpoint endpoint : members.endpoints()) {
      if (!members.isHere(endpoint)) {
        members
            .nodeOf(endpoint)
            .flatMap(node ->
                node.stock() ? Optional.of(endpoint.mac()) : node.address().map(MacAddress::of))
            .ifPresent(mac ->
                into.neighbours.put(new Neighbour(KernelNames.BRIDGE, endpoint.address()), mac));
      }
    }
  }

  private void addReturnRoutes() {
    if (members.own().isEmpty()) {
      return; // without its own address, this node cannot route to other nodes
    }
    for (NetworkNode node : entryNodes()) {
      node.address()
          .ifPresent(address -> {
            int mark = mark(address);
            into.rules.add(new MarkRule(mark, FIRST_TABLE + mark));
            into.routes.put(
                RouteKey.defaultRoute(FIRST_TABLE + mark), new Route(address, KernelNames.BRIDGE));
          });
    }
  }

  private List<NetworkNode> entryNodes() {
    return members.others().stream().filter(node -> !node.stock()).toList();
  }

  /**
   * Returns the firewall mark that routes replies back to the node that a client contacted. It is
   * the offset of that node's ingress {@code address} in the subnet, which is stable.
   */
  private int mark(Ipv4 address) {
    int offset = members.state().shape().withLength(address).offset(address);
    return Math.max(1, Math.floorMod(offset, MARKS));
  }

  private NftTable table(ClientAliasRules aliases) {
    NftTableBuilder table = new NftTableBuilder();
    SortedMap<String, String> marks = new TreeMap<>();
    for (NetworkNode node : entryNodes()) {
      node.address()
          .ifPresent(address ->
              marks.put(MacAddress.of(address).toString(), Integer.toString(mark(address))));
    }
    table.map("marks", "type ether_addr : mark", marks);
    table.map("zones", "typeof ether saddr : ct zone", marks);
    // A client may use one source port towards two entry nodes, so each entry node gets its own
    // zone.
    table.chain(
        "zone",
        NftTableBuilder.RAW,
        List.of("iifname \"br0\" ct original zone set ether saddr map @zones"));
    table.chain(
        "back",
        NftTableBuilder.MANGLE,
        List.of(
            "iifname \"br0\" ct direction original ct mark 0 ct mark set ether saddr map @marks",
            "iifname \"br0\" ct direction reply ct mark != 0 meta mark set ct mark"));
    table.chain("pre", NftTableBuilder.DESTINATION, arriving());
    table.set("stock", "ipv4_addr", dockerEngineAddresses());
    aliases.addSets(table);
    table.chain("post", NftTableBuilder.SOURCE, sources(aliases));
    table.set("nodes", "ipv4_addr", nativeNodes());
    table.set("host_only", "inet_proto . inet_service", hostOnlyPorts());
    IngressIsolationRules.addRouted(members, table);
    DnsPortRules.add(members, table);
    ports(table);
    return table.build();
  }

  /**
   * Returns nftables rules that pass packets from the host or from Docker Engine nodes to the load
   * balancer of their published port. Other sources are excluded, so that DNS queries do not match
   * a published port 53.
   */
  private List<String> arriving() {
    List<String> rules = new ArrayList<>();
    String port = " meta l4proto . th dport ";
    rules.add("iifname \"up0\"" + port + "vmap @ports");
    members
        .own()
        .ifPresent(own -> {
          String fromDocker =
              "%s ip daddr %s ip saddr != @nodes%s!= @host_only"
                  .formatted(IngressIsolationRules.FROM_TUNNEL, own, port);
          rules.add(fromDocker + port + "vmap @here");
          rules.add(fromDocker + port + "vmap @ports");
        });
    return rules;
  }

  /** Returns the ingress addresses of the other nodes that run the Swarm daemon. */
  private SortedMap<String, String> nativeNodes() {
    SortedMap<String, String> addresses = new TreeMap<>();
    entryNodes().stream()
        .flatMap(node -> node.address().stream())
        .forEach(address -> addresses.put(address.toString(), ""));
    return addresses;
  }

  /**
   * Returns the ports that are not open across the routing mesh: host-mode ports and those bound to
   * one host IP.
   */
  private SortedMap<String, String> hostOnlyPorts() {
    SortedMap<String, String> ports = new TreeMap<>();
    members.services().stream()
        .flatMap(service -> service.ports().stream())
        .filter(port -> port.hostAddress().isPresent())
        .forEach(port -> ports.put(NftTableBuilder.key(port), ""));
    LocalPort.byKey(facts.localPorts()).keySet().forEach(key -> ports.put(key, ""));
    return ports;
  }

  /**
   * Returns the addresses of tasks on Docker Engine nodes. Traffic to them needs source NAT, or
   * their replies would bypass this node.
   */
  private SortedMap<String, String> dockerEngineAddresses() {
    SortedMap<String, String> addresses = new TreeMap<>();
    members.endpoints().stream()
        .filter(this::isOnDockerEngineNode)
        .forEach(endpoint -> addresses.put(endpoint.address().toString(), ""));
    return addresses;
  }

  private boolean isOnDockerEngineNode(NetworkEndpoint endpoint) {
    return members.nodeOf(endpoint).filter(NetworkNode::stock).isPresent();
  }

  private List<String> sources(ClientAliasRules aliases) {
    List<String> rules = new ArrayList<>();
    members
        .own()
        .ifPresent(
            own -> rules.add("oifname \"br0\" ip daddr @stock ct status dnat snat to " + own));
    members.own().ifPresent(own -> rules.addAll(localClients(own)));
    rules.addAll(aliases.inIngress());
    for (Ipv4Prefix subnet : members.state().shape().subnets()) {
      members
          .own()
          .ifPresent(own ->
              // The task would reply to a Docker Engine node directly, bypassing the NAT.
              rules.add(
                  "oifname \"br0\" ip saddr "
                      + subnet.subnet()
                      + " ct status dnat snat to "
                      + own));
      rules.add(
          "oifname \"up0\" ip saddr "
              + subnet.subnet()
              + " ct direction original snat to "
              + IngressVethConfig.INNER_ADDRESS);
    }
    return rules;
  }

  /**
   * Returns source NAT rules for clients in a subnet of a local task's node-local networks, such as
   * the LAN of a macvlan network. The task would reply to them through that network.
   */
  private List<String> localClients(Ipv4 own) {
    List<String> rules = new ArrayList<>();
    facts
        .localSubnets()
        .forEach((task, subnets) ->
            subnets.forEach(subnet ->
                rules.add(
                    "oifname \"br0\" ip daddr %s ip saddr %s snat to %s"
                        .formatted(task, subnet.subnet(), own))));
    return rules;
  }

  /**
   * Adds an nftables load balancing chain for each published port. If Docker Engine nodes also run
   * the service, traffic that they forward goes to a local task if there is one. This prevents
   * forwarding loops when the managers run Docker Engine.
   */
  private void ports(NftTableBuilder table) {
    SortedMap<String, String> ports = new TreeMap<>();
    SortedMap<String, String> here = new TreeMap<>();
    Map<ServiceId, List<NetworkEndpoint>> serving = members.serving();
    for (NetworkService service : members.services()) {
      List<NetworkEndpoint> endpoints = serving.getOrDefault(service.id(), List.of());
      for (PublishedPort port : service.ports()) {
        String word = port.transport().word();
        String chain = word + "_" + port.published();
        ports.put(NftTableBuilder.key(port), "goto " + chain);
        table.balancer(chain, Optional.of(port.transport()), targets(port, endpoints));
        List<NetworkEndpoint> local = endpoints.stream().filter(members::isHere).toList();
        if (!local.isEmpty() && endpoints.stream().anyMatch(this::isOnDockerEngineNode)) {
          here.put(NftTableBuilder.key(port), "goto here_" + chain);
          table.balancer("here_" + chain, Optional.of(port.transport()), targets(port, local));
        }
      }
    }
    for (LocalPort local : LocalPort.byKey(facts.localPorts()).values()) {
      PublishedPort port = local.port();
      String word = port.transport().word();
      String chain = word + "_" + port.published();
      ports.put(NftTableBuilder.key(port), "goto " + chain);
      here.remove(NftTableBuilder.key(port));
      table.balancer(
          chain,
          Optional.of(port.transport()),
          List.of(new Target(local.address(), port.target())));
    }
    table.map("ports", "type inet_proto . inet_service : verdict", ports);
    table.map("here", "type inet_proto . inet_service : verdict", here);
  }

  /**
   * Returns the DNAT address and port of each reachable task behind a published port. Tasks on
   * Docker Engine nodes are addressed at the published port, others at the target port.
   */
  private List<Target> targets(PublishedPort port, List<NetworkEndpoint> endpoints) {
    return endpoints.stream()
        .filter(endpoint ->
            members.isHere(endpoint)
                || members
                    .nodeOf(endpoint)
                    .filter(node -> node.stock() || node.address().isPresent())
                    .isPresent())
        .map(endpoint ->
            new Target(
                endpoint.address(),
                isOnDockerEngineNode(endpoint) ? port.published() : port.target()))
        .toList();
  }
}
