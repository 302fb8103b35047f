package dev.swarm.worker.network;

import dev.swarm.core.network.gossip.TableRow;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A subscription to the endpoints that other nodes publish in Docker Engine's gossip (NetworkDB).
 * Thread-safe.
 */
public interface Hearsay {
  /**
   * Joins the gossip on all of this node's networks. Used with Docker Engine managers, which send
   * no endpoint locations.
   *
   * @param hosts the managers' addresses, used as seed peers
   * @param listener receives other nodes' NetworkDB entries, oldest first, for each network whose
   *     initial sync is done; called after each change, on any thread
   * @return whether gossip is available; if not, this node has no overlay networks
   */
  boolean listen(Collection<String> hosts, Consumer<SortedMap<String, List<TableRow>>> listener);

  /**
   * Joins the gossip only on networks with Docker Engine nodes. Used if the managers run the Swarm
   * daemon.
   *
   * @param dockerEngineNodes the Docker Engine nodes' addresses; if empty, this node does not
   *     gossip
   * @param listener receives each network's remote entries, as in {@link #listen}
   */
  void overhear(Set<Ipv4> dockerEngineNodes, Consumer<SortedMap<String, List<TableRow>>> listener);

  /** Like {@link #overhear}, for hosts of both address families. By default ignores IPv6 hosts. */
  default void overhearHosts(
      Set<IpAddress> hosts, Consumer<SortedMap<String, List<TableRow>>> listener) {
    overhear(
        hosts.stream()
            .filter(Ipv4.class::isInstance)
            .map(Ipv4.class::cast)
            .collect(Collectors.toSet()),
        listener);
  }

  /** Stops gossiping with other nodes, and ends the subscription to their endpoints. */
  void ignore();
}
