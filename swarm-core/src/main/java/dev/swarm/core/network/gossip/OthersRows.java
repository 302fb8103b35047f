package dev.swarm.core.network.gossip;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.MacAddress;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkService;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.core.network.view.PublishedPort.Transport;
import dev.swarm.core.store.Table;
import docker.libnetwork.v1.IngressPort;
import docker.libnetwork.v1.PeerRow;
import docker.libnetwork.v1.ServiceRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Adds remote endpoints from gossip to this node's view of an overlay network. Used when the
 * managers do not supply remote endpoints. Endpoints that are already in the view take precedence.
 * Every peer is recorded as a Docker Engine node, because gossip does not say which software a node
 * runs.
 */
public final class OthersRows {
  // IDs become nftables names, and gossiped values are untrusted.
  private static final Pattern ID = Pattern.compile("[0-9A-Za-z]{1,64}");
  private static final Pattern NAME = Pattern.compile("[0-9A-Za-z_][0-9A-Za-z_.-]{0,254}");
  private static final int PORT_MAX = 65_535;

  private final NetworkState own;
  private final IpAddress here;
  private final Set<Ipv4> taken = new HashSet<>();
  private final Map<Ipv4, PeerLocation> locations = new TreeMap<>();
  private final Table.Builder<TaskId, NetworkEndpoint> endpoints;
  private final Table.Builder<ServiceId, NetworkService> services;
  private final Table.Builder<NodeId, NetworkNode> nodes;

  /**
   * How to reach an overlay IP address on another node: that node's data path address, and the MAC
   * address unless it is derived from the IP.
   */
  private record PeerLocation(IpAddress host, Optional<MacAddress> given) {}

  private OthersRows(NetworkState own, NetworkNode self) {
    this.own = own;
    here = self.tunnelEndpoint();
    own.nodes().values().forEach(node -> node.address().ifPresent(taken::add));
    own.endpoints().values().forEach(endpoint -> taken.add(endpoint.address()));
    endpoints = own.endpoints().edit();
    services = own.services().edit();
    nodes = own.nodes().edit();
  }

  /**
   * Returns {@code own} plus the endpoints, services and nodes in the gossip entries.
   *
   * @param own the trusted state: at least {@code self} and its tasks
   * @param rows the other members' entries, oldest first
   */
  public static NetworkState in(NetworkState own, NodeId self, List<TableRow> rows) {
    Optional<NetworkNode> node = own.nodes().find(self);
    return node.isEmpty() ? own : new OthersRows(own, node.get()).with(rows);
  }

  /**
   * Returns the local network state {@code own} plus the remote endpoints from the last known
   * state, {@code before}. Used until the first gossip sync, such as after a restart.
   */
  public static NetworkState as(NetworkState own, NetworkState before) {
    Table.Builder<TaskId, NetworkEndpoint> endpoints = own.endpoints().edit();
    Set<Ipv4> taken = new HashSet<>();
    own.endpoints().values().forEach(endpoint -> taken.add(endpoint.address()));
    before.endpoints().values().stream()
        .filter(endpoint ->
            !own.nodes().contains(endpoint.node()) && !taken.contains(endpoint.address()))
        .forEach(endpoint -> endpoints.put(endpoint.task(), endpoint));
    return new NetworkState(
        own.shape(),
        endpoints.build(),
        and(own.services(), before.services()),
        and(own.nodes(), before.nodes()));
  }

  private static <K, V> Table<K, V> and(Table<K, V> first, Table<K, V> second) {
    Table.Builder<K, V> both = first.edit();
    second.entries().stream()
        .filter(entry -> !first.contains(entry.getKey()))
        .forEach(entry -> both.put(entry.getKey(), entry.getValue()));
    return both.build();
  }

  private NetworkState with(List<TableRow> rows) {
    rows.stream().filter(row -> row.table().equals(TableRow.PEERS)).forEach(this::addLocation);
    Set<Ipv4> withoutServiceEntry = new TreeSet<>(locations.keySet());
    for (TableRow row : rows) {
      if (row.table().equals(TableRow.SERVICES)) {
        named(row).ifPresent(withoutServiceEntry::remove);
      }
    }
    // An unnamed address is a load balancer or a container that is not ready: reachable, but no
    // backend.
    for (Ipv4 address : withoutServiceEntry) {
      add(new TaskId(address.toString()), address, ServiceId.NONE, List.of(), List.of(), false);
    }
    for (PeerLocation peerLocation : locations.values()) {
      NodeId node = idOf(peerLocation);
      nodes.put(node, new NetworkNode(node, peerLocation.host(), Optional.empty(), true));
    }
    return new NetworkState(own.shape(), endpoints.build(), services.build(), nodes.build());
  }

  /**
   * Makes up a node ID from a peer's data path address: gossip has no node IDs, and member names
   * change at each start.
   */
  private static NodeId idOf(PeerLocation peerLocation) {
    return new NodeId(peerLocation.host().toString());
  }

  private void addLocation(TableRow row) {
    try {
      PeerRow peer = PeerRow.parseFrom(row.value());
      Optional<Ipv4> address =
          Ipv4Prefix.parse(peer.getEndpointIp()).map(Ipv4Prefix::address).filter(this::isFree);
      Optional<IpAddress> host =
          IpAddress.parse(peer.getTunnelEndpointIp())
              .filter(at -> at.isHost() && !at.equals(here)); // left by this node before a restart
      if (address.isPresent() && host.isPresent()) {
        MacAddress byRule = MacAddress.of(address.get());
        Optional<MacAddress> given =
            MacAddress.parse(peer.getEndpointMac())
                .filter(mac -> mac.isOfOne() && !mac.equals(byRule));
        locations.put(address.get(), new PeerLocation(host.get(), given));
      }
    } catch (InvalidProtocolBufferException e) {
      return; // ignore a malformed entry
    }
  }

  private boolean isFree(Ipv4 address) {
    return !taken.contains(address)
        && own.shape().subnets().stream().anyMatch(subnet -> subnet.contains(address));
  }

  /**
   * Adds the container that an entry of NetworkDB's {@code endpoint_table} describes, and returns
   * its overlay address. Returns empty if the entry is malformed or the container's node is
   * unknown.
   */
  private Optional<Ipv4> named(TableRow row) {
    ServiceRow entry;
    try {
      entry = ServiceRow.parseFrom(row.value());
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty();
    }
    Optional<Ipv4> address = Ipv4.parse(entry.getEndpointIp()).filter(locations::containsKey);
    address.ifPresent(at -> named(row.key(), at, entry));
    return address;
  }

  private void named(String key, Ipv4 address, ServiceRow entry) {
    boolean alone = !ID.matcher(entry.getServiceId()).matches();
    List<String> names = new ArrayList<>(List.of(entry.getName()));
    names.addAll(alone ? List.of() : entry.getTaskAliasesList());
    add(
        new TaskId(key),
        address,
        alone ? ServiceId.NONE : new ServiceId(entry.getServiceId()),
        names,
        alone ? entry.getTaskAliasesList() : entry.getAliasesList(),
        !entry.getServiceDisabled());
    if (!alone && isName(entry.getServiceName())) {
      service(entry);
    }
  }

  private void add(
      TaskId id,
      Ipv4 address,
      ServiceId service,
      List<String> names,
      List<String> aliases,
      boolean serves) {
    PeerLocation peerLocation = Objects.requireNonNull(locations.get(address));
    if (!own.endpoints().contains(id)) {
      endpoints.put(
          id,
          new NetworkEndpoint(
              id,
              address,
              peerLocation.given(),
              idOf(peerLocation),
              service,
              names.stream().filter(OthersRows::isName).toList(),
              aliases.stream().filter(OthersRows::isName).toList(),
              !serves,
              serves));
    }
  }

  private static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  /**
   * Adds a gossiped service, merging the published ports of all its tasks, which can differ during
   * a rolling update. In a conflict, the local tasks' ports win, then the newest gossip entry.
   */
  private void service(ServiceRow entry) {
    ServiceId id = new ServiceId(entry.getServiceId());
    Optional<NetworkService> assigned = own.services().find(id);
    Map<String, PublishedPort> ports = new TreeMap<>();
    Optional.ofNullable(services.get(id)).ifPresent(known -> put(known.ports(), ports));
    if (own.shape().ingress()) {
      put(
          entry.getIngressPortsList().stream().flatMap(port -> port(port).stream()).toList(),
          ports);
    }
    assigned.ifPresent(known -> put(known.ports(), ports));
    services.put(
        id,
        new NetworkService(
            id,
            assigned.map(NetworkService::name).orElse(entry.getServiceName()),
            assigned
                .map(NetworkService::virtualIp)
                .orElse(Ipv4.parse(entry.getVirtualIp()).filter(this::isFree)),
            List.copyOf(ports.values()),
            assigned.filter(NetworkService::stopped).isPresent()));
  }

  private static void put(List<PublishedPort> more, Map<String, PublishedPort> ports) {
    for (PublishedPort port : more) {
      String key = port.transport().word() + port.published();
      // A host address replaces the gossiped port of an older task, which was on every address.
      ports.remove(key);
      ports.put(key + port.hostAddress().map(address -> "@" + address).orElse(""), port);
    }
  }

  private static Optional<PublishedPort> port(IngressPort port) {
    Optional<Transport> transport =
        switch (port.getProtocol()) {
          case TCP -> Optional.of(Transport.TCP);
          case UDP -> Optional.of(Transport.UDP);
          case SCTP -> Optional.of(Transport.SCTP);
          case UNRECOGNIZED -> Optional.empty();
        };
    return isPort(port.getPublishedPort()) && isPort(port.getTargetPort())
        ? transport.map(of -> new PublishedPort(of, port.getPublishedPort(), port.getTargetPort()))
        : Optional.empty();
  }

  private static boolean isPort(int number) {
    return number > 0 && number <= PORT_MAX;
  }
}
