package dev.swarm.manager.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkChange;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.UpdateReader;
import dev.swarm.core.network.view.ViewChange;
import dev.swarm.v1.NodeUpdate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Tests the updates of a network that is large enough for its history to be kept. */
class NetworkUpdateCacheProperties {
  private static final String ID = "network";
  private static final int NODES = 600;

  private final NetworkUpdateCache cache = new NetworkUpdateCache();
  private NetworkState state =
      NetworkState.of(
          new NetworkShape(ID, ID, List.of(), 4097, OptionalInt.empty(), true, false, false));

  private void change(int count, Random random) {
    SortedMap<NodeId, Optional<NetworkNode>> nodes = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      NodeId id = new NodeId("node" + random.nextInt(NODES));
      Ipv4 address = new Ipv4(1 + random.nextInt(1000));
      nodes.put(
          id,
          Optional.of(new NetworkNode(id, address, Optional.empty(), false))
              .filter(node -> random.nextInt(10) > 0));
    }
    NetworkChange change =
        new NetworkChange(Optional.empty(), new TreeMap<>(), new TreeMap<>(), nodes);
    NetworkState next = state.apply(change);
    cache.changed(ID, state, next, change);
    state = next;
  }

  private List<NodeUpdate> updateFrom(Map<String, NetworkState> sent) {
    return cache.of(1, Set.of(ID), sent, Map.of(ID, state), /* packed= */ false);
  }

  @Property(tries = 10)
  void nodeReachesTheCurrentStateFromAnyEarlierStateOrFromNothing(@ForAll long seed) {
    Random random = new Random(seed);
    change(3 * NODES, random);
    List<NetworkState> earlier = new ArrayList<>();
    for (int step = 0; step < 100; step++) {
      earlier.add(state);
      change(random.nextInt(20) == 0 ? 80 : 2, random);
      Map<String, NetworkState> sent =
          random.nextBoolean()
              ? Map.of()
              : Map.of(ID, earlier.get(Math.max(0, step - random.nextInt(40))));
      UpdateReader reader = new UpdateReader();
      List<ViewChange> read =
          updateFrom(sent).stream()
              .flatMap(update -> reader.take(update.getNetworks(), NetworkView.EMPTY).stream())
              .toList();

      assertEquals(1, read.size());
      NetworkView view = new NetworkView(0, new TreeMap<>(sent)).apply(read.getFirst());
      assertTrue(Optional.ofNullable(view.networks().get(ID)).orElseThrow().saysTheSameAs(state));
    }
  }

  @Example
  void nodesThatJoinOneAfterAnotherShareTheMessagesOfTheWholeState() {
    Random random = new Random(1);
    change(3 * NODES, random);
    change(1, random);
    NodeUpdate first = updateFrom(Map.of()).getFirst();
    change(1, random);

    assertSame(first, updateFrom(Map.of()).getFirst());
  }
}
