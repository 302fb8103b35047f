package dev.swarm.worker.network;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The containers that are attached to this node's overlay networks. Not thread-safe. */
final class AttachedContainers {
  private record Key(String network, Ipv4 address) {}

  private final Map<Key, Outlet> outlets = new HashMap<>();
  private final Map<String, String> peerNamespaces = new HashMap<>();

  /**
   * Records an attachment, and returns the underlay MTU from which its container's MTU derives.
   *
   * @param currentMtu applies unless the outlet has a value of its own
   */
  int add(Outlet outlet, int currentMtu) {
    int mtu = outlet.underlayMtu() > 0 ? outlet.underlayMtu() : currentMtu;
    outlets.put(new Key(outlet.network(), outlet.address()), outlet.withUnderlayMtu(mtu));
    return mtu;
  }

  /** Removes an attachment, unless another has taken its address. Returns whether it existed. */
  boolean remove(String network, Ipv4 address, String suffix) {
    Key key = new Key(network, address);
    Outlet known = outlets.get(key);
    return known != null && known.suffix().equals(suffix) && outlets.remove(key, known);
  }

  /** Has missing veth pairs end in a container instead of the host, until {@link #endPlugging}. */
  void beginPlugging(List<Outlet> batch, Path container) {
    batch.forEach(outlet -> peerNamespaces.put(outlet.suffix(), container.toString()));
  }

  void endPlugging(List<Outlet> batch) {
    batch.forEach(outlet -> peerNamespaces.remove(outlet.suffix()));
  }

  Map<String, String> peerNamespaces() {
    return Map.copyOf(peerNamespaces);
  }

  void clear() {
    outlets.clear();
  }

  /** Returns the veth name suffixes, by network and address. */
  SortedMap<String, SortedMap<Ipv4, String>> ports() {
    SortedMap<String, SortedMap<Ipv4, String>> ports = new TreeMap<>();
    for (Outlet outlet : outlets.values()) {
      ports
          .computeIfAbsent(outlet.network(), key -> new TreeMap<>())
          .put(outlet.address(), outlet.suffix());
    }
    return ports;
  }

  Map<String, Integer> mtusBelow(int currentMtu) {
    return outlets.values().stream()
        .filter(outlet -> outlet.underlayMtu() < currentMtu)
        .collect(Collectors.toMap(Outlet::network, Outlet::underlayMtu, Math::min));
  }

  SortedMap<Ipv4, List<Ipv4Prefix>> localSubnets() {
    SortedMap<Ipv4, List<Ipv4Prefix>> subnets = new TreeMap<>();
    outlets.values().stream()
        .filter(outlet -> !outlet.localSubnets().isEmpty())
        .forEach(outlet -> subnets.put(outlet.address(), outlet.localSubnets()));
    return subnets;
  }
}
