package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.worker.api.InvalidRequestException;
import docker.swarmkit.v1.ControlGrpc.ControlBlockingStub;
import docker.swarmkit.v1.CreateNetworkRequest;
import docker.swarmkit.v1.GetNetworkRequest;
import docker.swarmkit.v1.ListNetworksRequest;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.RemoveNetworkRequest;
import java.util.List;
import java.util.Map;

/** Creates, reads and removes swarm-scoped networks. */
@PublicApi
public final class Networks extends SwarmObjects<Network> {
  Networks(RetryingManagerConnection retryingManagerConnection) {
    super(retryingManagerConnection, "network", Network.class, Network::getId);
  }

  @Override
  Network fetch(ControlBlockingStub control, String id) {
    return control.getNetwork(GetNetworkRequest.newBuilder().setNetworkId(id).build()).getNetwork();
  }

  @Override
  List<Network> fetch(ControlBlockingStub control, List<String> names, Map<String, String> labels) {
    var request = ListNetworksRequest.newBuilder();
    request.getFiltersBuilder().addAllNames(names).putAllLabels(labels);
    return control.listNetworks(request.build()).getNetworksList();
  }

  /**
   * Creates a network, and returns it with its allocated subnets.
   *
   * @throws AlreadyExistsException if the name is in use
   * @see Specs#overlay
   */
  public Network create(NetworkBuilder network) {
    Arguments.notNull("network", network);
    return create(network.build());
  }

  /**
   * Creates a network from a complete spec.
   *
   * @throws AlreadyExistsException if the name is in use
   */
  public Network create(NetworkSpec spec) {
    Arguments.notNull("spec", spec);
    var request = CreateNetworkRequest.newBuilder().setSpec(spec).build();
    return createOnce(
        spec.getAnnotations().getName(),
        control -> control.createNetwork(request).getNetwork(),
        found -> found.getSpec().equals(spec));
  }

  /**
   * Removes a network.
   *
   * @throws NotFoundException if the network does not exist
   * @throws InvalidRequestException if a service or a task uses the network
   */
  public void remove(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    removeOnce(
        nameOrId,
        (control, id) ->
            control.removeNetwork(RemoveNetworkRequest.newBuilder().setNetworkId(id).build()));
  }
}
