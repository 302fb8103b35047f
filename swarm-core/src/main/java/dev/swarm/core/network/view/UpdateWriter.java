package dev.swarm.core.network.view;

import com.google.protobuf.ByteString;
import dev.swarm.core.store.Table;
import dev.swarm.v1.EndpointRecord;
import dev.swarm.v1.NetworkDescription;
import dev.swarm.v1.NetworkPiece;
import dev.swarm.v1.NetworkUpdate;
import dev.swarm.v1.NodeRecord;
import dev.swarm.v1.PortRecord;
import dev.swarm.v1.Prefix;
import dev.swarm.v1.ServiceRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Splits changes to a node's overlay networks into protobuf messages of limited size. */
public final class UpdateWriter {
  /** The maximum number of endpoints, services and nodes in one message. */
  static final int OBJECTS_MAX = 500;

  /** The maximum size of the packed endpoints in one message. */
  static final int PACKED_BYTES_MAX = 64 << 10;

  private final List<NetworkUpdate> messages = new ArrayList<>();
  private NetworkUpdate.Builder open = NetworkUpdate.newBuilder();
  private NetworkPiece.Builder piece = NetworkPiece.newBuilder();
  private int objects;

  private UpdateWriter() {}

  /** Splits a change into one or more messages, and flags the last one. */
  public static List<NetworkUpdate> write(ViewChange change) {
    UpdateWriter writer = new UpdateWriter();
    change
        .networks()
        .forEach((id, news) -> {
          writer.network(id, news);
          writer.open.addPieces(writer.piece);
        });
    return writer.finish(change.index());
  }

  /**
   * Like {@link #write} for one network and index 0, but with packed endpoints.
   *
   * @param from the receiver's state of the network, which a {@link ViewChange.Changed} requires
   * @param base the receiver's state of another network when it reads these messages
   */
  public static List<NetworkUpdate> writePacked(
      String id, Optional<NetworkState> from, ViewChange.News news, Optional<NetworkState> base) {
    UpdateWriter writer = new UpdateWriter();
    switch (news) {
      case ViewChange.Gone gone -> writer.network(id, gone);
      case ViewChange.Whole(NetworkState state) -> {
        NetworkState known =
            new NetworkState(state.shape(), Table.empty(), state.services(), state.nodes());
        writer.network(id, new ViewChange.Whole(known));
        writer.packed(NetworkChange.between(known, state), known, base);
      }
      case ViewChange.Changed(NetworkChange change) -> {
        NetworkChange rest =
            new NetworkChange(change.shape(), new TreeMap<>(), change.services(), change.nodes());
        writer.network(id, new ViewChange.Changed(rest));
        writer.packed(change, from.orElseThrow().apply(rest), base);
      }
    }
    writer.open.addPieces(writer.piece);
    return writer.finish(0);
  }

  private List<NetworkUpdate> finish(long index) {
    messages.add(open.setEnd(true).build());
    return messages.stream().map(message -> message.toBuilder().setIndex(index).build()).toList();
  }

  private void packed(NetworkChange change, NetworkState known, Optional<NetworkState> base) {
    if (change.endpoints().isEmpty()) {
      return;
    }
    ByteString rest = EndpointPacker.pack(change.endpoints(), known, base).toByteString();
    while (rest.size() > PACKED_BYTES_MAX) {
      piece.setPackedEndpoints(rest.substring(0, PACKED_BYTES_MAX)).setPackedContinues(true);
      nextMessage();
      rest = rest.substring(PACKED_BYTES_MAX);
    }
    piece.setPackedEndpoints(rest);
  }

  private void network(String id, ViewChange.News news) {
    piece = NetworkPiece.newBuilder().setNetworkId(id);
    switch (news) {
      case ViewChange.Gone gone -> piece.setGone(true);
      case ViewChange.Whole whole -> {
        piece.setAnew(true).setDescription(description(whole.state().shape()));
        whole(whole.state());
      }
      case ViewChange.Changed changed -> {
        changed.change().shape().ifPresent(shape -> piece.setDescription(description(shape)));
        changed(changed.change());
      }
    }
  }

  private void whole(NetworkState state) {
    state.endpoints().values().stream()
        .sorted(Comparator.comparing(NetworkEndpoint::task))
        .forEach(endpoint -> object(into -> into.addEndpoints(record(endpoint))));
    state.services().values().stream()
        .sorted(Comparator.comparing(NetworkService::id))
        .forEach(service -> object(into -> into.addServices(record(service))));
    state.nodes().values().stream()
        .sorted(Comparator.comparing(NetworkNode::id))
        .forEach(node -> object(into -> into.addNodes(record(node))));
  }

  private void changed(NetworkChange change) {
    each(
        change.endpoints(),
        (into, endpoint) -> into.addEndpoints(record(endpoint)),
        (into, task) -> into.addRemovedTasks(task.value()));
    each(
        change.services(),
        (into, service) -> into.addServices(record(service)),
        (into, service) -> into.addRemovedServices(service.value()));
    each(
        change.nodes(),
        (into, node) -> into.addNodes(record(node)),
        (into, node) -> into.addRemovedNodes(node.value()));
  }

  private <K, V> void each(
      SortedMap<K, Optional<V>> changes,
      BiConsumer<NetworkPiece.Builder, V> put,
      BiConsumer<NetworkPiece.Builder, K> remove) {
    changes.forEach((key, value) ->
        value.ifPresentOrElse(
            present -> object(into -> put.accept(into, present)),
            () -> object(into -> remove.accept(into, key))));
  }

  private void object(Consumer<NetworkPiece.Builder> add) {
    if (objects == OBJECTS_MAX) {
      nextMessage();
    }
    objects++;
    add.accept(piece);
  }

  private void nextMessage() {
    String id = piece.getNetworkId();
    messages.add(open.addPieces(piece).build());
    open = NetworkUpdate.newBuilder();
    piece = NetworkPiece.newBuilder().setNetworkId(id);
    objects = 0;
  }

  private static NetworkDescription description(NetworkShape shape) {
    NetworkDescription.Builder description =
        NetworkDescription.newBuilder()
            .setName(shape.name())
            .setVxlan(shape.vxlan())
            .setMtu(shape.mtu().orElse(0))
            .setIngress(shape.ingress())
            .setInternal(shape.internal())
            .setEncrypted(shape.encrypted());
    for (Ipv4Prefix subnet : shape.subnets()) {
      description.addSubnets(
          Prefix.newBuilder().setAddress(subnet.address().bits()).setLength(subnet.length()));
    }
    return description.build();
  }

  private static EndpointRecord record(NetworkEndpoint endpoint) {
    return EndpointRecord.newBuilder()
        .setTaskId(endpoint.task().value())
        .setAddress(endpoint.address().bits())
        .setNodeId(endpoint.node().value())
        .setServiceId(endpoint.service().value())
        .addAllNames(endpoint.names())
        .addAllAliases(endpoint.aliases())
        .setDraining(endpoint.draining())
        .setHealthy(endpoint.healthy())
        .setHardwareAddress(endpoint.given().map(MacAddress::bits).orElse(0L))
        .build();
  }

  private static ServiceRecord record(NetworkService service) {
    ServiceRecord.Builder written =
        ServiceRecord.newBuilder()
            .setServiceId(service.id().value())
            .setName(service.name())
            .setStopped(service.stopped())
            .setVirtualIp(service.virtualIp().map(Ipv4::bits).orElse(0));
    for (PublishedPort port : service.ports()) {
      PortRecord.Builder record =
          PortRecord.newBuilder()
              .setTransport(
                  switch (port.transport()) {
                    case TCP -> PortRecord.Transport.TCP;
                    case UDP -> PortRecord.Transport.UDP;
                    case SCTP -> PortRecord.Transport.SCTP;
                  })
              .setPublished(port.published())
              .setTarget(port.target());
      port.hostAddress()
          .ifPresentOrElse(
              address -> written.addRestrictedPorts(record.setHostAddress(address.bits())),
              () -> written.addPorts(record));
    }
    return written.build();
  }

  private static NodeRecord record(NetworkNode node) {
    return NodeRecord.newBuilder()
        .setNodeId(node.id().value())
        .setDataPath(node.dataPath().bits())
        .setDataPathV6(
            node.tunnelEndpoint() instanceof Ipv6 ipv6
                ? ByteString.copyFrom(ipv6.bytes())
                : ByteString.EMPTY)
        .setAddress(node.address().map(Ipv4::bits).orElse(0))
        .setStock(node.stock())
        .build();
  }
}
