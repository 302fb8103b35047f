package dev.swarm.core.network.kernel;

import dev.swarm.core.network.kernel.Namespace.LinkAddress;
import dev.swarm.core.network.kernel.NftTable.Hook;
import dev.swarm.core.network.view.ClientAliases;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.PublishedPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Builds the desired state of the host's network namespace: NAT from published ports into the
 * ingress network, and firewall rules against forged VXLAN packets and for the engine's ports.
 */
final class HostNamespaceBuilder {
  /**
   * The nftables matches for packets from local containers. They are not one set, because nft 1.0.2
   * allows no wildcard in a set.
   */
  static final List<String> FROM_CONTAINERS =
      List.of(
          "iifname { \"" + KernelNames.HOST_UPLINK + "\", \"docker0\", \"docker_gwbridge\" }",
          "iifname \"br-*\"");

  // These priorities put the chains before the engine's NAT rules.
  private static final Hook PREROUTING = new Hook("nat", "prerouting", -110);
  private static final Hook OUTPUT = new Hook("nat", "output", -110);
  private static final Hook POSTROUTING = new Hook("nat", "postrouting", 90);

  private static final String TO_INGRESS = "oifname \"" + KernelNames.HOST_UPLINK + "\" ";

  private HostNamespaceBuilder() {}

  /**
   * Returns the devices, sysctls and nftables rules that the host's namespace needs; empty if the
   * node has no overlay network.
   */
  static Optional<Namespace> of(NetworkView view, NodeFacts facts) {
    if (view.networks().isEmpty()) {
      return Optional.empty();
    }
    Namespace.Builder into = new Namespace.Builder();
    NftTableBuilder table = new NftTableBuilder();
    VxlanFilter.add(view, facts, /* ipv4= */ true, table);
    enginePorts(table);
    DesiredKernel.ingress(view)
        .ifPresent(ingress -> {
          uplink(ingress, facts, into);
          destinationNat(ingress, facts, table);
          sourceNat(ingress.shape(), facts, table);
        });
    into.tables.put(KernelNames.TABLE, table.build());
    if (!(facts.dataPath() instanceof Ipv4)) {
      NftTableBuilder ipv6 = new NftTableBuilder();
      VxlanFilter.add(view, facts, /* ipv4= */ false, ipv6);
      into.tables.put(KernelNames.IPV6_TABLE, ipv6.build());
    }
    return Optional.of(into.build());
  }

  /**
   * Before Engine 28, a neighbour can reach a port that the engine binds to one address: through
   * 127.0.0.1, or by routing to the container's address on the bridge of all overlay containers.
   */
  private static void enginePorts(NftTableBuilder table) {
    table.chain(
        "engine_ports",
        NftTableBuilder.FORWARD,
        List.of(
            "ct status dnat ct original ip daddr 127.0.0.0/8 counter drop",
            "ct status dnat accept",
            "oifname \"docker_gwbridge\" iifname != \"docker_gwbridge\" ct state new counter"
                + " drop"));
  }

  private static void uplink(NetworkState ingress, NodeFacts facts, Namespace.Builder into) {
    into.settings.putAll(Settings.host());
    into.links.put(
        KernelNames.HOST_UPLINK,
        Link.of(
            new Link.Uplink(KernelNames.INNER_UPLINK, facts.namespaceOf(ingress.shape().id())),
            IngressVethConfig.MTU));
    into.addresses.add(
        new LinkAddress(
            KernelNames.HOST_UPLINK, IngressVethConfig.prefix(IngressVethConfig.HOST_ADDRESS)));
  }

  /**
   * Returns the published ports to forward into the ingress namespace. Each port number has one
   * destination, and a local container's port wins over a service's.
   */
  private static List<PublishedPort> openPorts(NetworkState ingress, NodeFacts facts) {
    SortedMap<String, LocalPort> owners = LocalPort.byKey(facts.localPorts());
    List<PublishedPort> open = new ArrayList<>();
    ingress.services().values().stream()
        .flatMap(service -> service.ports().stream())
        .filter(port -> !facts.heldPorts().contains(port))
        .filter(port -> !owners.containsKey(NftTableBuilder.key(port)))
        .forEach(open::add);
    for (LocalPort local : facts.localPorts()) {
      LocalPort owner = owners.get(NftTableBuilder.key(local.port()));
      if (owner != null && owner.hasSameDestination(local)) {
        open.add(local.port());
      }
    }
    return open;
  }

  private static void destinationNat(NetworkState ingress, NodeFacts facts, NftTableBuilder table) {
    SortedMap<String, String> everywhere = new TreeMap<>();
    SortedMap<String, String> bound = new TreeMap<>();
    for (PublishedPort port : openPorts(ingress, facts)) {
      String key = NftTableBuilder.key(port);
      port.hostAddress()
          .ifPresentOrElse(
              address -> bound.put(key + " . " + address, ""), () -> everywhere.put(key, ""));
    }
    table.set("ports", "inet_proto . inet_service", everywhere);
    table.set("bound_ports", "inet_proto . inet_service . ipv4_addr", bound);
    String port = "fib daddr type local meta l4proto . th dport ";
    String dnat = " dnat to " + IngressVethConfig.INNER_ADDRESS;
    String anyAddress = port + "@ports" + dnat;
    String oneAddress = port + ". ip daddr @bound_ports" + dnat;
    // NAT precedes the kernel's check that loopback addresses are not used on other interfaces.
    table.chain("pre", PREROUTING, List.of(anyAddress, "ip daddr != 127.0.0.0/8 " + oneAddress));
    table.chain("out", OUTPUT, List.of(anyAddress, oneAddress));
    // Otherwise a neighbour or a container could route to the uplink and reach every port there.
    table.chain(
        "forward",
        NftTableBuilder.FORWARD,
        List.of(
            TO_INGRESS + "ct state established,related accept",
            TO_INGRESS + "ct status dnat accept",
            TO_INGRESS + "counter drop"));
  }

  private static void sourceNat(NetworkShape ingress, NodeFacts facts, NftTableBuilder table) {
    Ipv4 node = facts.sourceIpv4();
    boolean overlaps = ingress.subnets().stream().anyMatch(subnet -> subnet.contains(node));
    String asNode = " snat to " + (overlaps ? ClientAliases.of(node) : node);
    List<String> rules = new ArrayList<>();
    // A list of allowed addresses that includes the node must not admit all IPv6 clients.
    rules.add(
        "%sct original ip daddr %s snat to %s"
            .formatted(TO_INGRESS, ClientAliases.RELAY_TARGET, ClientAliases.UNKNOWN));
    rules.add(TO_INGRESS + "ip saddr 127.0.0.0/8" + asNode);
    // A task could reply to a local container directly, which would bypass the NAT.
    FROM_CONTAINERS.forEach(from -> rules.add(TO_INGRESS + from + asNode));
    ClientAliasRules.onHost(ingress).forEach(rule -> rules.add(TO_INGRESS + rule));
    rules.add(
        "ip saddr %s oifname != \"%s\" masquerade"
            .formatted(IngressVethConfig.INNER_ADDRESS, KernelNames.HOST_UPLINK));
    table.chain("post", POSTROUTING, rules);
  }
}
