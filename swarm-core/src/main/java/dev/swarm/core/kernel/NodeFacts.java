package dev.swarm.core.kernel;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.IpAddress;
import dev.swarm.core.network.Ipv4;
import dev.swarm.core.network.NetworkShape;
import dev.swarm.core.network.PublishedPort;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Facts about a node that its networks' state does not contain.
 *
 * @param dataPath the data path address that other nodes know
 * @param localAddress the source address of VXLAN packets; differs from {@code dataPath} behind NAT
 * @param vxlanPort of UDP, the same on all nodes
 * @param mtu of the way to the other nodes, in bytes
 * @param settings those of {@link Settings} that its kernel has
 * @param ports the containers that are plugged in here: by network, by their address on it, what
 *     their cable's name ends in
 * @param localPorts those that lead to containers of this node alone
 * @param heldPorts published ones that other programs of the node hold, and keep
 * @param tellsStock whether stock engines hear of this node's containers; those of an engine that
 *     does not would not find back here, so nothing is sent to them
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
    boolean tellsStock) {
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
  }

  /** The facts of a node that is not behind NAT. */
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

  /** Of a node without ports of its own that takes part in the stock engines' gossip. */
  public NodeFacts(
      NodeId node,
      IpAddress dataPath,
      int vxlanPort,
      int mtu,
      Set<String> settings,
      SortedMap<String, SortedMap<Ipv4, String>> ports) {
    this(node, dataPath, vxlanPort, mtu, settings, ports, Set.of(), Set.of(), true);
  }

  /** What the names of all its networks' namespaces begin with, and no other node's. */
  public String namespacePrefix() {
    return namespacePrefixOf(node);
  }

  /** The {@link #namespacePrefix} of any node. */
  public static String namespacePrefixOf(NodeId node) {
    return "swarm-" + start(node.value(), PREFIX_NODE_MAX) + "-";
  }

  /** The namespace of a network on this node. */
  public String namespaceOf(String network) {
    return namespacePrefix() + start(network, PREFIX_NETWORK_MAX);
  }

  private static String start(String id, int length) {
    return id.substring(0, Math.min(length, id.length()));
  }

  /**
   * The MTU of a network's containers. As in Docker, a network's MTU option is the MTU of the
   * underlay, from which the encapsulation is subtracted.
   */
  public int mtuOf(NetworkShape shape) {
    int overhead = dataPath instanceof Ipv4 ? VXLAN_IPV4_OVERHEAD : VXLAN_IPV6_OVERHEAD;
    int plain = shape.mtu().orElse(mtu) - overhead;
    return Math.max(IPV4_MTU_MIN, shape.encrypted() ? Ipsec.mtu(plain) : plain);
  }

  /** The source address that tasks see for clients on this node. */
  Ipv4 sourceIpv4() {
    return localAddress instanceof Ipv4 ipv4 ? ipv4 : Uplink.HOST_ADDRESS;
  }

  public SortedMap<Ipv4, String> portsOn(String network) {
    return ports.getOrDefault(network, Collections.emptySortedMap());
  }

  /** Whether the packet filter sees what passes a bridge. */
  public boolean filtersBridges() {
    return settings.contains(Settings.FILTER_BRIDGES);
  }

  /** Whether all but its containers and ports is as it was. */
  boolean isOfSameNode(NodeFacts later) {
    return node.equals(later.node)
        && dataPath.equals(later.dataPath)
        && localAddress.equals(later.localAddress)
        && vxlanPort == later.vxlanPort
        && mtu == later.mtu
        && settings.equals(later.settings)
        && tellsStock == later.tellsStock;
  }

  /** Addresses of containers that were plugged in or out on a network, or anew, since. */
  Set<Ipv4> replugged(String network, NodeFacts later) {
    SortedMap<Ipv4, String> before = portsOn(network);
    SortedMap<Ipv4, String> after = later.portsOn(network);
    Set<Ipv4> changed = new HashSet<>();
    MapDifference.missing(before, after, (address, _) -> changed.add(address));
    MapDifference.surplus(before, after, (address, _) -> changed.add(address));
    return changed;
  }

  /** Numbers of ports that containers of this node or other programs took or gave back since. */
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
        tellsStock);
  }
}
