package dev.swarm.manager.rpc.api;

import dev.swarm.core.control.cluster.ClusterControl;
import dev.swarm.core.control.csi.ClusterVolumeControl;
import dev.swarm.core.control.declaration.DeclarationControl;
import dev.swarm.core.control.network.NetworkControl;
import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.node.NodeQueries;
import dev.swarm.core.control.secret.ConfigControl;
import dev.swarm.core.control.secret.SecretControl;
import dev.swarm.core.control.service.ServiceQueries;
import dev.swarm.core.control.task.TaskControl;
import dev.swarm.core.operation.proxy.ProxyDeployment;
import dev.swarm.core.operation.proxy.ProxyServiceGuard;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.host.ManagedPlugins;
import dev.swarm.host.Timeouts;
import docker.swarmkit.v1.CreateConfigRequest;
import docker.swarmkit.v1.CreateConfigResponse;
import docker.swarmkit.v1.CreateNetworkRequest;
import docker.swarmkit.v1.CreateNetworkResponse;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.CreateSecretResponse;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.CreateServiceResponse;
import docker.swarmkit.v1.CreateVolumeRequest;
import docker.swarmkit.v1.CreateVolumeResponse;
import docker.swarmkit.v1.GetClusterRequest;
import docker.swarmkit.v1.GetClusterResponse;
import docker.swarmkit.v1.GetConfigRequest;
import docker.swarmkit.v1.GetConfigResponse;
import docker.swarmkit.v1.GetNetworkRequest;
import docker.swarmkit.v1.GetNetworkResponse;
import docker.swarmkit.v1.GetNodeRequest;
import docker.swarmkit.v1.GetNodeResponse;
import docker.swarmkit.v1.GetSecretRequest;
import docker.swarmkit.v1.GetSecretResponse;
import docker.swarmkit.v1.GetServiceRequest;
import docker.swarmkit.v1.GetServiceResponse;
import docker.swarmkit.v1.GetTaskRequest;
import docker.swarmkit.v1.GetTaskResponse;
import docker.swarmkit.v1.GetVolumeRequest;
import docker.swarmkit.v1.GetVolumeResponse;
import docker.swarmkit.v1.ListClustersRequest;
import docker.swarmkit.v1.ListClustersResponse;
import docker.swarmkit.v1.ListConfigsRequest;
import docker.swarmkit.v1.ListConfigsResponse;
import docker.swarmkit.v1.ListNetworksRequest;
import docker.swarmkit.v1.ListNetworksResponse;
import docker.swarmkit.v1.ListNodesRequest;
import docker.swarmkit.v1.ListNodesResponse;
import docker.swarmkit.v1.ListSecretsRequest;
import docker.swarmkit.v1.ListSecretsResponse;
import docker.swarmkit.v1.ListServiceStatusesRequest;
import docker.swarmkit.v1.ListServiceStatusesResponse;
import docker.swarmkit.v1.ListServicesRequest;
import docker.swarmkit.v1.ListServicesResponse;
import docker.swarmkit.v1.ListTasksRequest;
import docker.swarmkit.v1.ListTasksResponse;
import docker.swarmkit.v1.ListVolumesRequest;
import docker.swarmkit.v1.ListVolumesResponse;
import docker.swarmkit.v1.RemoveConfigRequest;
import docker.swarmkit.v1.RemoveConfigResponse;
import docker.swarmkit.v1.RemoveNetworkRequest;
import docker.swarmkit.v1.RemoveNetworkResponse;
import docker.swarmkit.v1.RemoveNodeRequest;
import docker.swarmkit.v1.RemoveNodeResponse;
import docker.swarmkit.v1.RemoveSecretRequest;
import docker.swarmkit.v1.RemoveSecretResponse;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.RemoveServiceResponse;
import docker.swarmkit.v1.RemoveTaskRequest;
import docker.swarmkit.v1.RemoveTaskResponse;
import docker.swarmkit.v1.RemoveVolumeRequest;
import docker.swarmkit.v1.RemoveVolumeResponse;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateClusterRequest;
import docker.swarmkit.v1.UpdateClusterResponse;
import docker.swarmkit.v1.UpdateConfigRequest;
import docker.swarmkit.v1.UpdateConfigResponse;
import docker.swarmkit.v1.UpdateNodeRequest;
import docker.swarmkit.v1.UpdateNodeResponse;
import docker.swarmkit.v1.UpdateSecretRequest;
import docker.swarmkit.v1.UpdateSecretResponse;
import docker.swarmkit.v1.UpdateServiceRequest;
import docker.swarmkit.v1.UpdateServiceResponse;
import docker.swarmkit.v1.UpdateVolumeRequest;
import docker.swarmkit.v1.UpdateVolumeResponse;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Implements the Control gRPC service for operators. Writes are submitted to the control loop, and
 * reads are served from the latest committed state.
 */
public final class ControlService extends UnsupportedControlMethods {
  /** Shorter than the deadline of a call from the Engine API. */
  private static final int PROXY_LEAVE_SECONDS_MAX = 15;

  private static final int PLUGIN_SECONDS_MAX = 3;

  private final Function<Predicate<Snapshot>, CompletionStage<Snapshot>> when;
  private final Requests requests;
  private final PathInspection paths;
  private final LinearizableReader linearizableReader;
  private final ControlSettings settings;
  private final SecretDriverCheck drivers;

  public ControlService(Requests requests, ControlSettings settings) {
    this(
        requests,
        settings,
        condition -> CompletableFuture.completedStage(requests.snapshot()),
        ManagedPlugins.NONE,
        PathInspection.NONE);
  }

  /** {@code when} completes with the first state that meets a condition. */
  public ControlService(
      Requests requests,
      ControlSettings settings,
      Function<Predicate<Snapshot>, CompletionStage<Snapshot>> when,
      ManagedPlugins plugins,
      PathInspection paths) {
    this.paths = paths;
    this.drivers = new SecretDriverCheck(plugins);
    this.when = when;
    this.requests = requests;
    this.linearizableReader = new LinearizableReader(requests, settings.answers());
    this.settings = settings;
  }

  @Override
  public void getNode(GetNodeRequest request, StreamObserver<GetNodeResponse> observer) {
    linearizableReader.query(s -> NodeQueries.get(s, request, settings.managers()), observer);
  }

  @Override
  public void listNodes(ListNodesRequest request, StreamObserver<ListNodesResponse> observer) {
    linearizableReader.list(s -> NodeQueries.list(s, request, settings.managers()), observer);
  }

  @Override
  public void updateNode(UpdateNodeRequest request, StreamObserver<UpdateNodeResponse> observer) {
    Replies.submitUpdate(
        requests,
        NodeControl.update(request, settings.voters()),
        request.getDockerClient(),
        observer);
  }

  @Override
  public void removeNode(RemoveNodeRequest request, StreamObserver<RemoveNodeResponse> observer) {
    Replies.submit(requests, NodeControl.remove(request, settings.voters()::votes), observer);
  }

  @Override
  public void getTask(GetTaskRequest request, StreamObserver<GetTaskResponse> observer) {
    linearizableReader.query(s -> TaskControl.get(s, request), observer);
  }

  @Override
  public void listTasks(ListTasksRequest request, StreamObserver<ListTasksResponse> observer) {
    linearizableReader.list(s -> TaskControl.list(s, request), observer);
  }

  @Override
  public void removeTask(RemoveTaskRequest request, StreamObserver<RemoveTaskResponse> observer) {
    Replies.submit(requests, TaskControl.remove(request), observer);
  }

  @Override
  public void getService(GetServiceRequest request, StreamObserver<GetServiceResponse> observer) {
    linearizableReader.query(s -> ServiceQueries.get(s, request), observer);
  }

  @Override
  public void listServices(
      ListServicesRequest request, StreamObserver<ListServicesResponse> observer) {
    linearizableReader.list(s -> ServiceQueries.list(s, request), observer);
  }

  @Override
  public void createService(
      CreateServiceRequest request, StreamObserver<CreateServiceResponse> observer) {
    submitSpec(request.getSpec(), DeclarationControl.createService(request), observer);
  }

  @Override
  public void updateService(
      UpdateServiceRequest request, StreamObserver<UpdateServiceResponse> observer) {
    submitSpec(request.getSpec(), ProxyServiceGuard.update(request), observer);
  }

  /**
   * Submits a request that gives a service a spec, with what the nodes say about its host paths.
   */
  private <R> void submitSpec(ServiceSpec spec, Decision<R> decision, StreamObserver<R> observer) {
    Replies.submitAfter(
        paths.findCopies(requests.snapshot(), List.of(spec)), requests, decision, observer);
  }

  @Override
  public void removeService(
      RemoveServiceRequest request, StreamObserver<RemoveServiceResponse> observer) {
    Replies.submit(requests, ProxyServiceGuard.remove(request), observer);
  }

  @Override
  public void listServiceStatuses(
      ListServiceStatusesRequest request, StreamObserver<ListServiceStatusesResponse> observer) {
    linearizableReader.query(s -> ServiceQueries.statuses(s, request), observer);
  }

  @Override
  public void getNetwork(GetNetworkRequest request, StreamObserver<GetNetworkResponse> observer) {
    linearizableReader.query(s -> NetworkControl.get(s, request), observer);
  }

  @Override
  public void listNetworks(
      ListNetworksRequest request, StreamObserver<ListNetworksResponse> observer) {
    linearizableReader.list(s -> NetworkControl.list(s, request), observer);
  }

  @Override
  public void createNetwork(
      CreateNetworkRequest request, StreamObserver<CreateNetworkResponse> observer) {
    Replies.submit(requests, NetworkControl.create(request), observer);
  }

  @Override
  public void removeNetwork(
      RemoveNetworkRequest request, StreamObserver<RemoveNetworkResponse> observer) {
    String network = request.getNetworkId().isEmpty() ? request.getName() : request.getNetworkId();
    // Clients remove a stack's networks right after its services.
    submitWhen(
        state -> !ProxyDeployment.isLeaving(state, network),
        PROXY_LEAVE_SECONDS_MAX,
        NetworkControl.remove(request),
        observer);
  }

  @Override
  public void getCluster(GetClusterRequest request, StreamObserver<GetClusterResponse> observer) {
    linearizableReader.query(s -> ClusterControl.get(s, request), observer);
  }

  @Override
  public void listClusters(
      ListClustersRequest request, StreamObserver<ListClustersResponse> observer) {
    List<String> quarantined = settings.setAside().get();
    linearizableReader.list(
        s -> ClusterControl.list(s, request).toBuilder().addAllSetAside(quarantined).build(),
        observer);
  }

  @Override
  public void updateCluster(
      UpdateClusterRequest request, StreamObserver<UpdateClusterResponse> observer) {
    Replies.submitUpdate(
        requests,
        ClusterControl.update(request, settings.secrets()),
        request.getDockerClient(),
        observer);
  }

  @Override
  public void getSecret(GetSecretRequest request, StreamObserver<GetSecretResponse> observer) {
    linearizableReader.query(s -> SecretControl.get(s, request), observer);
  }

  @Override
  public void updateSecret(
      UpdateSecretRequest request, StreamObserver<UpdateSecretResponse> observer) {
    Replies.submitUpdate(
        requests, SecretControl.update(request), request.getDockerClient(), observer);
  }

  @Override
  public void listSecrets(
      ListSecretsRequest request, StreamObserver<ListSecretsResponse> observer) {
    linearizableReader.list(s -> SecretControl.list(s, request), observer);
  }

  @Override
  public void createSecret(
      CreateSecretRequest request, StreamObserver<CreateSecretResponse> observer) {
    Replies.submit(
        requests, drivers.guard(request.getSpec(), SecretControl.create(request)), observer);
  }

  @Override
  public void removeSecret(
      RemoveSecretRequest request, StreamObserver<RemoveSecretResponse> observer) {
    Replies.submit(requests, SecretControl.remove(request), observer);
  }

  @Override
  public void getConfig(GetConfigRequest request, StreamObserver<GetConfigResponse> observer) {
    linearizableReader.query(s -> ConfigControl.get(s, request), observer);
  }

  @Override
  public void updateConfig(
      UpdateConfigRequest request, StreamObserver<UpdateConfigResponse> observer) {
    Replies.submitUpdate(
        requests, ConfigControl.update(request), request.getDockerClient(), observer);
  }

  @Override
  public void listConfigs(
      ListConfigsRequest request, StreamObserver<ListConfigsResponse> observer) {
    linearizableReader.list(s -> ConfigControl.list(s, request), observer);
  }

  @Override
  public void createConfig(
      CreateConfigRequest request, StreamObserver<CreateConfigResponse> observer) {
    Replies.submit(requests, ConfigControl.create(request), observer);
  }

  @Override
  public void removeConfig(
      RemoveConfigRequest request, StreamObserver<RemoveConfigResponse> observer) {
    Replies.submit(requests, ConfigControl.remove(request), observer);
  }

  @Override
  public void getVolume(GetVolumeRequest request, StreamObserver<GetVolumeResponse> observer) {
    linearizableReader.query(s -> ClusterVolumeControl.get(s, request), observer);
  }

  @Override
  public void listVolumes(
      ListVolumesRequest request, StreamObserver<ListVolumesResponse> observer) {
    linearizableReader.list(s -> ClusterVolumeControl.list(s, request), observer);
  }

  @Override
  public void createVolume(
      CreateVolumeRequest request, StreamObserver<CreateVolumeResponse> observer) {
    // Scripts create a volume right after they have installed its plugin.
    submitWhen(
        state -> !ClusterVolumeControl.awaitsPlugin(state, request.getSpec()),
        PLUGIN_SECONDS_MAX,
        ClusterVolumeControl.create(request),
        observer);
  }

  @Override
  public void updateVolume(
      UpdateVolumeRequest request, StreamObserver<UpdateVolumeResponse> observer) {
    Replies.submit(requests, ClusterVolumeControl.update(request), observer);
  }

  @Override
  public void removeVolume(
      RemoveVolumeRequest request, StreamObserver<RemoveVolumeResponse> observer) {
    Replies.submit(requests, ClusterVolumeControl.remove(request), observer);
  }

  /** Submits a request once the state meets a condition, or else after the time limit. */
  private <R> void submitWhen(
      Predicate<Snapshot> condition, int seconds, Decision<R> request, StreamObserver<R> observer) {
    Snapshot now = requests.snapshot();
    if (condition.test(now)) {
      Replies.submit(requests, request, observer);
      return;
    }
    var _ =
        Timeouts.completeAfter(
                when.apply(condition).toCompletableFuture(), now, seconds, TimeUnit.SECONDS)
            .whenCompleteAsync(
                (state, failure) -> Replies.submit(requests, request, observer),
                Context.currentContextExecutor(settings.answers()));
  }
}
