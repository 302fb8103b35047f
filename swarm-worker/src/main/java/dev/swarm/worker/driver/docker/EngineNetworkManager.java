package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.model.Node;
import dev.swarm.core.network.view.InterfaceName;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.network.Places;
import dev.swarm.worker.network.plugin.EngineEndpoint;
import dev.swarm.worker.network.plugin.EngineNetwork;
import dev.swarm.worker.network.plugin.NetworkPlugin;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.IPAMConfig;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.NetworkAttachment;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.Task;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Creates swarm networks in the local Docker Engine when a task needs them, and removes them when
 * unused. Overlay networks use this daemon's network plugin; others use the driver in their spec.
 * Thread-safe. A call waits only for the creation or removal of a network that it needs.
 */
final class EngineNetworkManager {
  private static final String NETWORK = dev.swarm.core.model.Network.ID_LABEL + "=";
  private static final String NODE = dev.swarm.core.model.Network.NODE_LABEL + "=";
  private static final String MTU = dev.swarm.core.model.Network.MTU_OPTION;

  /**
   * A name prefix that makes the ingress network sort first. Engines before version 28 take the
   * default route from the network whose name sorts first.
   */
  private static final String SORTS_FIRST = ".";

  private static final int GATEWAY_PRIORITY_SINCE = 28;

  private final EngineApi api;
  private final Supplier<String> nodeId;
  private final OwnAddresses addresses;
  // By network ID: held to create or remove the network, but not while a container joins it.
  private final KeyedLocks changing = new KeyedLocks();
  // By name: held to choose a name and create the network.
  private final KeyedLocks naming = new KeyedLocks();
  private final Set<Join> joins = ConcurrentHashMap.newKeySet();
  // By task ID: the local names of networks reserved for a container that is not connected yet.
  private final ConcurrentHashMap<String, Set<String>> reserved = new ConcurrentHashMap<>();
  // By task ID: the IDs of the networks of a container that is known to run.
  private final Map<String, List<String>> running = new ConcurrentHashMap<>();
  private final AtomicLong creations = new AtomicLong();
  // The number of creations when no network was left. An earlier daemon run may have left some.
  private volatile long emptyAfter = -1;
  // This version never creates a legacy bridge, so the check ends once there is none.
  private volatile boolean mayHaveLegacyBridges = true;

  /** A call of {@link #joining} that is in progress. */
  private static final class Join {
    private final List<String> networkIds;
    private final Map<LocalNetwork, String> names = new ConcurrentHashMap<>();

    Join(Task task) {
      networkIds = networkIds(task);
    }
  }

  /** The ingress network can exist under two names. */
  private record LocalNetwork(String id, boolean sortsFirst) {}

  EngineNetworkManager(EngineApi api, Supplier<String> nodeId, OwnAddresses addresses) {
    this.api = api;
    this.nodeId = nodeId;
    this.addresses = addresses;
  }

  /**
   * Creates the task's missing networks, then passes its attachments to {@code join}. These
   * networks are not removed while {@code join} runs, which takes as long as a file server hangs.
   */
  <T> T joining(Task task, Function<List<ContainerNetwork>, T> join) {
    if (!Places.of(task).isEmpty()) {
      var _ = migrateLegacyBridges();
    }
    Join call = new Join(task);
    joins.add(call);
    try {
      return join.apply(
          withLocalSubnets(
              task,
              resolve(task, network -> ensure(network, needsFirstName(network, task), call))));
    } finally {
      joins.remove(call);
    }
  }

  private static List<String> networkIds(Task task) {
    return task.getNetworksList().stream().map(each -> each.getNetwork().getId()).toList();
  }

  /**
   * Adds the subnets of the task's node-local networks to its ingress attachment. Only the engine
   * knows them all, because each node can have its own.
   */
  private List<ContainerNetwork> withLocalSubnets(Task task, List<ContainerNetwork> attachments) {
    if (!PortBindingConverter.isOnIngress(task)) {
      return attachments;
    }
    List<Ipv4Prefix> subnets =
        attachments.stream()
            .filter(attachment -> attachment.address().isEmpty() && !attachment.predefined())
            .map(attachment -> api.get("/networks/" + EngineApi.escape(attachment.network())))
            .flatMap(network -> network.at("/IPAM/Config").valueStream())
            .flatMap(config -> Ipv4Prefix.parse(config.path("Subnet").asText()).stream())
            .toList();
    List<ContainerNetwork> all = new ArrayList<>(attachments);
    for (int i = 0; i < all.size(); i++) {
      if (task.getNetworks(i).getNetwork().getSpec().getIngress()) {
        Map<String, String> options = new TreeMap<>(all.get(i).driverOptions());
        options.putAll(EngineEndpoint.localSubnetsOption(subnets));
        all.set(i, all.get(i).withOptions(options));
      }
    }
    return all;
  }

  /**
   * Creates the task's missing networks, and keeps them until {@link #endReservation} even if
   * unused.
   *
   * @return the task's first attachment
   */
  ContainerNetwork reserve(Task task) {
    return joining(
        task,
        attachments -> {
          reserved.put(
              task.getId(),
              attachments.stream().map(ContainerNetwork::network).collect(Collectors.toSet()));
          return attachments.getFirst();
        });
  }

  /** Undoes {@link #reserve}, once the task's container has connected or never will. */
  void endReservation(String taskId) {
    reserved.remove(taskId);
  }

  /** Until {@link #noteEnd}, spares {@link #removeUnused} a listing for each of these networks. */
  void noteRunning(Task task) {
    running.put(
        task.getId(),
        task.getNetworksList().stream()
            .map(NetworkAttachment::getNetwork)
            .filter(network -> !network.getSpec().getIngress()) // it may exist under two names
            .map(Network::getId)
            .toList());
  }

  void noteEnd(String taskId) {
    running.remove(taskId);
  }

  /** Returns the task's network attachments without creating any network. */
  List<ContainerNetwork> attachments(Task task) {
    return resolve(
        task,
        network ->
            existing(network, false).orElseGet(() -> network.getSpec().getAnnotations().getName()));
  }

  private boolean needsFirstName(Network network, Task task) {
    return network.getSpec().getIngress()
        && !TaskNetworkMapper.withOwnGateway(task).isEmpty()
        && engineVersion() < GATEWAY_PRIORITY_SINCE;
  }

  private int engineVersion() {
    return EngineDescriptionMapper.major(api.settings().version());
  }

  /**
   * Returns a warning for each of the task's network settings that the engine is too old to apply.
   */
  List<String> warnings(Task task) {
    List<String> warnings = new ArrayList<>();
    for (NetworkAttachment attachment : task.getNetworksList()) {
      Network network = attachment.getNetwork();
      String name = network.getSpec().getAnnotations().getName();
      if (network.getSpec().getIpv6Enabled()
          && PortBindingConverter.isOnIngress(task)
          && TaskNetworkMapper.withOwnGateway(task).contains(network)
          && engineVersion() < GATEWAY_PRIORITY_SINCE) {
        warnings.add(
            ("published ports do not reach this task: before version %d, Docker Engine takes the"
                    + " default route from network %s because it has IPv6")
                .formatted(GATEWAY_PRIORITY_SINCE, name));
      }
      Map<String, Integer> since = new TreeMap<>(Map.of(InterfaceName.SYSCTLS_OPTION, 27));
      String ifname = attachment.getDriverAttachmentOptsOrDefault(InterfaceName.OPTION, "");
      if (!Places.spansNodes(network) || InterfaceName.prefix(ifname).isEmpty()) {
        since.put(InterfaceName.OPTION, 28);
      }
      since.forEach((option, version) -> {
        if (attachment.containsDriverAttachmentOpts(option) && engineVersion() < version) {
          warnings.add(
              "the option %s has no effect on network %s: it requires Docker Engine %d"
                  .formatted(option, name, version));
        }
      });
    }
    return warnings;
  }

  /** Finds the network's name in the engine, ignoring overlays created under another node ID. */
  private Optional<String> existing(Network network, boolean sortsFirst) {
    return find("label", NETWORK + network.getId())
        .valueStream()
        .filter(found -> !hasSwarmDriver(found) || owner(found).equals(nodeId.get()))
        .map(EngineNetworkManager::name)
        .filter(name -> name.startsWith(SORTS_FIRST) == sortsFirst)
        .findFirst();
  }

  private static String owner(JsonNode network) {
    return network.path("Labels").path(dev.swarm.core.model.Network.NODE_LABEL).asText();
  }

  static boolean hasSwarmDriver(JsonNode network) {
    return network.path("Driver").asText().equals(NetworkPlugin.DRIVER);
  }

  private List<ContainerNetwork> resolve(Task task, Function<Network, String> nameHere) {
    List<ContainerNetwork> attachments = new ArrayList<>();
    List<String> nameservers = task.getSpec().getContainer().getDnsConfig().getNameserversList();
    for (ContainerNetwork attachment : TaskNetworkMapper.of(task)) {
      if (attachment.predefined()) {
        attachments.add(attachment);
      } else {
        Network network = described(task, attachment);
        ContainerNetwork here = attachment.on(nameHere.apply(network));
        attachments.add(
            addresses
                .on(network.getId())
                .map(node -> here.resolvedBy(node, nameservers))
                .orElse(here));
      }
    }
    return attachments;
  }

  private static Network described(Task task, ContainerNetwork attachment) {
    return task.getNetworksList().stream()
        .map(NetworkAttachment::getNetwork)
        .filter(n -> n.getSpec().getAnnotations().getName().equals(attachment.network()))
        .findFirst()
        .orElseThrow();
  }

  /** Creates the network in the engine if it is missing, and returns its engine name. */
  private String ensure(Network network, boolean sortsFirst, Join call) {
    LocalNetwork local = new LocalNetwork(network.getId(), sortsFirst);
    String name = (sortsFirst ? SORTS_FIRST : "") + network.getSpec().getAnnotations().getName();
    try {
      return changing.holding(
          network.getId(),
          () -> {
            if (!call.names.containsKey(local)) {
              String found = existing(network, sortsFirst).orElseGet(() -> make(network, name));
              // The tasks that start together share one lookup.
              joins.stream()
                  .filter(join -> join.networkIds.contains(local.id()))
                  .forEach(join -> join.names.put(local, found));
            }
            return Objects.requireNonNull(call.names.get(local));
          });
    } catch (ApiException e) {
      if (e.isUnanswered()) {
        throw e;
      }
      throw new EngineException(
          "cannot create network %s on this node: %s".formatted(name, e.text()), e);
    }
  }

  /**
   * Returns a network name, with the network's ID appended if the name is taken: engines reject
   * ambiguous names.
   */
  private String unusedName(String name, Network network) {
    for (JsonNode other : find("name", name)) {
      if (name(other).equals(name)) {
        return name + "-" + network.getId();
      }
    }
    return name;
  }

  private String make(Network network, String wantedName) {
    try {
      return naming.holding(
          wantedName,
          () -> {
            String name = unusedName(wantedName, network);
            api.post("/networks/create", request(network, name));
            return name;
          });
    } finally {
      creations.incrementAndGet();
    }
  }

  private static String swarmId(JsonNode network) {
    return network.path("Labels").path(dev.swarm.core.model.Network.ID_LABEL).asText();
  }

  private static String name(JsonNode network) {
    return network.path("Name").asText();
  }

  private ObjectNode request(Network network, String name) {
    NetworkSpec spec = network.getSpec();
    Driver driver = network.getDriverState();
    boolean spansNodes = Places.spansNodes(network);
    ObjectNode body = spansNodes ? overlayConfig(network) : localConfig(spec);
    body.put("Name", name);
    body.put("CheckDuplicate", true);
    body.put("Driver", spansNodes ? NetworkPlugin.DRIVER : driver.getName());
    body.put("Internal", spec.getInternal());
    Map<String, String> labels = new LinkedHashMap<>();
    body.path("Labels").forEachEntry((key, value) -> labels.put(key, value.asText()));
    labels.putAll(spec.getAnnotations().getLabelsMap());
    labels.put(dev.swarm.core.model.Network.ID_LABEL, network.getId());
    labels.put(dev.swarm.core.model.Network.DRIVER_LABEL, driver.getName());
    labels.put(dev.swarm.core.model.Network.NODE_LABEL, nodeId.get());
    body.set("Labels", ContainerCreateRequest.object(labels));
    return body;
  }

  private ObjectNode localConfig(NetworkSpec spec) {
    String source = spec.getNetwork();
    if (source.isEmpty()) {
      return LocalNetworkRequestBuilder.of(spec);
    }
    return api.get("/networks")
        .valueStream()
        .filter(other -> other.path("ConfigOnly").asBoolean() && name(other).equals(source))
        .findFirst()
        .map(LocalNetworkRequestBuilder::copyOf)
        .orElseThrow(() ->
            new EngineException(
                ("cannot create network %s on this node: configuration network \"%s\" does not"
                        + " exist; create it on this node with 'network create --config-only'")
                    .formatted(spec.getAnnotations().getName(), source)));
  }

  private ObjectNode overlayConfig(Network network) {
    ObjectNode body = EngineApi.JSON.createObjectNode().put("EnableIPv6", false);
    ArrayNode subnets =
        body.putObject("IPAM").put("Driver", NetworkPlugin.DRIVER).putArray("Config");
    network.getIpam().getConfigsList().stream()
        .filter(config -> config.getFamily() != IPAMConfig.AddressFamily.IPV6)
        .forEach(config -> subnets.add(LocalNetworkRequestBuilder.subnet(config)));
    body.set("Options", ContainerCreateRequest.object(options(network)));
    return body;
  }

  /**
   * Returns the driver options for creating an overlay network: its swarm ID, the ingress gateway
   * and the user's MTU. Other user options are dropped.
   */
  private Map<String, String> options(Network network) {
    Map<String, String> options =
        new LinkedHashMap<>(network.getSpec().getDriverConfig().getOptionsMap());
    options.keySet().retainAll(List.of(MTU));
    options.put(EngineNetwork.NETWORK, network.getId());
    if (network.getSpec().getIngress()) {
      options.put(
          EngineNetwork.GATEWAY,
          addresses
              .on(network.getId())
              .orElseThrow(
                  () -> new EngineException("this node has no address on the ingress network yet"))
              .toString());
    }
    return options;
  }

  /** Returns the engine's names of a container's overlay networks, by their IDs in the swarm. */
  Map<String, String> overlaysOf(InspectedContainer container) {
    Map<String, String> names = new TreeMap<>();
    for (JsonNode network : find("label", NODE + nodeId.get())) {
      if (hasSwarmDriver(network) && container.isOn(name(network))) {
        names.put(swarmId(network), name(network));
      }
    }
    return names;
  }

  /** Whether this node has an address on the overlay network with this ID. */
  boolean isAttached(String network) {
    return addresses.on(network).isPresent();
  }

  void disconnect(String containerId, String name) {
    api.post(
        "/networks/" + EngineApi.escape(name) + "/disconnect",
        EngineApi.JSON.createObjectNode().put("Container", containerId));
  }

  /** Removes this node's networks that no container uses and no task has reserved. */
  void removeUnused() {
    removeUnused(id -> true);
  }

  /** Removes only the task's own networks, so that no other network's driver delays the task. */
  void removeUnused(Task task) {
    if (task.getNetworksCount() > 0) {
      removeUnused(networkIds(task)::contains);
    }
  }

  private void removeUnused(Predicate<String> selectsId) {
    long created = creations.get();
    if (emptyAfter == created) {
      return;
    }
    boolean left = false;
    for (JsonNode network : find("label", NODE + nodeId.get())) {
      left |= !selectsId.test(swarmId(network)) || !removeIfUnused(network);
    }
    if (!left) {
      emptyAfter = created;
    }
  }

  /** A task that begins to join after the second check waits, and creates the network again. */
  private boolean removeIfUnused(JsonNode network) {
    return !isClaimed(network)
        && changing.holding(
            swarmId(network), () -> !isUsed(network) && remove(network.path("Id").asText()));
  }

  /**
   * Removes unused bridge networks that the first release created in place of overlay networks.
   *
   * @return the names of such bridges that containers still use
   */
  List<String> migrateLegacyBridges() {
    if (!mayHaveLegacyBridges) {
      return List.of();
    }
    List<JsonNode> bridges = legacyBridges();
    if (!bridges.stream().allMatch(this::isUsed)) {
      removeUnused();
      bridges = legacyBridges();
    }
    if (bridges.isEmpty()) {
      mayHaveLegacyBridges = false;
    }
    return bridges.stream().map(EngineNetworkManager::name).toList();
  }

  private List<JsonNode> legacyBridges() {
    return find("label", NODE + nodeId.get())
        .valueStream()
        .filter(EngineNetworkManager::isLegacyBridge)
        .toList();
  }

  private static boolean isLegacyBridge(JsonNode network) {
    String swarmDriver =
        network.path("Labels").path(dev.swarm.core.model.Network.DRIVER_LABEL).asText();
    return swarmDriver.equals(Node.OVERLAY) && network.path("Driver").asText().equals("bridge");
  }

  /** Whether a task needs the network. In this order, because a join can end in a reservation. */
  private boolean isClaimed(JsonNode network) {
    String id = swarmId(network);
    return joins.stream().anyMatch(join -> join.networkIds.contains(id))
        || running.values().stream().anyMatch(ids -> ids.contains(id))
        || reserved.values().stream().anyMatch(names -> names.contains(name(network)));
  }

  /** Whether the network is claimed or has a container. Exited task containers do not count. */
  private boolean isUsed(JsonNode bridge) {
    if (isClaimed(bridge)) {
      return true;
    }
    for (JsonNode container : containers(name(bridge))) {
      boolean ended =
          container.path("Labels").has(ContainerCreateRequest.LABEL + "task.id")
              && Set.of("exited", "dead").contains(container.path("State").asText());
      if (!ended) {
        return true;
      }
    }
    return false;
  }

  private boolean remove(String id) {
    try {
      api.delete("/networks/" + id);
      return true;
    } catch (ApiException e) {
      return e.status() == 404;
    }
  }

  /** Lists all containers on a network, including stopped ones. */
  JsonNode containers(String network) {
    return api.get("/containers/json?all=1&filters=" + filter("network", network));
  }

  private JsonNode find(String key, String value) {
    return api.get("/networks?filters=" + filter(key, value));
  }

  static String filter(String key, String value) {
    ObjectNode filter = EngineApi.JSON.createObjectNode();
    ContainerCreateRequest.strings(filter, key, List.of(value));
    return EngineApi.escape(filter.toString());
  }
}
