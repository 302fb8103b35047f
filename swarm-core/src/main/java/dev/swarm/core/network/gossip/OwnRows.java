package dev.swarm.core.network.gossip;

import dev.swarm.core.Sha256;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.MacAddress;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkService;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.PublishedPort;
import docker.libnetwork.v1.IngressPort;
import docker.libnetwork.v1.PeerRow;
import docker.libnetwork.v1.ServiceRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Builds the entries that this node gossips in Docker's NetworkDB: its overlay addresses and its
 * containers' addresses and DNS names. Docker Engine mishandles updated entries, so a key is never
 * reused for another endpoint or after a restart.
 */
public final class OwnRows {
  private static final String NO_ADDRESS = "<nil>";

  private final NetworkState state;
  private final NetworkNode self;
  private final String member;
  private final List<TableRow> rows = new ArrayList<>();

  private OwnRows(NetworkState state, NetworkNode self, String member) {
    this.state = state;
    this.self = self;
    this.member = member;
  }

  /**
   * Returns the NetworkDB entries that this node gossips, by overlay network ID.
   *
   * @param member this node's name in the gossip
   * @param everywhere whether to include networks without a known Docker Engine node
   */
  public static SortedMap<String, List<TableRow>> of(
      NetworkView view, NodeId node, String member, boolean everywhere) {
    SortedMap<String, List<TableRow>> all = new TreeMap<>();
    view.networks()
        .forEach((id, state) ->
            state
                .nodes()
                .find(node)
                .filter(NetworkNode::isReachable)
                .filter(networkNode ->
                    everywhere || state.nodes().values().stream().anyMatch(NetworkNode::stock))
                .ifPresent(self -> all.put(id, new OwnRows(state, self, member).all())));
    return all;
  }

  private List<TableRow> all() {
    self.address().ifPresent(address -> peer(key(address.toString()), address));
    List<NetworkEndpoint> here =
        state.endpoints().values().stream()
            .filter(endpoint -> endpoint.node().equals(self.id()))
            .toList();
    here.forEach(endpoint -> peer(key(endpoint), endpoint.address()));
    if (state.shape().ingress()) {
      here.stream()
          .filter(NetworkEndpoint::healthy)
          .collect(
              Collectors.toMap(
                  NetworkEndpoint::service,
                  NetworkEndpoint::serves,
                  Boolean::logicalOr,
                  TreeMap::new))
          .forEach(this::ports);
    } else {
      here.stream().filter(NetworkEndpoint::healthy).forEach(this::named);
    }
    return rows;
  }

  private void peer(String key, Ipv4 address) {
    PeerRow row =
        PeerRow.newBuilder()
            .setEndpointIp(state.shape().withLength(address).toString())
            .setEndpointMac(MacAddress.of(address).toString())
            .setTunnelEndpointIp(self.tunnelEndpoint().toString())
            .build();
    rows.add(new TableRow(TableRow.PEERS, key, row.toByteString()));
  }

  private void named(NetworkEndpoint endpoint) {
    Optional<NetworkService> service = state.services().find(endpoint.service());
    boolean alone = endpoint.service().equals(ServiceId.NONE);
    if (alone ? endpoint.draining() : service.isEmpty()) {
      return; // only a known service's task can be published as disabled
    }
    ServiceRow.Builder row =
        ServiceRow.newBuilder()
            .setName(endpoint.names().stream().findFirst().orElse(endpoint.task().value()))
            .setVirtualIp(NO_ADDRESS)
            .addAllTaskAliases(endpoint.names().stream().skip(1).toList())
            .setEndpointIp(endpoint.address().toString());
    service.ifPresentOrElse(
        of -> name(row, of).addAllAliases(endpoint.aliases()),
        () -> row.addAllTaskAliases(endpoint.aliases()));
    add(key(endpoint), row, endpoint.draining());
  }

  /**
   * Adds a gossip entry that makes Docker Engine nodes send a service's routing mesh traffic to
   * this node for forwarding, because the local tasks do not listen on the published port.
   *
   * @param serves whether a local task accepts new connections
   */
  private void ports(ServiceId id, boolean serves) {
    if (self.address().isEmpty()) {
      return;
    }
    state
        .services()
        .find(id)
        .filter(service -> service.ports().stream().anyMatch(OwnRows::isOnAllAddresses))
        .ifPresent(service -> {
          ServiceRow.Builder row =
              name(ServiceRow.newBuilder(), service)
                  .setName(service.name() + "." + self.id())
                  .setEndpointIp(self.address().get().toString());
          service.ports().stream()
              .filter(OwnRows::isOnAllAddresses)
              .forEach(port -> row.addIngressPorts(port(port)));
          add(key(service + " " + self.address().get()), row, !serves);
        });
  }

  /**
   * Whether the port is published on all host IPs. Other ports must not be gossiped: an entry
   * cannot carry the IP, so Docker Engine would open them on every address.
   */
  private static boolean isOnAllAddresses(PublishedPort port) {
    return port.hostAddress().isEmpty();
  }

  private static ServiceRow.Builder name(ServiceRow.Builder row, NetworkService service) {
    return row.setServiceName(service.name())
        .setServiceId(service.id().value())
        .setVirtualIp(service.virtualIp().map(Ipv4::toString).orElse(NO_ADDRESS));
  }

  private static IngressPort port(PublishedPort port) {
    return IngressPort.newBuilder()
        .setProtocol(
            switch (port.transport()) {
              case TCP -> IngressPort.Protocol.TCP;
              case UDP -> IngressPort.Protocol.UDP;
              case SCTP -> IngressPort.Protocol.SCTP;
            })
        .setTargetPort(port.target())
        .setPublishedPort(port.published())
        .build();
  }

  private void add(String key, ServiceRow.Builder row, boolean disabled) {
    rows.add(
        new TableRow(
            TableRow.SERVICES, key, row.setServiceDisabled(disabled).build().toByteString()));
  }

  private String key(NetworkEndpoint endpoint) {
    return key(endpoint.task() + " " + endpoint.address());
  }

  /**
   * Returns a NetworkDB key in Docker Engine's format, 64 hex digits: a hash of the network ID,
   * this member's name and the given text.
   */
  private String key(String about) {
    String whole = state.shape().id() + " " + member + " " + about;
    return Sha256.hex(whole);
  }
}
