package dev.swarm.core.network.kernel;

import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.MacAddress;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The configuration of one Linux network namespace.
 *
 * @param settings the sysctl values by name
 * @param links the devices by name
 * @param neighbours the permanent ARP entries
 * @param bridge the bridge's forwarding database: MAC address to port
 * @param tunnel the VXLAN forwarding database: MAC address to node
 * @param rules the policy routing rules
 * @param tables the nftables tables, by their keys in {@link KernelNames}
 */
public record Namespace(
    SortedMap<String, String> settings,
    SortedMap<String, Link> links,
    SortedSet<LinkAddress> addresses,
    SortedMap<Neighbour, MacAddress> neighbours,
    SortedMap<MacAddress, String> bridge,
    SortedMap<MacAddress, IpAddress> tunnel,
    SortedMap<RouteKey, Route> routes,
    SortedSet<MarkRule> rules,
    SortedMap<String, NftTable> tables) {
  public static final Namespace EMPTY = new Builder().build();

  /** An IP address assigned to a device. */
  public record LinkAddress(String link, Ipv4Prefix address) implements Comparable<LinkAddress> {
    @Override
    public int compareTo(LinkAddress other) {
      int order = link.compareTo(other.link);
      return order != 0 ? order : address.compareTo(other.address);
    }
  }

  /** The key of an ARP entry: a device and an IP address. */
  public record Neighbour(String link, Ipv4 address) implements Comparable<Neighbour> {
    @Override
    public int compareTo(Neighbour other) {
      int order = link.compareTo(other.link);
      return order != 0 ? order : address.compareTo(other.address);
    }
  }

  /**
   * The key of a route: its routing table and destination.
   *
   * @param table the routing table's number
   */
  public record RouteKey(int table, Ipv4Prefix destination) implements Comparable<RouteKey> {
    public static final int MAIN = 254;
    private static final Ipv4Prefix ANYWHERE = Ipv4Prefix.of("0.0.0.0/0");

    static RouteKey defaultRoute(int table) {
      return new RouteKey(table, ANYWHERE);
    }

    @Override
    public int compareTo(RouteKey other) {
      int order = Integer.compare(table, other.table);
      return order != 0 ? order : destination.compareTo(other.destination);
    }
  }

  /** A route's next hop. */
  public record Route(Ipv4 gateway, String link) {}

  /** A policy routing rule that selects a routing table by firewall mark. */
  public record MarkRule(int mark, int table) implements Comparable<MarkRule> {
    @Override
    public int compareTo(MarkRule other) {
      int order = Integer.compare(mark, other.mark);
      return order != 0 ? order : Integer.compare(table, other.table);
    }
  }

  /** A mutable builder of a namespace's configuration. */
  public static final class Builder {
    public final SortedMap<String, String> settings = new TreeMap<>();
    public final SortedMap<String, Link> links = new TreeMap<>();
    public final SortedSet<LinkAddress> addresses = new TreeSet<>();
    public final SortedMap<Neighbour, MacAddress> neighbours = new TreeMap<>();
    public final SortedMap<MacAddress, String> bridge = new TreeMap<>();
    public final SortedMap<MacAddress, IpAddress> tunnel = new TreeMap<>();
    public final SortedMap<RouteKey, Route> routes = new TreeMap<>();
    public final SortedSet<MarkRule> rules = new TreeSet<>();
    public final SortedMap<String, NftTable> tables = new TreeMap<>();

    /** Adds sets and chains to the bridge table, which several features share. */
    void addToBridgeTable(NftTable part) {
      tables.merge(KernelNames.BRIDGE_TABLE, part, NftTable::union);
    }

    /** Builds the namespace without copying, so the builder must not be changed afterwards. */
    public Namespace build() {
      return new Namespace(
          Collections.unmodifiableSortedMap(settings),
          Collections.unmodifiableSortedMap(links),
          Collections.unmodifiableSortedSet(addresses),
          Collections.unmodifiableSortedMap(neighbours),
          Collections.unmodifiableSortedMap(bridge),
          Collections.unmodifiableSortedMap(tunnel),
          Collections.unmodifiableSortedMap(routes),
          Collections.unmodifiableSortedSet(rules),
          Collections.unmodifiableSortedMap(tables));
    }
  }

  public Builder edit() {
    Builder copy = new Builder();
    copy.settings.putAll(settings);
    copy.links.putAll(links);
    copy.addresses.addAll(addresses);
    copy.neighbours.putAll(neighbours);
    copy.bridge.putAll(bridge);
    copy.tunnel.putAll(tunnel);
    copy.routes.putAll(routes);
    copy.rules.addAll(rules);
    copy.tables.putAll(tables);
    return copy;
  }

  Namespace withoutNeighbours(Set<String> through) {
    if (through.isEmpty()) {
      return this;
    }
    Builder rest = edit();
    rest.neighbours.keySet().removeIf(neighbour -> through.contains(neighbour.link()));
    return rest.build();
  }

  /** Returns a copy without a device and everything that the kernel deletes with it. */
  public Namespace withoutLink(String name) {
    Builder rest = edit();
    rest.links.remove(name);
    rest.settings.keySet().removeIf(key -> key.contains("." + name + "."));
    rest.addresses.removeIf(held -> held.link().equals(name));
    rest.neighbours.keySet().removeIf(neighbour -> neighbour.link().equals(name));
    rest.bridge.values().removeIf(name::equals);
    rest.routes.values().removeIf(route -> route.link().equals(name));
    Link gone = links.get(name);
    switch (gone == null ? new Link.Other() : gone.kind()) {
      case Link.Bridge bridge -> {
        rest.bridge.clear();
        rest.links.replaceAll((port, link) -> link.withMaster("").withPort(Link.Port.NONE));
      }
      case Link.Vxlan vxlan -> rest.tunnel.clear();
      case Link.Veth veth -> {}
      case Link.Uplink uplink -> {}
      case Link.Other other -> {}
    }
    return rest.build();
  }
}
