package dev.swarm.core.network.kernel;

import dev.swarm.core.network.kernel.Namespace.LinkAddress;
import dev.swarm.core.network.kernel.Namespace.Neighbour;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.MacAddress;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import java.util.OptionalInt;

/**
 * Builds the desired state of an overlay network's namespace. A bridge holds the node's address,
 * and connects the containers' veth pairs and a VXLAN device. All forwarding entries are static.
 */
final class OverlayNamespaceBuilder {
  /** A bridge port passes any packet, because its sender may have any MTU. */
  private static final int PORT_MTU = Link.MTU_MAX;

  private final SortedNetworkMembers members;
  private final NodeFacts facts;
  private final int commonMtu;
  private final Namespace.Builder into = new Namespace.Builder();

  private OverlayNamespaceBuilder(NetworkState state, NodeFacts facts) {
    this.members = SortedNetworkMembers.of(state, facts.node());
    this.facts = facts;
    this.commonMtu = facts.commonMtuOf(state);
  }

  static Namespace of(NetworkState state, NodeFacts facts, ClientAliasRules aliases) {
    OverlayNamespaceBuilder made = new OverlayNamespaceBuilder(state, facts);
    NetworkShape shape = state.shape();
    // The ingress network needs no bridge filtering, because replies to clients are routed.
    made.into.settings.putAll(Settings.network(facts.settings(), !shape.ingress()));
    made.links(shape);
    made.addresses(shape);
    made.others();
    made.ports(shape);
    if (shape.ingress()) {
      IngressNamespaceBuilder.add(made.members, facts, aliases, made.into);
    } else {
      VipLoadBalancingRules.add(made.members, facts.filtersBridges(), made.into);
    }
    made.oversizedPackets(shape);
    return made.into.build();
  }

  private void oversizedPackets(NetworkShape shape) {
    members.own().ifPresent(own -> FragmentationRules.add(commonMtu, shape.withLength(own), into));
  }

  private void links(NetworkShape shape) {
    Link bridge = Link.of(new Link.Bridge(), commonMtu);
    into.links.put(
        KernelNames.BRIDGE,
        members.own().map(own -> bridge.withMac(MacAddress.of(own))).orElse(bridge));
    into.links.put(
        KernelNames.TUNNEL,
        Link.of(new Link.Vxlan(shape.vxlan(), facts.localAddress(), facts.vxlanPort()), PORT_MTU)
            .withMaster(KernelNames.BRIDGE)
            .withPort(Link.Port.TUNNEL));
  }

  private void addresses(NetworkShape shape) {
    members
        .own()
        .ifPresent(
            own -> into.addresses.add(new LinkAddress(KernelNames.BRIDGE, shape.withLength(own))));
    members
        .state()
        .services()
        .values()
        .forEach(service ->
            service
                .virtualIp()
                .ifPresent(ip ->
                    into.addresses.add(new LinkAddress(KernelNames.BRIDGE, Ipv4Prefix.alone(ip)))));
  }

  private void others() {
    for (NetworkNode node : members.others()) {
      node.address().ifPresent(address -> other(address, MacAddress.of(address), node));
    }
    for (NetworkEndpoint endpoint : members.endpoints()) {
      if (!members.isHere(endpoint)) {
        members.nodeOf(endpoint).ifPresent(node -> other(endpoint.address(), endpoint.mac(), node));
      }
    }
  }

  private void other(Ipv4 address, MacAddress mac, NetworkNode node) {
    // A VXLAN device has one address family, and the kernel rejects entries of the other.
    if (!node.isReachable() || !node.tunnelEndpoint().sameFamily(facts.dataPath())) {
      return;
    }
    into.neighbours.put(new Neighbour(KernelNames.TUNNEL, address), mac);
    into.bridge.put(mac, KernelNames.TUNNEL);
    into.tunnel.put(mac, node.tunnelEndpoint());
  }

  /**
   * Adds the local containers' veth pairs. Call it after {@link #others}, so that local forwarding
   * entries replace remote ones.
   */
  private void ports(NetworkShape shape) {
    int containerMtu = facts.newContainerMtuOf(members.state());
    facts
        .portsOn(shape.id())
        .forEach((address, suffix) -> {
          String name = KernelNames.PORT_PREFIX + suffix;
          MacAddress mac = MacAddress.of(address);
          into.links.put(
              name,
              Link.of(
                      new Link.Veth(
                          KernelNames.PEER_PREFIX + suffix,
                          OptionalInt.of(containerMtu),
                          facts.peerNamespaces().getOrDefault(suffix, "")),
                      PORT_MTU)
                  .withMaster(KernelNames.BRIDGE)
                  .withPort(Link.Port.CONTAINER));
          into.neighbours.remove(new Neighbour(KernelNames.TUNNEL, address));
          into.tunnel.remove(mac);
          into.bridge.put(mac, name);
        });
  }
}
