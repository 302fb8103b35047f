package dev.swarm.worker.driver.docker;

import dev.swarm.core.network.route.DirectNetworks;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.network.KernelException;
import dev.swarm.worker.network.Places;
import dev.swarm.worker.network.plugin.NetworkPlugin;
import docker.swarmkit.v1.NetworkAttachment;
import docker.swarmkit.v1.Task;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Attaches a started container to its task's {@link DirectNetworks}. Calls block. Thread-safe. */
final class DirectNetworkAttacher {
  private final TaskContainerClient containers;
  private final EngineNetworkManager networks;
  private volatile Optional<NetworkPlugin> plugin = Optional.empty();

  DirectNetworkAttacher(TaskContainerClient containers, EngineNetworkManager networks) {
    this.containers = containers;
    this.networks = networks;
  }

  void use(NetworkPlugin driver) {
    plugin = Optional.of(driver);
  }

  /** Falls back on the engine if the daemon cannot enter the container's network namespace. */
  void attach(Task task, String containerId) {
    if (DirectNetworks.of(task).isEmpty()
        || attachInOneBatch(task)
        || !containers.inspect(containerId).isRunning()) {
      return;
    }
    networks.joining(
        task,
        attachments -> {
          containers.connectMissing(task, containerId, attachments);
          return attachments;
        });
  }

  /** Attaches a running container again if 'docker restart' has replaced its network namespace. */
  void restore(Task task) {
    if (!DirectNetworks.of(task).isEmpty()) {
      var _ = attachInOneBatch(task);
    }
  }

  private boolean attachInOneBatch(Task task) {
    NetworkAttachment first = DirectNetworks.forEngine(task).getNetworks(0);
    Map<String, Ipv4> others =
        DirectNetworks.of(task).stream()
            .collect(
                Collectors.toMap(one -> one.getNetwork().getId(), DirectNetworkAttacher::address));
    try {
      return plugin.isPresent()
          && plugin.get().attachDirectly(first.getNetwork().getId(), address(first), others);
    } catch (KernelException e) {
      throw new EngineException(
          "cannot attach the container to its networks: " + e.getMessage(), e);
    }
  }

  /** The task's preparation has rejected an attachment without an address. */
  private static Ipv4 address(NetworkAttachment attachment) {
    return Places.address(attachment).orElseThrow();
  }
}
