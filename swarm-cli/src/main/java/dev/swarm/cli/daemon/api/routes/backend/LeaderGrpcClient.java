package dev.swarm.cli.daemon.api.routes.backend;

import dev.swarm.cli.daemon.api.http.ApiCaller;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.manager.rpc.api.ConfirmedCalls;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.ControlGrpc.ControlBlockingStub;
import docker.swarmkit.v1.GetNetworkRequest;
import docker.swarmkit.v1.GetNodeRequest;
import docker.swarmkit.v1.GetServiceRequest;
import docker.swarmkit.v1.GetTaskRequest;
import docker.swarmkit.v1.ListClustersRequest;
import docker.swarmkit.v1.ListClustersResponse;
import docker.swarmkit.v1.ListNetworksRequest;
import docker.swarmkit.v1.ListNodesRequest;
import docker.swarmkit.v1.ListServicesRequest;
import docker.swarmkit.v1.ListTasksRequest;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A gRPC client through which the Engine API's HTTP handlers call the swarm's leader. It looks up
 * nodes, services, tasks and networks by ID, then by name, then by ID prefix.
 */
public final class LeaderGrpcClient {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

  private final LocalSwarmStatus node;
  private final Supplier<Channel> leader;

  public LeaderGrpcClient(LocalSwarmStatus node, Supplier<Channel> leader) {
    this.node = node;
    this.leader = leader;
  }

  /**
   * Returns the leader's control API stub, or fails with 503 unless this node is an available
   * manager.
   */
  public ControlBlockingStub control() {
    return stub(ControlGrpc::newBlockingStub);
  }

  /** Returns a stub for any of the leader's services, and fails like {@link #control}. */
  public <S extends AbstractStub<S>> S stub(Function<Channel, S> factory) {
    return factory
        .apply(channel())
        .withDeadlineAfter(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        // A list of many tasks is larger than gRPC's 4 MiB.
        .withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  /**
   * Returns the channel to the leader for the request's caller, and fails like {@link #control}.
   */
  public Channel channel() {
    return channels().get();
  }

  /**
   * Like {@link #channel}, for a client that gets a new channel for each attempt, on any thread.
   */
  public Supplier<Channel> channels() {
    ApiCaller caller = ApiCaller.current();
    List<ClientInterceptor> confirmation =
        ConfirmedRoutes.current().map(ConfirmedCalls::with).stream().toList();
    return () -> {
      node.requireManager();
      return ClientInterceptors.intercept(new CallerChannel(leader.get(), caller), confirmation);
    };
  }

  public Cluster cluster() {
    return cluster(control().listClusters(ListClustersRequest.getDefaultInstance()));
  }

  /**
   * Returns the cluster object without the join tokens, and a list of the objects that the leader
   * has stopped reconciling because of an internal error.
   */
  public ListClustersResponse clusters() {
    return control().listClusters(ListClustersRequest.newBuilder().setOmitJoinTokens(true).build());
  }

  public static Cluster cluster(ListClustersResponse response) {
    return response.getClustersList().stream()
        .findFirst()
        .orElseThrow(() -> ApiErrorException.unavailable("This node is not part of a swarm"));
  }

  public Node node(String name) {
    return findOne(
        "node",
        name,
        () -> control().getNode(GetNodeRequest.newBuilder().setNodeId(name).build()).getNode(),
        () -> nodes(ListNodesRequest.Filters.newBuilder().addNames(name)),
        () -> nodes(ListNodesRequest.Filters.newBuilder().addIdPrefixes(name)));
  }

  private List<Node> nodes(ListNodesRequest.Filters.Builder filters) {
    return control()
        .listNodes(ListNodesRequest.newBuilder().setFilters(filters).build())
        .getNodesList();
  }

  public Service service(String name, boolean insertDefaults) {
    return service(name, insertDefaults, false);
  }

  /** Finds a service, with the previous spec that Docker's clients expect if that flag is set. */
  public Service service(String name, boolean insertDefaults, boolean dockerClient) {
    var get =
        GetServiceRequest.newBuilder()
            .setInsertDefaults(insertDefaults)
            .setDockerClient(dockerClient);
    Function<String, Service> byId =
        id -> control().getService(get.setServiceId(id).build()).getService();
    Service found =
        findOne(
            "service",
            name,
            () -> byId.apply(name),
            () -> services(ListServicesRequest.Filters.newBuilder().addNames(name), dockerClient),
            () ->
                services(
                    ListServicesRequest.Filters.newBuilder().addIdPrefixes(name), dockerClient));
    return insertDefaults && !found.getId().equals(name) ? byId.apply(found.getId()) : found;
  }

  private List<Service> services(
      ListServicesRequest.Filters.Builder filters, boolean dockerClient) {
    return control()
        .listServices(
            ListServicesRequest.newBuilder()
                .setFilters(filters)
                .setDockerClient(dockerClient)
                .build())
        .getServicesList();
  }

  public Task task(String name) {
    return findOne(
        "task",
        name,
        () -> control().getTask(GetTaskRequest.newBuilder().setTaskId(name).build()).getTask(),
        () -> tasks(ListTasksRequest.Filters.newBuilder().addNames(name)),
        () -> tasks(ListTasksRequest.Filters.newBuilder().addIdPrefixes(name)));
  }

  private List<Task> tasks(ListTasksRequest.Filters.Builder filters) {
    return control()
        .listTasks(ListTasksRequest.newBuilder().setFilters(filters).build())
        .getTasksList();
  }

  public Network network(String name) {
    return findOne(
        "network",
        name,
        () ->
            control()
                .getNetwork(GetNetworkRequest.newBuilder().setNetworkId(name).build())
                .getNetwork(),
        () -> networks(ListNetworksRequest.Filters.newBuilder().addNames(name)),
        () -> networks(ListNetworksRequest.Filters.newBuilder().addIdPrefixes(name)));
  }

  private List<Network> networks(ListNetworksRequest.Filters.Builder filters) {
    return control()
        .listNetworks(ListNetworksRequest.newBuilder().setFilters(filters).build())
        .getNetworksList();
  }

  /** Finds an object by ID, name or ID prefix. Fails with 404 for no match, and 400 for several. */
  public static <T> T findOne(
      String kind,
      String name,
      Supplier<T> byId,
      Supplier<List<T>> byName,
      Supplier<List<T>> byIdPrefix) {
    if (name.isBlank()) {
      throw ApiErrorException.missingName(kind);
    }
    Optional<T> exact = emptyIfNotFound(byId);
    if (exact.isPresent()) {
      return exact.get();
    }
    List<T> found = byName.get();
    if (found.isEmpty()) {
      found = byIdPrefix.get();
    }
    return switch (found.size()) {
      case 0 -> throw ApiErrorException.notFound(kind + " " + name + " not found");
      case 1 -> found.getFirst();
      default ->
          throw ApiErrorException.badRequest(
              kind + " " + name + " is ambiguous (" + found.size() + " matches found)");
    };
  }

  private static <T> Optional<T> emptyIfNotFound(Supplier<T> call) {
    try {
      return Optional.of(call.get());
    } catch (StatusRuntimeException e) {
      Status.Code code = e.getStatus().getCode();
      if (code == Status.Code.NOT_FOUND || code == Status.Code.INVALID_ARGUMENT) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
