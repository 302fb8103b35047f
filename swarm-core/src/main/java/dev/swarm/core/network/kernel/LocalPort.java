package dev.swarm.core.network.kernel;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.PublishedPort;
import java.util.Collection;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A port that only this node publishes, for one of its containers.
 *
 * @param address the container's address on the ingress network
 */
public record LocalPort(PublishedPort port, Ipv4 address) {
  /**
   * Indexes ports by protocol and published number; in a conflict, the lowest container address
   * wins. Skips port 0, which earlier releases stored for unassigned ports.
   */
  static SortedMap<String, LocalPort> byKey(Collection<LocalPort> ports) {
    SortedMap<String, LocalPort> byKey = new TreeMap<>();
    ports.stream()
        .filter(local -> local.port.published() != 0)
        .sorted(
            Comparator.comparing(LocalPort::address).thenComparingInt(local -> local.port.target()))
        .forEach(local -> byKey.putIfAbsent(NftTableBuilder.key(local.port), local));
    return byKey;
  }

  boolean hasSameDestination(LocalPort other) {
    return address.equals(other.address) && port.target() == other.port.target();
  }
}
