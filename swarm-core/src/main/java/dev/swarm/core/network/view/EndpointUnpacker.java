package dev.swarm.core.network.view;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.v1.PackedEndpoints;
import dev.swarm.v1.PackedEndpoints.Flag;
import dev.swarm.v1.PackedEndpoints.NameCode;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the endpoints that {@link EndpointPacker} has written. */
final class EndpointUnpacker {
  private static final int SHORT_CONTAINER_ID_BYTES = 6;

  private final NetworkState known;
  private final Optional<NetworkState> base;
  private final List<String> tasks = new ArrayList<>();
  private final Iterator<Integer> flagSets;
  private final Iterator<Integer> addresses;
  private final Iterator<Long> hardwareAddresses;
  private final Iterator<String> nodes;
  private final Iterator<String> services;
  private final Iterator<Integer> nameCodes;
  private final Iterator<String> nameTexts;
  private final Iterator<Integer> slots;
  private final ByteBuffer containerIds;
  private int lastAddress;
  private int lastSlot;

  private EndpointUnpacker(
      PackedEndpoints packed, NetworkState known, Optional<NetworkState> base) {
    this.known = known;
    this.base = base;
    tasks.addAll(IdColumn.read(packed.getKnownTasks(), known.endpoints().keys(), TaskId::value));
    tasks.addAll(
        IdColumn.read(packed.getNewTasks(), EndpointModel.siblings(base).keys(), TaskId::value));
    flagSets = packed.getFlagsList().iterator();
    addresses = packed.getAddressesList().iterator();
    hardwareAddresses = packed.getHardwareAddressesList().iterator();
    nodes = IdColumn.read(packed.getNodes(), known.nodes().keys(), NodeId::value).iterator();
    services =
        IdColumn.read(packed.getServices(), known.services().keys(), ServiceId::value).iterator();
    nameCodes = packed.getNameCodesList().iterator();
    nameTexts = packed.getNameTextsList().iterator();
    slots = packed.getSlotsList().iterator();
    containerIds = packed.getContainerIds().asReadOnlyByteBuffer();
  }

  /**
   * Takes the same states as the packer.
   *
   * @throws IllegalArgumentException if the message is damaged, or was written for other states
   */
  static SortedMap<TaskId, Optional<NetworkEndpoint>> unpack(
      PackedEndpoints packed, NetworkState known, Optional<NetworkState> base) {
    try {
      return new EndpointUnpacker(packed, known, base).all();
    } catch (NoSuchElementException | IndexOutOfBoundsException | BufferUnderflowException e) {
      throw new IllegalArgumentException(
          "the endpoints in a network state update refer to a missing value", e);
    }
  }

  private SortedMap<TaskId, Optional<NetworkEndpoint>> all() {
    SortedMap<TaskId, Optional<NetworkEndpoint>> changes = new TreeMap<>();
    for (String id : tasks) {
      TaskId task = new TaskId(id);
      int flags = flagSets.next();
      changes.put(
          task, has(flags, Flag.REMOVED) ? Optional.empty() : Optional.of(endpoint(task, flags)));
    }
    return changes;
  }

  private static boolean has(int flags, Flag flag) {
    return (flags & flag.getNumber()) != 0;
  }

  private NetworkEndpoint endpoint(TaskId task, int flags) {
    EndpointModel model = EndpointModel.of(task, known, base);
    Ipv4 address =
        has(flags, Flag.HAS_ADDRESS) ? nextAddress() : model.previous().orElseThrow().address();
    Optional<MacAddress> given =
        has(flags, Flag.HAS_HARDWARE_ADDRESS)
            ? Optional.of(new MacAddress(hardwareAddresses.next()))
            : Optional.empty();
    boolean hasOwner = has(flags, Flag.HAS_OWNER);
    NodeId node = hasOwner ? new NodeId(nodes.next()) : model.owner().orElseThrow().node();
    ServiceId service =
        hasOwner ? new ServiceId(services.next()) : model.owner().orElseThrow().service();
    List<String> knownNames = model.names();
    List<String> names = nextNames(task, node, service, knownNames);
    List<String> aliases = nextNames(task, node, service, knownNames);
    return new NetworkEndpoint(
        task,
        address,
        given,
        node,
        service,
        names,
        aliases,
        has(flags, Flag.DRAINING),
        has(flags, Flag.HEALTHY));
  }

  private Ipv4 nextAddress() {
    lastAddress += addresses.next();
    return new Ipv4(lastAddress);
  }

  private List<String> nextNames(
      TaskId task, NodeId node, ServiceId service, List<String> knownNames) {
    List<String> names = new ArrayList<>();
    for (int code = nameCodes.next(); code != NameCode.END_VALUE; code = nameCodes.next()) {
      names.add(
          switch (code) {
            case NameCode.TEXT_VALUE -> nameTexts.next();
            case NameCode.CONTAINER_ID_VALUE -> nextContainerId();
            case NameCode.TASK_NAME_VALUE ->
                TaskDnsNames.taskName(
                    known.services().find(service).orElseThrow(), nextSlot(), node, task);
            default -> knownNames.get(code - NameCode.FIRST_KNOWN_VALUE);
          });
    }
    return names;
  }

  private String nextContainerId() {
    byte[] id = new byte[SHORT_CONTAINER_ID_BYTES];
    containerIds.get(id);
    return HexFormat.of().formatHex(id);
  }

  private int nextSlot() {
    lastSlot += slots.next();
    return lastSlot;
  }
}
