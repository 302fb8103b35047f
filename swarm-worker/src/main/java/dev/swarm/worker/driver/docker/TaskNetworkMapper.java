package dev.swarm.worker.driver.docker;

import dev.swarm.core.model.Network;
import dev.swarm.core.network.view.InterfaceName;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.network.Places;
import docker.swarmkit.v1.NetworkAttachment;
import docker.swarmkit.v1.Task;
import java.util.List;
import java.util.Map;

/** Converts a task's network attachments to the settings for its container's networks. */
final class TaskNetworkMapper {
  private TaskNetworkMapper() {}

  /**
   * Returns the attachments in the task's order; none means the engine's default network. DNS
   * aliases are omitted, because the engine would resolve them only to this node's tasks.
   *
   * @throws EngineException if the task has no address on one of its overlay networks
   */
  static List<ContainerNetwork> of(Task task) {
    return task.getNetworksList().stream()
        .map(attachment ->
            attachment.getNetwork().getSpec().getIngress()
                ? onIngress(attachment(attachment), task)
                : attachment(attachment).withOptions(attachment.getDriverAttachmentOptsMap()))
        .toList();
  }

  /**
   * Gives the ingress network priority as default route, so that replies reach clients. Names its
   * interface "ingress0" if another network requests an ethN name.
   */
  private static ContainerNetwork onIngress(ContainerNetwork ingress, Task task) {
    boolean claimsDefaultName =
        task.getNetworksList().stream()
            .map(other -> other.getDriverAttachmentOptsOrDefault(InterfaceName.OPTION, ""))
            .anyMatch(name -> name.matches(InterfaceName.DEFAULT_PREFIX + "\\d+"));
    ContainerNetwork named =
        claimsDefaultName ? ingress.withOptions(Map.of(InterfaceName.OPTION, "ingress0")) : ingress;
    return withOwnGateway(task).isEmpty() ? named : named.asGateway();
  }

  /** Returns the task's node-local networks that could provide its default route. */
  static List<docker.swarmkit.v1.Network> withOwnGateway(Task task) {
    return task.getNetworksList().stream()
        .map(NetworkAttachment::getNetwork)
        .filter(network -> !Places.spansNodes(network) && !network.getSpec().getInternal())
        .filter(network -> !network.getDriverState().getName().equals("host"))
        .toList();
  }

  private static ContainerNetwork attachment(NetworkAttachment attachment) {
    docker.swarmkit.v1.Network network = attachment.getNetwork();
    String name = network.getSpec().getAnnotations().getName();
    if (isPredefined(network)) {
      return ContainerNetwork.local(name, true);
    }
    if (!Places.spansNodes(network)) {
      return ContainerNetwork.local(name, false);
    }
    return Places.address(attachment)
        .map(address -> ContainerNetwork.at(name, address.toString()))
        .orElseThrow(() -> new EngineException("the task has no address on network " + name));
  }

  private static boolean isPredefined(docker.swarmkit.v1.Network network) {
    return network
        .getSpec()
        .getAnnotations()
        .getLabelsOrDefault(Network.PREDEFINED_LABEL, "")
        .equals("true");
  }
}
