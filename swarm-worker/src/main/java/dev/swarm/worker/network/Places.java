package dev.swarm.worker.network;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.NetworkAttachment;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.util.List;
import java.util.Optional;

/** Helpers for reading a task's attachments to overlay networks. */
public final class Places {
  private static final String OVERLAY = "overlay";

  private Places() {}

  public static List<NetworkAttachment> of(Task task) {
    return task.getNetworksList().stream().filter(at -> spansNodes(at.getNetwork())).toList();
  }

  /** Whether the network uses the overlay driver. */
  public static boolean spansNodes(Network network) {
    return network.getDriverState().getName().equals(OVERLAY);
  }

  public static Optional<Ipv4> address(NetworkAttachment attachment) {
    return attachment.getAddressesList().stream()
        .flatMap(text -> Ipv4Prefix.parse(text).stream())
        .map(Ipv4Prefix::address)
        .findFirst();
  }

  static Optional<String> encrypted(Task task) {
    return of(task).stream()
        .map(NetworkAttachment::getNetwork)
        .filter(Places::isEncrypted)
        .map(network -> network.getSpec().getAnnotations().getName())
        .findFirst();
  }

  private static boolean isEncrypted(Network network) {
    return new dev.swarm.core.model.Network(network.getId(), Meta.NONE, network).isEncrypted();
  }

  /**
   * Returns the name of a network on which {@code view} has no endpoint for the task yet, if any. A
   * task that {@linkplain #sharesAddress shares its address} needs only the node's own address.
   */
  public static Optional<String> missing(Task task, NetworkView view) {
    return of(task).stream()
        .filter(at -> !isIn(view, task, at))
        .map(at -> at.getNetwork().getSpec().getAnnotations().getName())
        .findFirst();
  }

  /** Whether a held task has a fixed address, whose endpoint may still be its predecessor's. */
  static boolean sharesAddress(Task task, NetworkAttachment attachment) {
    return task.getDesiredState() == TaskState.READY
        && attachment.containsDriverAttachmentOpts(FixedAddress.OPTION);
  }

  /** Returns the address that the task's node itself has on the network. */
  static Optional<Ipv4> nodeAddress(NetworkView view, Task task, NetworkAttachment attachment) {
    return Optional.ofNullable(view.networks().get(attachment.getNetwork().getId()))
        .flatMap(state -> state.nodes().find(new NodeId(task.getNodeId())))
        .flatMap(NetworkNode::address);
  }

  private static boolean isIn(NetworkView view, Task task, NetworkAttachment attachment) {
    NetworkState state = view.networks().get(attachment.getNetwork().getId());
    if (state == null || (!state.shape().encrypted() && isEncrypted(attachment.getNetwork()))) {
      return false;
    }
    if (sharesAddress(task, attachment)) {
      return nodeAddress(view, task, attachment).isPresent();
    }
    return state
        .endpoints()
        .find(new TaskId(task.getId()))
        .filter(endpoint -> address(attachment).equals(Optional.of(endpoint.address())))
        .isPresent();
  }
}
