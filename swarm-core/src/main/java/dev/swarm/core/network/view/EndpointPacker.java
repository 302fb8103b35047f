package dev.swarm.core.network.view;

import static dev.swarm.v1.PackedEndpoints.Flag.DRAINING_VALUE;
import static dev.swarm.v1.PackedEndpoints.Flag.HAS_ADDRESS_VALUE;
import static dev.swarm.v1.PackedEndpoints.Flag.HAS_HARDWARE_ADDRESS_VALUE;
import static dev.swarm.v1.PackedEndpoints.Flag.HAS_OWNER_VALUE;
import static dev.swarm.v1.PackedEndpoints.Flag.HEALTHY_VALUE;
import static dev.swarm.v1.PackedEndpoints.Flag.REMOVED_VALUE;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.v1.PackedEndpoints;
import dev.swarm.v1.PackedEndpoints.NameCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes a network's changed endpoints as {@link PackedEndpoints}. */
final class EndpointPacker {
  private static final Pattern SHORT_CONTAINER_ID = Pattern.compile("[0-9a-f]{12}");
  private static final Pattern SLOT = Pattern.compile("\\.([0-9]{1,9})\\.[^.]*$");

  private final NetworkState known;
  private final Optional<NetworkState> base;
  private final PackedEndpoints.Builder packed = PackedEndpoints.newBuilder();
  private final List<NodeId> nodes = new ArrayList<>();
  private final List<ServiceId> services = new ArrayList<>();
  private final ByteString.Output containerIds = ByteString.newOutput();
  private int lastAddress;
  private int lastSlot;

  private EndpointPacker(NetworkState known, Optional<NetworkState> base) {
    this.known = known;
    this.base = base;
  }

  /**
   * @param known the receiver's state of the network: the old endpoints, with the new services and
   *     nodes
   * @param base the receiver's state of another network, which may have the same tasks
   */
  static PackedEndpoints pack(
      SortedMap<TaskId, Optional<NetworkEndpoint>> changes,
      NetworkState known,
      Optional<NetworkState> base) {
    return new EndpointPacker(known, base).pack(changes);
  }

  private PackedEndpoints pack(SortedMap<TaskId, Optional<NetworkEndpoint>> changes) {
    List<TaskId> knownTasks = new ArrayList<>();
    List<NetworkEndpoint> added = new ArrayList<>();
    for (Map.Entry<TaskId, Optional<NetworkEndpoint>> change : changes.entrySet()) {
      if (known.endpoints().contains(change.getKey())) {
        knownTasks.add(change.getKey());
        change.getValue().ifPresentOrElse(this::add, () -> packed.addFlags(REMOVED_VALUE));
      } else {
        change.getValue().ifPresent(added::add);
      }
    }
    // Addresses are allocated in sequence, so their differences compress to almost nothing.
    added.sort(Comparator.comparingInt(endpoint -> endpoint.address().bits()));
    added.forEach(this::add);

    List<TaskId> newTasks = added.stream().map(NetworkEndpoint::task).toList();
    return packed
        .setBaseNetworkId(base.map(state -> state.shape().id()).orElse(""))
        .setKnownTasks(IdColumn.write(knownTasks, known.endpoints().keys(), TaskId::value))
        .setNewTasks(IdColumn.write(newTasks, EndpointModel.siblings(base).keys(), TaskId::value))
        .setNodes(IdColumn.write(nodes, known.nodes().keys(), NodeId::value))
        .setServices(IdColumn.write(services, known.services().keys(), ServiceId::value))
        .setContainerIds(containerIds.toByteString())
        .build();
  }

  private void add(NetworkEndpoint endpoint) {
    EndpointModel model = EndpointModel.of(endpoint.task(), known, base);
    int flags =
        (endpoint.draining() ? DRAINING_VALUE : 0) | (endpoint.healthy() ? HEALTHY_VALUE : 0);
    if (model.previous().filter(old -> old.address().equals(endpoint.address())).isEmpty()) {
      flags |= HAS_ADDRESS_VALUE;
      packed.addAddresses(endpoint.address().bits() - lastAddress);
      lastAddress = endpoint.address().bits();
    }
    if (endpoint.given().isPresent()) {
      flags |= HAS_HARDWARE_ADDRESS_VALUE;
      packed.addHardwareAddresses(endpoint.given().get().bits());
    }
    if (model.owner().filter(other -> hasSameOwner(endpoint, other)).isEmpty()) {
      flags |= HAS_OWNER_VALUE;
      nodes.add(endpoint.node());
      services.add(endpoint.service());
    }
    packed.addFlags(flags);
    List<String> knownNames = model.names();
    for (List<String> names : List.of(endpoint.names(), endpoint.aliases())) {
      names.forEach(name -> packed.addNameCodes(addName(name, endpoint, knownNames)));
      packed.addNameCodes(NameCode.END_VALUE);
    }
  }

  private static boolean hasSameOwner(NetworkEndpoint one, NetworkEndpoint other) {
    return one.node().equals(other.node()) && one.service().equals(other.service());
  }

  /** Writes the name's value, if it needs one, and returns its code. */
  private int addName(String name, NetworkEndpoint endpoint, List<String> knownNames) {
    int position = knownNames.indexOf(name);
    if (position >= 0) {
      return NameCode.FIRST_KNOWN_VALUE + position;
    }
    if (SHORT_CONTAINER_ID.matcher(name).matches()) {
      byte[] id = HexFormat.of().parseHex(name);
      containerIds.write(id, 0, id.length);
      return NameCode.CONTAINER_ID_VALUE;
    }
    Matcher number = SLOT.matcher(name);
    int slot = number.find() ? Integer.parseInt(number.group(1)) : 0;
    NetworkService service = known.services().get(endpoint.service());
    if (service != null
        && name.equals(TaskDnsNames.taskName(service, slot, endpoint.node(), endpoint.task()))) {
      packed.addSlots(slot - lastSlot);
      lastSlot = slot;
      return NameCode.TASK_NAME_VALUE;
    }
    packed.addNameTexts(name);
    return NameCode.TEXT_VALUE;
  }
}
