package dev.swarm.core.loop.adopt;

import dev.swarm.core.control.References;
import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.testing.DockerStateBuilder;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.EndpointSpec.ResolutionMode;
import docker.swarmkit.v1.Extension;
import docker.swarmkit.v1.Meta;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.NetworkAttachment;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.NodeStatus;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import docker.swarmkit.v1.Volume;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Builds a Docker swarm's objects in the form in which Docker's managers store them. */
final class DockerSwarmFixture {
  static final String SELF = "m1";
  static final String INGRESS = "ingress";
  static final AdoptionFacts LIVE =
      new AdoptionFacts("/var/lib/docker/swarm", true, true, true, Set.of(), List.of());

  private static final Cluster CLUSTER = new DockerStateBuilder("10.1.0.1:2377").build().cluster();
  private static final Instant START = Durations.toJava(CLUSTER.getMeta().getCreatedAt());

  final Cluster.Builder cluster = CLUSTER.toBuilder().clearMeta();
  final List<DockerState.Member> members = new ArrayList<>();
  final Map<String, Node.Builder> nodes = new LinkedHashMap<>();
  final Map<String, Network.Builder> networks = new LinkedHashMap<>();
  final List<Service.Builder> services = new ArrayList<>();
  final List<Task.Builder> tasks = new ArrayList<>();
  final List<Secret> secrets = new ArrayList<>();
  final List<Config> configs = new ArrayList<>();
  final List<Volume> volumes = new ArrayList<>();
  final List<Extension> extensions = new ArrayList<>();

  private final Map<String, Integer> lastAddress = new HashMap<>();
  private int index;
  private int nextPort = 30_000;

  /** Creates a swarm with an ingress network and the single manager {@link #SELF}. */
  DockerSwarmFixture() {
    overlay(INGRESS).getSpecBuilder().setIngress(true);
    manager(SELF);
  }

  /** Each change takes a second. */
  Instant now() {
    return START.plusSeconds(index);
  }

  private Meta nextMeta() {
    index++;
    Meta.Builder meta =
        Meta.newBuilder()
            .setCreatedAt(Durations.toWire(now()))
            .setUpdatedAt(Durations.toWire(now()));
    meta.getVersionBuilder().setIndex(index);
    return meta.build();
  }

  // ---- nodes and networks ----

  Node.Builder worker(String name) {
    Node.Builder node = Node.newBuilder().setId(idOf(name)).setMeta(nextMeta());
    node.getSpecBuilder().setMembership(NodeSpec.Membership.ACCEPTED);
    node.getStatusBuilder()
        .setState(NodeStatus.State.READY)
        .setAddr("10.1.0." + (nodes.size() + 1));
    var description = node.getDescriptionBuilder().setHostname(name);
    description.getResourcesBuilder().setNanoCpus(64_000_000_000L).setMemoryBytes(64L << 30);
    description.getEngineBuilder().setEngineVersion("28.5.2");
    description.getEngineBuilder().addPluginsBuilder().setType("Network").setName("overlay");
    node.addAttachments(attachment(INGRESS));
    nodes.put(name, node);
    return node;
  }

  Node.Builder manager(String name) {
    Node.Builder node = worker(name).setRole(NodeRole.MANAGER);
    node.getSpecBuilder().setDesiredRole(NodeRole.MANAGER);
    members.add(
        new DockerState.Member(
            members.size() + 1, node.getId(), node.getStatus().getAddr() + ":2377"));
    return node;
  }

  Node.Builder node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }

  static String idOf(String node) {
    return "id-" + node;
  }

  static NodeId nodeId(String node) {
    return new NodeId(idOf(node));
  }

  /** Adds an overlay network whose ID is its name. */
  Network.Builder overlay(String name) {
    int number = networks.size();
    Network.Builder network = nodeLocal(name, "overlay");
    network
        .getDriverStateBuilder()
        .putOptions(dev.swarm.core.model.Network.VXLAN_IDS, Integer.toString(4096 + number));
    network.getIpamBuilder().getDriverBuilder().setName("default");
    network
        .getIpamBuilder()
        .addConfigsBuilder()
        .setSubnet("10.0.%d.0/24".formatted(number))
        .setGateway("10.0.%d.1".formatted(number));
    return network;
  }

  Network.Builder nodeLocal(String name, String driver) {
    Network.Builder network = Network.newBuilder().setId(name).setMeta(nextMeta());
    network.getSpecBuilder().getAnnotationsBuilder().setName(name);
    network.getSpecBuilder().getDriverConfigBuilder().setName(driver);
    network.getDriverStateBuilder().setName(driver);
    network.getIpamBuilder().getDriverBuilder();
    networks.put(name, network);
    return network;
  }

  private Network network(String id) {
    return Objects.requireNonNull(networks.get(id)).build();
  }

  /** Allocates an address; empty on a node-local network. */
  private String address(String network) {
    return network(network).getIpam().getConfigsList().stream()
        .map(config ->
            config
                .getSubnet()
                .replace(".0/", "." + (1 + lastAddress.merge(network, 1, Integer::sum)) + "/"))
        .findFirst()
        .orElse("");
  }

  private NetworkAttachment attachment(String network) {
    NetworkAttachment.Builder attachment =
        NetworkAttachment.newBuilder().setNetwork(network(network));
    String address = address(network);
    return (address.isEmpty() ? attachment : attachment.addAddresses(address)).build();
  }

  // ---- services ----

  /** Adds a service without tasks. Its ID is its name with the prefix {@code id-}. */
  Service.Builder service(ServiceSpec spec) {
    Service.Builder service =
        Service.newBuilder()
            .setId(idOf(spec.getAnnotations().getName()))
            .setMeta(nextMeta())
            .setSpec(spec);
    service.getSpecVersionBuilder();
    if (spec.hasReplicatedJob() || spec.hasGlobalJob()) {
      service.getJobStatusBuilder().getJobIterationBuilder();
    }
    allocate(service);
    services.add(service);
    return service;
  }

  private void allocate(Service.Builder service) {
    ServiceSpec spec = service.getSpec();
    Endpoint.Builder endpoint = service.getEndpointBuilder();
    boolean dnsrr = spec.getEndpoint().getMode() == ResolutionMode.DNSRR;
    if (spec.hasEndpoint() && (!dnsrr || spec.getEndpoint().getPortsCount() > 0)) {
      endpoint.setSpec(spec.getEndpoint());
    }
    spec.getEndpoint().getPortsList().stream()
        .sorted(Comparator.comparing(ServiceConverter::lacksNumber))
        .map(port ->
            ServiceConverter.lacksNumber(port)
                ? port.toBuilder().setPublishedPort(nextPort++).build()
                : port)
        .forEach(endpoint::addPorts);
    if (!dnsrr) {
      // An update that publishes the first port appends the ingress address.
      for (String network : networksOf(spec).reversed()) {
        endpoint.addVirtualIpsBuilder().setNetworkId(network).setAddr(address(network));
      }
    }
  }

  private static List<String> networksOf(ServiceSpec spec) {
    List<String> names = new ArrayList<>();
    if (spec.getEndpoint().getPortsList().stream()
        .anyMatch(port -> port.getPublishMode() == PortConfig.PublishMode.INGRESS)) {
      names.add(INGRESS);
    }
    References.networks(spec).forEach(names::add);
    return names;
  }

  /** Stores a new spec with the same networks and ports, and changes no task. */
  void update(Service.Builder service, ServiceSpec spec) {
    service
        .setPreviousSpec(service.getSpec())
        .setPreviousSpecVersion(service.getSpecVersion())
        .setSpec(spec)
        .setSpecVersion(service.getMeta().getVersion())
        .setMeta(nextMeta())
        .clearUpdateStatus();
    if (service.hasJobStatus()) {
      var iteration = service.getJobStatusBuilder().getJobIterationBuilder();
      iteration.setIndex(iteration.getIndex() + 1);
    }
  }

  // ---- tasks ----

  Task.Builder running(Service.Builder service, int slot, String node) {
    return task(
        service,
        slot,
        node,
        service.hasJobStatus() ? TaskState.COMPLETE : TaskState.RUNNING,
        TaskState.RUNNING);
  }

  Task.Builder ended(Service.Builder service, int slot, String node, TaskState state) {
    return task(service, slot, node, TaskState.SHUTDOWN, state);
  }

  /** Adds a task with the service's current spec; {@code node} may be empty. */
  Task.Builder task(
      Service.Builder service, int slot, String node, TaskState desired, TaskState state) {
    ServiceSpec spec = service.getSpec();
    Task.Builder task =
        task(node, desired, state, networksOf(spec))
            .setServiceId(service.getId())
            .setSlot(slot)
            .setSpec(spec.getTask())
            .setSpecVersion(service.getSpecVersion())
            .setServiceAnnotations(spec.getAnnotations())
            .setEndpoint(service.getEndpoint());
    if (spec.hasEndpoint()) {
      task.getEndpointBuilder().setSpec(spec.getEndpoint());
    }
    if (service.hasJobStatus()) {
      task.setJobIteration(service.getJobStatus().getJobIteration());
    }
    return task;
  }

  /** Adds the task with which Docker attaches a standalone container to a network. */
  Task.Builder attach(String container, String node, String network) {
    Task.Builder task = task(node, TaskState.RUNNING, TaskState.RUNNING, List.of(network));
    task.getSpecBuilder().getAttachmentBuilder().setContainerId(container);
    task.getSpecBuilder().addNetworksBuilder().setTarget(network);
    return task;
  }

  private Task.Builder task(String node, TaskState desired, TaskState state, List<String> on) {
    Meta meta = nextMeta();
    // Docker's IDs are random, so they do not sort by age.
    Task.Builder task =
        Task.newBuilder()
            .setId("d%05d".formatted(99_999 - index))
            .setMeta(meta)
            .setNodeId(node.isEmpty() ? "" : idOf(node))
            .setDesiredState(desired);
    task.getStatusBuilder().setState(state).setTimestamp(meta.getUpdatedAt());
    if (state.getNumber() >= TaskState.RUNNING_VALUE && state != TaskState.REJECTED) {
      task.getStatusBuilder()
          .getContainerBuilder()
          .setContainerId("c" + index)
          .setExitCode(state == TaskState.FAILED ? 1 : 0);
    }
    boolean ended = state.getNumber() > TaskState.RUNNING_VALUE;
    for (String network : on) {
      if (ended) {
        task.addNetworksBuilder().setNetwork(network(network));
        continue;
      }
      NetworkAttachment attachment = attachment(network);
      task.addNetworks(attachment);
      if (!node.isEmpty()
          && attachment.getAddressesCount() > 0
          && node(node).getAttachmentsList().stream()
              .noneMatch(held -> held.getNetwork().getId().equals(network))) {
        node(node).addAttachments(attachment(network));
      }
    }
    tasks.add(task);
    return task;
  }

  // ---- results ----

  DockerState state() {
    return new DockerState(
        idOf(SELF),
        members,
        index,
        cluster.build(),
        nodes.values().stream().map(Node.Builder::build).toList(),
        services.stream().map(Service.Builder::build).toList(),
        tasks.stream().map(Task.Builder::build).sorted(Comparator.comparing(Task::getId)).toList(),
        networks.values().stream().map(Network.Builder::build).toList(),
        secrets,
        configs,
        volumes,
        List.of(),
        extensions);
  }

  AdoptionReport report() {
    return report(LIVE);
  }

  AdoptionReport report(AdoptionFacts facts) {
    return AdoptionCheck.report(state(), facts, now());
  }

  /** Adopts the swarm, and returns it with orchestration paused and no node reconnected. */
  ClusterFixture begin(boolean hasEngine) {
    ClusterFixture adopted = new ClusterFixture();
    adopted.startFrom(
        DockerImport.begin(
            state(), Certificate.newBuilder().setRole(NodeRole.MANAGER).build(), hasEngine, now()));
    return adopted;
  }

  ClusterFixture adopt() {
    return adopt(true);
  }

  /** Adopts the swarm, reconnects its nodes, and runs controllers and agents until they rest. */
  ClusterFixture adopt(boolean hasEngine) {
    ClusterFixture adopted = begin(hasEngine);
    for (Node.Builder node : nodes.values()) {
      if (node.getStatus().getState() != NodeStatus.State.DOWN) {
        adopted.accept(
            NodeDecisions.register(
                new NodeId(node.getId()), node.getDescription(), node.getStatus().getAddr()));
      }
    }
    adopted.accept(DockerImport.resume());
    rest(adopted);
    return adopted;
  }

  /** Lets restart delays and update monitor periods pass. */
  static void rest(ClusterFixture cluster) {
    cluster.run();
    for (int i = 0; i < 3; i++) {
      cluster.advanceTime(Duration.ofMinutes(1));
      cluster.run();
    }
  }
}
