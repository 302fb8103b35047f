package dev.swarm.cli.node.engineapi.routes.service;

import dev.swarm.core.control.service.ServiceWarnings;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.wire.FromWire;
import docker.swarmkit.v1.ControlGrpc.ControlBlockingStub;
import docker.swarmkit.v1.ListClustersRequest;
import docker.swarmkit.v1.ListNetworksRequest;
import docker.swarmkit.v1.ListNodesRequest;
import docker.swarmkit.v1.ListServicesRequest;
import docker.swarmkit.v1.Service;
import io.grpc.StatusRuntimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Computes a service's warnings for a leader whose release sends none, as during an upgrade. */
record OlderLeaderWarnings(ControlBlockingStub control) {
  /** Returns none on error, because the change is already committed. */
  List<String> of(Service service) {
    try {
      return ServiceWarnings.of(state(), FromWire.service(service));
    } catch (StatusRuntimeException e) {
      return List.of();
    }
  }

  private Snapshot state() {
    List<Change> objects = new ArrayList<>();
    control
        .listClusters(ListClustersRequest.getDefaultInstance())
        .getClustersList()
        .forEach(cluster -> objects.add(new Change.PutCluster(FromWire.cluster(cluster))));
    control
        .listNodes(ListNodesRequest.getDefaultInstance())
        .getNodesList()
        .forEach(node -> objects.add(new Change.PutNode(FromWire.node(node, Instant.EPOCH))));
    control
        .listNetworks(ListNetworksRequest.getDefaultInstance())
        .getNetworksList()
        .forEach(network ->
            objects.add(new Change.Put<>(StoredKinds.NETWORKS, FromWire.network(network))));
    control
        .listServices(ListServicesRequest.getDefaultInstance())
        .getServicesList()
        .forEach(service -> objects.add(new Change.PutService(FromWire.service(service))));
    return Snapshot.EMPTY.apply(1, Instant.EPOCH, objects).snapshot();
  }
}
