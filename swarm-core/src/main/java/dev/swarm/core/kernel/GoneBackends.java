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
 * Finds backends that no longer exist, whose flows must be forgotten. A socket that sends datagrams
 * to a virtual address keeps the backend that it was given, and gets another one only when that is
 * forgotten. So does a connection that was never answered, and for two minutes every later one from
 * the same port. Established TCP connections are forgotten only when the task becomes a tombstone,
 * so that they survive a short partition. Their next packet then reaches another backend or the
 * node itself, which resets the connection.
 */
public final class GoneBackends {
  private GoneBackends() {}

  /** The commands to forget those that were in {@code before} and are not in {@code after}. */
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

  /** One that drains lives, one that is not healthy does not. */
  private static boolean lives(NetworkState state, NetworkEndpoint before) {
    NetworkEndpoint now = state.endpoints().get(before.task());
    return now != null
        && !now.isTombstone()
        && now.address().equals(before.address())
        && (now.healthy() || now.draining() || !before.healthy());
  }
}
