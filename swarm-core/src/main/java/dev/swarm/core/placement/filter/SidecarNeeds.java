package dev.swarm.core.placement.filter;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.network.allocator.AddressBook;
import dev.swarm.core.network.allocator.TaskNetworks;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What a sidecar needs from the node of its owner, which may have no task yet. */
public final class SidecarNeeds {
  private SidecarNeeds() {}

  /**
   * Returns the requirements without capacity, which {@link SidecarRoomFilter} checks, and without
   * the rules between services, because a {@code --with} rule may name the owner.
   *
   * @param system whether a paused or drained node is acceptable
   */
  public static Needs of(Snapshot snapshot, Service sidecar, boolean system) {
    TaskSpec task = sidecar.spec().getTask();
    return new Needs(
        sidecar.id(),
        withoutCapacity(sidecar.template().policy()),
        TaskNetworks.of(snapshot, sidecar.template(), new AddressBook(snapshot)),
        Neighbors.NONE,
        system,
        new HostPathRule(snapshot, sidecar).limits(task),
        OutboundBlock.of(snapshot, task));
  }

  private static TaskPolicy withoutCapacity(TaskPolicy all) {
    return new TaskPolicy(
        0,
        0,
        Map.of(),
        all.constraints(),
        all.spreadLabels(),
        all.platforms(),
        0,
        List.of(),
        List.of(),
        all.plugins(),
        all.runtime(),
        all.restart(),
        all.usesHostAddresses());
  }

  /** Whether the node starts a task in the namespaces of another. Other nodes would ignore that. */
  public static boolean areSupportedBy(Snapshot snapshot, Node node) {
    return snapshot.has(ClusterFeature.SIDECARS)
        && node.runsDaemon()
        && node.supportsRuntime(TaskPolicy.CONTAINER)
        && ClusterFeature.SIDECARS.isIn(node.description().getFeatureLevel());
  }

  /**
   * Returns why the sidecar cannot run on the node, whatever the node's capacity and availability.
   */
  public static Optional<String> obstacle(Snapshot snapshot, Service sidecar, Node node) {
    if (!areSupportedBy(snapshot, node)) {
      return Optional.of(
          "(sidecars need a Swarm daemon of version 0.5 or later with a container engine)");
    }
    Filters filters = new Filters(of(snapshot, sidecar, true));
    if (!filters.admit(node)) {
      return Optional.of(filters.reasons(List.of(node)));
    }
    return Neighbors.of(snapshot, sidecar)
        .conflictOn(node.id())
        .map(conflict -> "(" + conflict + ")");
  }
}
