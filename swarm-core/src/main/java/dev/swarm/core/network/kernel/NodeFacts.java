package dev.swarm.core.network.kernel;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.PublishedPort;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node's own inputs for configuring overlay networks: its IP addresses, VXLAN port and MTU, and
 * the containers attached on it.
 *
 * @param dataPath the data path address that other nodes know
 * @param localAddress the source address of VXLAN packets; differs from {@code dataPath} behind NAT
 * @param vxlanPort the UDP port, the same on all nodes
 * @param mtu the underlay's MTU, in bytes
 * @param settings the sysctls in {@link Settings} that this kernel supports
 * @param ports the veth name suffixes of attached containers, by network and address
 * @param localPorts the ports that only this node publishes
 * @param heldPorts the published ports that this node could not bind
 * @param tellsStock whether this node gossips; if not, Docker Engine tasks could not reply, so they
 *     get no traffic
 * @param lowerMtus by network, the lowest underlay MTU for which a container was set up, if that is
 *     below {@code mtu}
 * @param localSubnets the subnets of containers' node-local networks, by their ingress address
 * @param peerNamespaces by veth name suffix, the namespace file of a running container in which the
 *     pair's other end is created
 */
public record NodeFacts(
    NodeId node,
    IpAddress dataPath,
    IpAddress localAddress,
    int vxlanPort,
    int mtu,
    Set<String> settings,
    SortedMap<String, SortedMap<Ipv4, String>> ports,
    Set<LocalPort> localPorts,
    Set<PublishedPort> heldPorts,
    boolean tellsStock,
    Map<String, Integer> lowerMtus,
    SortedMap<Ipv4, List<Ipv4Prefix>> localSubnets,
    Map<String, String> peerNamespaces) {
  /** The underlay MTU that Docker Engine assumes, whatever its host has. */
  private static final int DOCKER_MTU = 1500;

  private static final int VXLAN_IPV4_OVERHEAD = 50;
  private static final int VXLAN_IPV6_OVERHEAD = 70;
  private static final int IPV4_MTU_MIN = 68;
  private static final int PREFIX_NODE_MAX = 10;
  private static final int PREFIX_NETWORK_MAX = 12;

  public NodeFacts {
    settings = Set.copyOf(settings);
    ports = Collections.unmodifiableSortedMap(ports);
    localPorts = Set.copyOf(localPorts);
    heldPorts = Set.copyOf(heldPorts);
    lowerMtus = Map.copyOf(lowerMtus);
    localSubnets = Collections.unmodifiableSortedMap(localSubnets);
    peerNamespaces = Map.copyOf(peerNamespaces);
  }

  /** Describes a node whose MTU never changed, and whose containers are only on overlays. */
  public NodeFacts(
      NodeId node,
      IpAddress dataPath,
      IpAddress localAddress,
      int vxlanPort,
      int mtu,
      Set<String> settings,
      SortedMap<String, SortedMap<Ipv4, String>> ports,
      Set<LocalPort> localPorts,
      Set<PublishedPort> heldPorts,
      boolean tellsStock) {
    this(
        node,
        dataPath,
        localAddress,
        vxlanPort,
        mtu,
        settings,
        ports,
        localPorts,
        heldPorts,
        tellsStock,
        Map.of(),
        new TreeMap<>(),
        Map.of());
  }

  /** Describes a node that is not behind NAT. */
  public NodeFacts(
      NodeId node,
      IpAddress dataPath,
      int vxlanPort,
      int mtu,
      Set<String> settings,
      SortedMap<String, SortedMap<Ipv4, String>> ports,
      Set<LocalPort> localPorts,
      Set<PublishedPort> heldPorts,
      boolean tellsStock) {
    this(
        node,
        dataPath,
        dataPath,
        vxlanPort,
        mtu,
        settings,
        ports,
        localPorts,
        heldPorts,
        tellsStock);
  }

  /**
   * Describes a node with gossip on, no NAT, no node-local published ports and no ports that it
   * failed to bind.
   */
  public NodeFacts(
      NodeId node,
      IpAddress dataPath,
      int vxlanPort,
      int mtu,
      Set<String> settings,
      SortedMap<String, SortedMap<Ipv4, String>> ports) {
    this(node, dataPath, vxlanPort, mtu, settings, ports, Set.of(), Set.of(), true);
  }

  /** Returns the name prefix of this node's namespaces, which is unique to the node. */
  public String namespacePrefix() {
    return namespacePrefixOf(node);
  }

  public static String namespacePrefixOf(NodeId node) {
    return "swarm-" + start(node.value(), PREFIX_NODE_MAX) + "-";
  }

  public String namespaceOf(String network) {
    return namespaceOf(node, network);
  }

  public static String namespaceOf(NodeId node, String network) {
    return namespacePrefixOf(node) + start(network, PREFIX_NETWORK_MAX);
  }

  private static String start(String id, int length) {
    return id.substring(0, Math.min(length, id.length()));
  }

  /**
   * Returns the highest MTU for containers on an overlay network: the network's MTU option, or else
   * the host's MTU, minus the VXLAN and IPsec headers, as in Docker.
   */
  public int mtuOf(NetworkShape shape) {
    return mtuOf(shape, mtu);
  }

  /**
   * Returns the size of the largest packet that fits the tunnel, every local container on the
   * network, and its Docker Engine nodes.
   */
  int commonMtuOf(NetworkState state) {
    int lowest = lowerMtus.getOrDefault(state.shape().id(), mtu);
    return mtuOf(state.shape(), underlayMtu(state, lowest));
  }

  int newContainerMtuOf(NetworkState state) {
    return mtuOf(state.shape(), underlayMtu(state, mtu));
  }

  /** Returns how much of the host's MTU a network can use. Docker Engine nodes limit it. */
  public static int underlayMtu(NetworkState state, int hostMtu) {
    return hostMtu > DOCKER_MTU && state.nodes().stream().anyMatch(NetworkNode::stock)
        ? DOCKER_MTU
        : hostMtu;
  }

  private int mtuOf(NetworkShape shape, int underlay) {
    int overhead = dataPath instanceof Ipv4 ? VXLAN_IPV4_OVERHEAD : VXLAN_IPV6_OVERHEAD;
    int plain = Math.min(shape.mtu().orElse(underlay), Link.MTU_MAX) - overhead;
    return Math.max(IPV4_MTU_MIN, shape.encrypted() ? Ipsec.mtu(plain) : plain);
  }

  /**
   * Returns the source address that a task sees when a client on this node connects to a published
   * port.
   */
  Ipv4 sourceIpv4() {
    return localAddress instanceof Ipv4 ipv4 ? ipv4 : IngressVethConfig.HOST_ADDRESS;
  }

  public SortedMap<Ipv4, String> portsOn(String network) {
    return ports.getOrDefault(network, Collections.emptySortedMap());
  }

  /** Whether netfilter sees bridged packets (br_netfilter). */
  public boolean filtersBridges() {
    return settings.contains(Settings.FILTER_BRIDGES);
  }

  /** Whether {@code later} equals this configuration, ignoring containers and published ports. */
  boolean isOfSameNode(NodeFacts later) {
    return node.equals(later.node)
        && dataPath.equals(later.dataPath)
        && localAddress.equals(later.localAddress)
        && vxlanPort == later.vxlanPort
        && mtu == later.mtu
        && lowerMtus.equals(later.lowerMtus)
        && settings.equals(later.settings)
        && tellsStock == later.tellsStock;
  }

  /**
   * Returns the addresses of containers attached, detached or reattached between this state and the
   * {@code later} state.
   */
  Set<Ipv4> replugged(String network, NodeFacts later) {
    SortedMap<Ipv4, String> before = portsOn(network);
    SortedMap<Ipv4, String> after = later.portsOn(network);
    Set<Ipv4> changed = new HashSet<>();
    SortedMapDiffer.missing(before, after, (address, _) -> changed.add(address));
    SortedMapDiffer.surplus(before, after, (address, _) -> changed.add(address));
    return changed;
  }

  /**
   * Returns the ports whose NAT rules may differ in {@code later}: all that only this node
   * publishes or that it could not bind, now or later. Empty if neither set changed.
   */
  Set<Integer> portsRetaken(NodeFacts later) {
    Set<Integer> changed = new HashSet<>();
    if (!localPorts.equals(later.localPorts) || !heldPorts.equals(later.heldPorts)) {
      for (NodeFacts facts : List.of(this, later)) {
        facts.localPorts.forEach(local -> changed.add(local.port().published()));
        facts.heldPorts.forEach(port -> changed.add(port.published()));
      }
    }
    return changed;
  }

  public NodeFacts withPorts(SortedMap<String, SortedMap<Ipv4, String>> plugged) {
    return new NodeFacts(
        node,
        dataPath,
        localAddress,
        vxlanPort,
        mtu,
        settings,
        new TreeMap<>(plugged),
        localPorts,
        heldPorts,
        tellsStock,
        lowerMtus,
        localSubnets,
        peerNamespaces);
  }
}
