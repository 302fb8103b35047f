package dev.swarm.core.network.kernel;

import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Computes the conntrack deletions for removed or unhealthy load balancer backends. Otherwise UDP
 * flows and unanswered TCP connections would stay bound to a dead backend. For two minutes, new
 * connections from the same source port would go to that backend too.
 *
 * <p>Established TCP connections must survive a short partition, so they are deleted only after the
 * task has ended. Their next packet then gets a reset. Closed connections are left to expire: a
 * busy task has thousands, and deleting them would delay the node's next network update.
 */
public final class GoneBackends {
  private GoneBackends() {}

  /**
   * Returns commands that delete the conntrack entries of tasks that were removed or became
   * unhealthy between the two states.
   */
  public static List<KernelCommand> between(
      NetworkView before, NetworkView after, NodeFacts facts) {
    List<KernelCommand> commands = new ArrayList<>();
    after
        .networks()
        .forEach((id, state) -> {
          NetworkState old = before.networks().get(id);
          if (old != null && old.endpoints() != state.endpoints()) {
            for (Ipv4 address : gone(old, state)) {
              commands.add(new KernelCommand.ForgetFlows(facts.namespaceOf(id), address));
            }
            for (Ipv4 address : newTombstones(old, state)) {
              commands.add(
                  new KernelCommand.DeleteEstablishedFlows(facts.namespaceOf(id), address));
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

  /**
   * Whether a task's conntrack entries stay valid in the new {@code state}. They do not if the task
   * is gone, has another address, or became unhealthy other than by a graceful shutdown.
   */
  private static boolean lives(NetworkState state, NetworkEndpoint before) {
    NetworkEndpoint now = state.endpoints().get(before.task());
    return now != null
        && !now.isTombstone()
        && now.address().equals(before.address())
        && (now.healthy() || now.draining() || !before.healthy());
  }
}
