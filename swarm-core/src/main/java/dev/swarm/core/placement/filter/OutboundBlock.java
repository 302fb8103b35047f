package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Network;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.network.allocator.TaskNetworks;
import dev.swarm.core.store.Drill;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.TaskSpec;
import java.util.Optional;

/**
 * A drill's requirement that a task cannot connect to other machines. A node can block only the
 * traffic that it forwards for containers.
 *
 * @param bypass how the task would avoid that block on every node
 */
public record OutboundBlock(Optional<String> bypass) {
  /** Returns empty if the swarm does not block outbound traffic. */
  public static Optional<OutboundBlock> of(Snapshot snapshot, TaskSpec task) {
    return Drill.blocksOutbound(snapshot)
        ? Optional.of(new OutboundBlock(findBypass(snapshot, task)))
        : Optional.empty();
  }

  private static Optional<String> findBypass(Snapshot snapshot, TaskSpec task) {
    if (!task.hasContainer()) {
      return Optional.of("the task does not run in a container");
    }
    for (NetworkAttachmentConfig attachment : task.getNetworksList()) {
      Optional<Network> network = TaskNetworks.find(snapshot, attachment.getTarget());
      if (network.isPresent() && !isForwarded(network.get())) {
        return Optional.of("the task uses network " + network.get().name());
      }
    }
    for (Mount mount : task.getContainer().getMountsList()) {
      if (mount.getType() == Mount.Type.VOLUME && Storage.of(mount) == Storage.SHARED) {
        return Optional.of("the task writes the shared volume " + mount.getSource());
      }
    }
    return Optional.empty();
  }

  private static boolean isForwarded(Network network) {
    return network.spansNodes() || network.object().getDriverState().getName().equals("bridge");
  }
}
