package dev.swarm.worker.network;

import dev.swarm.core.gossip.TableRow;
import dev.swarm.core.network.IpAddress;
import dev.swarm.core.network.Ipv4;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * What other nodes say of themselves, in the gossip of stock engines. Safe for use by many threads.
 */
public interface Hearsay {
  /**
   * Takes part from now on, on all of this node's networks: its managers are stock engines, and do
   * not tell who is where.
   *
   * @param hosts of managers, by which the others are found
   * @param heard gets the others' rows on each network, the latest last, whenever they changed; on
   *     any thread. A network of which nobody has told yet is left out
   * @return whether it does; if not, this node is on no networks
   */
  boolean listen(Collection<String> hosts, Consumer<SortedMap<String, List<TableRow>>> heard);

  /**
   * Takes part from now on where stock engines are, beside managers who tell who is where.
   *
   * @param stock the hosts of those engines; with none, it takes no part
   * @param heard as for {@link #listen}
   */
  void overhear(Set<Ipv4> stock, Consumer<SortedMap<String, List<TableRow>>> heard);

  /** Like {@link #overhear}, for hosts of both address families. By default ignores IPv6 hosts. */
  default void overhearHosts(
      Set<IpAddress> hosts, Consumer<SortedMap<String, List<TableRow>>> heard) {
    overhear(
        hosts.stream()
            .filter(Ipv4.class::isInstance)
            .map(Ipv4.class::cast)
            .collect(Collectors.toSet()),
        heard);
  }

  /** Takes no part any more. */
  void ignore();
}
