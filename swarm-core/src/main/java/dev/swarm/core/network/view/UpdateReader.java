package dev.swarm.core.network.view;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.view.PublishedPort.Transport;
import dev.swarm.v1.EndpointRecord;
import dev.swarm.v1.NetworkDescription;
import dev.swarm.v1.NetworkPiece;
import dev.swarm.v1.NetworkUpdate;
import dev.swarm.v1.NodeRecord;
import dev.swarm.v1.PackedEndpoints;
import dev.swarm.v1.PortRecord;
import dev.swarm.v1.ServiceRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reassembles an update of a node's overlay networks from the protobuf messages into which {@link
 * UpdateWriter} split it.
 */
public final class UpdateReader {
  private static final int PORT_MAX = 65_535;

  private SortedMap<String, PartialUpdate> collected = new TreeMap<>();

  private static final class PartialUpdate {
    boolean fullState;
    boolean gone;
    Optional<NetworkShape> shape = Optional.empty();
    final SortedMap<TaskId, Optional<NetworkEndpoint>> endpoints = new TreeMap<>();
    final SortedMap<ServiceId, Optional<NetworkService>> services = new TreeMap<>();
    final SortedMap<NodeId, Optional<NetworkNode>> nodes = new TreeMap<>();
    ByteString packed = ByteString.EMPTY;

    /** The network's state after the pieces so far, if it has been computed. */
    Optional<NetworkState> reached = Optional.empty();
  }

  /**
   * Adds a message, and returns the complete change once the last message has arrived.
   *
   * @param known the result of the stream's earlier changes, to which packed endpoints refer
   * @throws IllegalArgumentException if the update is invalid
   */
  public Optional<ViewChange> take(NetworkUpdate message, NetworkView known) {
    for (NetworkPiece piece : UpdateCompression.pieces(message)) {
      PartialUpdate into =
          collected.computeIfAbsent(piece.getNetworkId(), key -> new PartialUpdate());
      collect(piece, into);
      if (!into.packed.isEmpty() && !piece.getPackedContinues()) {
        unpack(piece.getNetworkId(), into, known);
      }
    }
    if (!message.getEnd()) {
      return Optional.empty();
    }
    SortedMap<String, ViewChange.News> news = new TreeMap<>();
    collected.forEach((id, all) -> news.put(id, news(id, all)));
    collected = new TreeMap<>();
    return Optional.of(new ViewChange(message.getIndex(), news));
  }

  /**
   * Returns the state that a sequence of messages builds.
   *
   * @throws IllegalArgumentException if an update is invalid
   */
  public static NetworkView view(List<NetworkUpdate> messages) {
    UpdateReader reader = new UpdateReader();
    NetworkView view = NetworkView.EMPTY;
    for (NetworkUpdate message : messages) {
      view = reader.take(message, view).map(view::apply).orElse(view);
    }
    return view;
  }

  private void unpack(String id, PartialUpdate into, NetworkView known) {
    PackedEndpoints packed;
    try {
      packed = PackedEndpoints.parseFrom(into.packed);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("the endpoints in a network state update are damaged", e);
    }
    into.packed = ByteString.EMPTY;
    Optional<NetworkState> base =
        Optional.of(packed.getBaseNetworkId())
            .filter(other -> !other.isEmpty())
            .map(other -> reached(other, known));
    into.endpoints.putAll(EndpointUnpacker.unpack(packed, reached(id, known), base));
    into.reached = Optional.empty();
  }

  /** Returns a network's state after the pieces so far. */
  private NetworkState reached(String id, NetworkView known) {
    PartialUpdate partial = collected.getOrDefault(id, new PartialUpdate());
    if (partial.reached.isEmpty()) {
      partial.reached =
          NetworkView.after(Optional.ofNullable(known.networks().get(id)), news(id, partial));
    }
    return partial.reached.orElseThrow(() ->
        new IllegalArgumentException("a network state update refers to the unknown network " + id));
  }

  private static void collect(NetworkPiece piece, PartialUpdate into) {
    into.reached = Optional.empty();
    into.packed = into.packed.concat(piece.getPackedEndpoints());
    into.fullState |= piece.getAnew();
    into.gone |= piece.getGone();
    if (piece.hasDescription()) {
      into.shape = Optional.of(shape(piece.getNetworkId(), piece.getDescription()));
    }
    for (EndpointRecord endpoint : piece.getEndpointsList()) {
      into.endpoints.put(new TaskId(endpoint.getTaskId()), Optional.of(endpoint(endpoint)));
    }
    for (ServiceRecord service : piece.getServicesList()) {
      into.services.put(new ServiceId(service.getServiceId()), Optional.of(service(service)));
    }
    for (NodeRecord node : piece.getNodesList()) {
      into.nodes.put(new NodeId(node.getNodeId()), Optional.of(node(node)));
    }
    for (String task : piece.getRemovedTasksList()) {
      into.endpoints.put(new TaskId(task), Optional.empty());
    }
    for (String service : piece.getRemovedServicesList()) {
      into.services.put(new ServiceId(service), Optional.empty());
    }
    for (String node : piece.getRemovedNodesList()) {
      into.nodes.put(new NodeId(node), Optional.empty());
    }
  }

  private static ViewChange.News news(String id, PartialUpdate all) {
    if (!all.packed.isEmpty()) {
      throw new IllegalArgumentException("the endpoints in a network state update are incomplete");
    }
    if (all.gone) {
      return new ViewChange.Gone();
    }
    NetworkChange change = new NetworkChange(all.shape, all.endpoints, all.services, all.nodes);
    if (!all.fullState) {
      return new ViewChange.Changed(change);
    }
    NetworkShape shape =
        all.shape.orElseThrow(() ->
            new IllegalArgumentException(
                "network " + id + " is sent in a network state update without its configuration"));
    return new ViewChange.Whole(NetworkState.of(shape).apply(change));
  }

  private static NetworkShape shape(String id, NetworkDescription description) {
    List<Ipv4Prefix> subnets = new ArrayList<>();
    description
        .getSubnetsList()
        .forEach(prefix ->
            subnets.add(new Ipv4Prefix(new Ipv4(prefix.getAddress()), prefix.getLength())));
    return new NetworkShape(
        id,
        description.getName(),
        subnets,
        description.getVxlan(),
        description.getMtu() == 0 ? OptionalInt.empty() : OptionalInt.of(description.getMtu()),
        description.getIngress(),
        description.getInternal(),
        description.getEncrypted());
  }

  private static NetworkEndpoint endpoint(EndpointRecord record) {
    return new NetworkEndpoint(
        new TaskId(record.getTaskId()),
        new Ipv4(record.getAddress()),
        Optional.of(record.getHardwareAddress()).filter(bits -> bits != 0).map(MacAddress::new),
        new NodeId(record.getNodeId()),
        new ServiceId(record.getServiceId()),
        record.getNamesList(),
        record.getAliasesList(),
        record.getDraining(),
        record.getHealthy());
  }

  private static NetworkService service(ServiceRecord record) {
    List<PublishedPort> ports = new ArrayList<>();
    for (PortRecord port : record.getPortsList()) {
      ports.add(port(port, Optional.empty()));
    }
    for (PortRecord port : record.getRestrictedPortsList()) {
      ports.add(port(port, Optional.of(new Ipv4(port.getHostAddress()))));
    }
    return new NetworkService(
        new ServiceId(record.getServiceId()),
        record.getName(),
        address(record.getVirtualIp()),
        ports,
        record.getStopped());
  }

  private static Transport transport(PortRecord port) {
    return switch (port.getTransport()) {
      case TCP -> Transport.TCP;
      case UDP -> Transport.UDP;
      case SCTP -> Transport.SCTP;
      case UNRECOGNIZED ->
          throw new IllegalArgumentException(
              "a published port in a network state update has an unknown protocol");
    };
  }

  private static PublishedPort port(PortRecord port, Optional<Ipv4> hostAddress) {
    return new PublishedPort(
        transport(port), port(port.getPublished()), port(port.getTarget()), hostAddress);
  }

  private static int port(int number) {
    if (number < 1 || number > PORT_MAX) {
      throw new IllegalArgumentException("not a port: " + number);
    }
    return number;
  }

  private static Optional<Ipv4> address(int bits) {
    return bits == 0 ? Optional.empty() : Optional.of(new Ipv4(bits));
  }

  private static NetworkNode node(NodeRecord record) {
    return new NetworkNode(
        new NodeId(record.getNodeId()),
        IpAddress.of(record.getDataPathV6().toByteArray()).orElse(new Ipv4(record.getDataPath())),
        address(record.getAddress()),
        record.getStock());
  }
}
