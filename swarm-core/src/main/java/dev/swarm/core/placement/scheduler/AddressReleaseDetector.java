package dev.swarm.core.placement.scheduler;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.network.allocator.NetworkReach;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import java.util.Set;

/**
 * Detects changes that release a network or an IP address, after which pending tasks may fit on any
 * node.
 */
final class AddressReleaseDetector {
  private AddressReleaseDetector() {}

  static boolean anyIn(Delta delta) {
    return delta.networks().stream().anyMatch(network -> network.before().isPresent())
        || delta.tasks().stream().anyMatch(AddressReleaseDetector::byTask)
        || delta.nodes().stream().anyMatch(AddressReleaseDetector::byNode)
        || delta.services().stream().anyMatch(AddressReleaseDetector::byService);
  }

  private static boolean byTask(Changed<Task> changed) {
    if (changed.before().isEmpty() || changed.before().get().networks().isEmpty()) {
      return false;
    }
    Task before = changed.before().get();
    return (before.holdsAddresses() && changed.after().filter(Task::holdsAddresses).isEmpty())
        || (before.bindsNetworks() && changed.after().filter(Task::bindsNetworks).isEmpty());
  }

  private static boolean byNode(Changed<Node> changed) {
    if (changed.before().isEmpty() || changed.before().get().networks().isEmpty()) {
      return false;
    }
    Node before = changed.before().get();
    return changed
        .after()
        .filter(after ->
            Set.copyOf(after.networks()).containsAll(before.networks())
                && NetworkReach.bindAlike(before, after))
        .isEmpty();
  }

  private static boolean byService(Changed<Service> changed) {
    return changed.before().isPresent()
        && changed.before().get().endpoint().getVirtualIpsCount() > 0
        && (changed.after().isEmpty()
            || !changed
                .before()
                .get()
                .endpoint()
                .getVirtualIpsList()
                .equals(changed.latest().endpoint().getVirtualIpsList()));
  }
}
