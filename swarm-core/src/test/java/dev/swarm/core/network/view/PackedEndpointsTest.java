package dev.swarm.core.network.view;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.Sha256;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.pki.Base36;
import dev.swarm.v1.NetworkUpdate;
import dev.swarm.v1.PackedEndpoints;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PackedEndpointsTest {
  private static final int TASKS = 5000;
  private static final ServiceId WEB = new ServiceId("web");

  private final Random random = new Random(1);
  private final List<NodeId> nodes = Stream.generate(this::id).map(NodeId::new).limit(500).toList();
  private final List<TaskId> tasks =
      Stream.generate(this::id).map(TaskId::new).limit(TASKS).toList();

  private String id() {
    byte[] bytes = new byte[17];
    random.nextBytes(bytes);
    return Base36.encode(bytes, 27).substring(1, 26);
  }

  /** Returns a network with the tasks from position {@code first} to before {@code end}. */
  private NetworkState state(int network, int first, int end, boolean running) {
    TreeMap<TaskId, Optional<NetworkEndpoint>> endpoints = new TreeMap<>();
    for (int i = first; i < end; i++) {
      TaskId task = tasks.get(i);
      List<String> names = new ArrayList<>(List.of("web." + (i + 1) + "." + task));
      if (running) {
        names.add(Sha256.hex(task.value()).substring(0, 12));
      }
      Ipv4 address = new Ipv4((network << 16) + i);
      NodeId node = nodes.get(Math.floorMod(task.hashCode(), nodes.size()));
      endpoints.put(
          task,
          Optional.of(
              new NetworkEndpoint(
                  task, address, node, WEB, names, List.of("www"), false, running)));
    }
    TreeMap<NodeId, Optional<NetworkNode>> attached = new TreeMap<>();
    nodes.forEach(
        id -> attached.put(id, Optional.of(new NetworkNode(id, new Ipv4(1), Optional.empty()))));
    NetworkService web = new NetworkService(WEB, "web", Optional.empty(), List.of());
    return NetworkState.of(RandomNetworkGenerator.shape(network))
        .apply(
            new NetworkChange(
                Optional.empty(),
                endpoints,
                new TreeMap<>(Map.of(WEB, Optional.of(web))),
                attached));
  }

  private static List<NetworkUpdate> write(
      NetworkState from, NetworkState to, Optional<NetworkState> base) {
    return UpdateWriter.writePacked(
        to.shape().id(),
        Optional.of(from),
        new ViewChange.Changed(NetworkChange.between(from, to)),
        base);
  }

  private static NetworkState read(List<NetworkUpdate> messages, NetworkState... known) {
    TreeMap<String, NetworkState> states = new TreeMap<>();
    Stream.of(known).forEach(state -> states.put(state.shape().id(), state));
    NetworkView view = new NetworkView(0, states);
    UpdateReader reader = new UpdateReader();
    for (NetworkUpdate message : messages) {
      view = reader.take(message, view).map(view::apply).orElse(view);
    }
    return Optional.ofNullable(view.networks().get(known[0].shape().id())).orElseThrow();
  }

  /** Returns the bytes for each task that bring two networks from one state to another. */
  private static double bytesEach(List<NetworkState> from, List<NetworkState> to) {
    List<NetworkUpdate> first = write(from.get(0), to.get(0), Optional.empty());
    List<NetworkUpdate> second = write(from.get(1), to.get(1), Optional.of(to.get(0)));
    assertTrue(read(first, from.get(0)).saysTheSameAs(to.get(0)));
    assertTrue(read(second, from.get(1), to.get(0)).saysTheSameAs(to.get(1)));
    return Stream.concat(first.stream(), second.stream())
            .mapToInt(message -> UpdateCompression.compress(message).getSerializedSize())
            .sum()
        / (double) TASKS;
  }

  private List<NetworkState> both(int end, boolean running) {
    return List.of(state(0, 0, end, running), state(1, 0, end, running));
  }

  @Test
  void taskIdAndContainerIdAreSentOnceForTwoNetworks() {
    double assigned = bytesEach(both(0, false), both(TASKS, false));
    double started = bytesEach(both(TASKS, false), both(TASKS, true));
    double removed = bytesEach(both(TASKS, true), both(0, true));

    assertTrue(assigned < 17 + 6, () -> assigned + " bytes");
    assertTrue(started < 6 + 1, () -> started + " bytes");
    assertTrue(removed < 1, () -> removed + " bytes");
  }

  @Test
  void nodeWithAnotherStateRejectsTheNumbers() {
    NetworkState from = state(0, 0, 10, false);
    List<NetworkUpdate> started = write(from, state(0, 0, 10, true), Optional.empty());
    assertThrows(IllegalArgumentException.class, () -> read(started, state(0, 1, 11, false)));

    List<NetworkUpdate> assigned = write(from, state(0, 0, 100, false), Optional.empty());
    NetworkState lacksANode =
        from.apply(
            new NetworkChange(
                Optional.empty(),
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(Map.of(nodes.getFirst(), Optional.empty()))));
    assertThrows(IllegalArgumentException.class, () -> read(assigned, lacksANode));
  }

  @Test
  void updateOfAnUnknownNetworkOrWithAnUnknownBaseIsRejected() {
    NetworkState from = state(1, 0, 0, false);
    NetworkState base = state(0, 0, 5, false);
    List<NetworkUpdate> update = write(from, state(1, 0, 5, false), Optional.of(base));

    assertThrows(IllegalArgumentException.class, () -> read(update, from));
    assertThrows(IllegalArgumentException.class, () -> read(update, base));
  }

  @Test
  void largeChangeIsSplitAndRejectedIfItsEndIsMissing() {
    NetworkState from = state(0, 0, 0, false);
    List<NetworkUpdate> messages = write(from, state(0, 0, TASKS, true), Optional.empty());

    assertTrue(messages.size() > 1);
    for (NetworkUpdate message : messages) {
      assertTrue(message.getSerializedSize() < UpdateWriter.PACKED_BYTES_MAX + 100);
    }
    NetworkUpdate cut = messages.getFirst().toBuilder().setEnd(true).build();
    assertThrows(IllegalArgumentException.class, () -> read(List.of(cut), from));
  }

  @Test
  void messageThatLacksAColumnIsRejected() {
    NetworkState from = state(0, 0, 0, false);
    PackedEndpoints packed =
        EndpointPacker.pack(
            NetworkChange.between(from, state(0, 0, 3, true)).endpoints(), from, Optional.empty());

    for (PackedEndpoints.Builder damaged :
        List.of(
            packed.toBuilder().clearFlags(),
            packed.toBuilder().clearAddresses(),
            packed.toBuilder().clearNodes(),
            packed.toBuilder().clearContainerIds(),
            packed.toBuilder().setNameCodes(0, -1),
            packed.toBuilder().setFlags(0, 0),
            packed.toBuilder().setNewTasks(packed.getNewTasks().toBuilder().clearBinary()),
            packed.toBuilder().setNewTasks(packed.getNewTasks().toBuilder().setCodes(0, 9)))) {
      assertThrows(
          IllegalArgumentException.class,
          () -> EndpointUnpacker.unpack(damaged.build(), from, Optional.empty()));
    }
  }
}
