package dev.swarm.core.kernel;

import dev.swarm.core.network.Ipv4;
import dev.swarm.core.network.NetworkEndpoint;
import dev.swarm.core.network.NetworkState;
import dev.swarm.core.network.NetworkView;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Computes the conntrack deletions for backends that are gone. Without them, a UDP flow to a VIP
 * keeps its dead backend. So does an unanswered TCP connection, and for two minutes every later one
 * from the same port. Established TCP connections are deleted only when the task becomes a
 * tombstone, so that they survive a short partition. Their next packet then reaches another backend
 * or the node itself, which resets the connection.
 */
public final class GoneBackends {
  private GoneBackends() {}

  /** Returns the conntrack commands for backends that were lost between the two views. */
  public static List<KernelCommand> between(
      NetworkView before, NetworkView after, NodeFacts facts) {
    List<KernelCommand> commands = new ArrayList<>();
    after
        .networks()
        .forEach(
            (id, state) -> {
              NetworkState old = before.networks().get(id);
              if (old != null && old.endpoints() != state.endpoints()) {
                for (Ipv4 address : gone(old, state)) {
                  commands.add(new KernelCommand.ForgetFlows(facts.namespaceOf(id), address));
                }
                for (Ipv4 address : newTombstones(old, state)) {
                  for (String end : List.of("--reply-src ", "--orig-src ")) {
                    commands.add(
                        new KernelCommand.DeleteFlows(
                            facts.namespaceOf(id), "-p tcp " + end + address));
                  }
                }
              }
            });
    return commands;
  }

  private static SortedSet<Ipv4> gone(NetworkState before, NetworkState after) {
    TreeSet<Ipv4> gone = new TreeSet<>();
    for (NetworkEndpoint endpoint : before.endpoints().values()) {
      if (!endpoint.service().value().isEmpty() && !lives(after, endpoint)) {
        gone.add(endpoint.address());
      }
    }
    return gone;
  }

  private static List<Ipv4> newTombstones(NetworkState before, NetworkState after) {
    return after.endpoints().stream()
        .filter(now -> now.isTombstone() && !now.equals(before.endpoints().get(now.task())))
        .map(NetworkEndpoint::address)
        .sorted()
        .toList();
  }

  /** Whether a backend keeps its flows. A draining one does; one that became unhealthy does not. */
  private static boolean lives(NetworkState state, NetworkEndpoint before) {
    NetworkEndpoint now = state.endpoints().get(before.task());
    return now != null
        && !now.isTombstone()
        && now.address().equals(before.address())
        && (now.healthy() || now.draining() || !before.healthy());
  }
}
