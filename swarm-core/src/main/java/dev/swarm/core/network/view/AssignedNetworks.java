package dev.swarm.core.network.view;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.store.Table;
import docker.swarmkit.v1.NetworkAttachment;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Builds a node's overlay network state from the data that every manager sends, even a Docker
 * Engine manager: the node's own {@code Node} message and its assigned tasks. The result lacks
 * containers on other nodes.
 */
public final class AssignedNetworks {
  private AssignedNetworks() {}

  /**
   * Returns the state of each network on which the node has an address, by network ID.
   *
   * @param node the node object from the managers
   * @param dataPath the address at which this node receives VXLAN packets
   * @param tasks all tasks of this node, each with its local status
   * @param canEncrypt if false, encrypted networks are left out
   */
  public static SortedMap<String, NetworkState> of(
      Node node, IpAddress dataPath, Collection<Task> tasks, boolean canEncrypt) {
    SortedMap<String, NetworkState> all = new TreeMap<>();
    for (NetworkAttachment attachment : node.getAttachmentsList()) {
      docker.swarmkit.v1.Network object = attachment.getNetwork();
      Network network = new Network(object.getId(), Meta.NONE, object);
      Optional<Ipv4> own = address(attachment);
      if (own.isPresent() && (!network.isEncrypted() || canEncrypt)) {
        NetworkNode self = new NetworkNode(new NodeId(node.getId()), dataPath, own);
        NetworkStateExtractor.shape(network)
            .ifPresent(shape -> all.put(shape.id(), state(shape, node, self, tasks)));
      }
    }
    return all;
  }

  private static NetworkState state(
      NetworkShape shape, Node node, NetworkNode self, Collection<Task> tasks) {
    Table.Builder<TaskId, NetworkEndpoint> endpoints =
        Table.<TaskId, NetworkEndpoint>empty().edit();
    Table.Builder<ServiceId, NetworkService> services =
        Table.<ServiceId, NetworkService>empty().edit();
    for (Task task : tasks) {
      if (task.getStatus().getStateValue() > TaskState.RUNNING_VALUE) {
        continue; // a finished task's container is on no network
      }
      for (NetworkAttachment attachment : task.getNetworksList()) {
        Optional<Ipv4> address = address(attachment);
        if (attachment.getNetwork().getId().equals(shape.id()) && address.isPresent()) {
          NetworkEndpoint endpoint = endpoint(task, address.get(), node, attachment);
          endpoints.put(endpoint.task(), endpoint);
          if (!endpoint.service().isNone()) {
            services.put(endpoint.service(), service(task, shape));
          }
        }
      }
    }
    Table.Builder<NodeId, NetworkNode> nodes = Table.<NodeId, NetworkNode>empty().edit();
    nodes.put(self.id(), self);
    return new NetworkState(shape, endpoints.build(), services.build(), nodes.build());
  }

  private static Optional<Ipv4> address(NetworkAttachment attachment) {
    return attachment.getAddressesList().stream()
        .flatMap(text -> Ipv4Prefix.parse(text).stream())
        .map(Ipv4Prefix::address)
        .findFirst();
  }

  private static NetworkEndpoint endpoint(
      Task task, Ipv4 address, Node node, NetworkAttachment attachment) {
    return new NetworkEndpoint(
        new TaskId(task.getId()),
        address,
        new NodeId(node.getId()),
        new ServiceId(task.getServiceId()),
        task.getServiceId().isEmpty()
            ? TaskDnsNames.ofAttached(task.getSpec().getAttachment().getContainerId())
            : TaskDnsNames.of(task, node.getDescription()),
        attachment.getAliasesList(),
        task.getDesiredStateValue() > TaskState.RUNNING_VALUE,
        task.getStatus().getState() == TaskState.RUNNING);
  }

  private static NetworkService service(Task task, NetworkShape shape) {
    return new NetworkService(
        new ServiceId(task.getServiceId()),
        task.getServiceAnnotations().getName(),
        NetworkStateExtractor.virtualIp(task.getEndpoint(), shape.id()),
        shape.ingress() ? NetworkStateExtractor.ports(task.getEndpoint()) : List.of());
  }
}
