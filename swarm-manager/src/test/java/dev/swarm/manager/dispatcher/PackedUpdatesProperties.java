package dev.swarm.manager.dispatcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.Sha256;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.MacAddress;
import dev.swarm.core.network.view.NetworkChange;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkService;
import dev.swarm.core.network.view.NetworkShape;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.UpdateCompression;
import dev.swarm.core.network.view.UpdateReader;
import dev.swarm.core.network.view.ViewChange;
import dev.swarm.v1.NodeUpdate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * Sends random changes to nodes that lag, reconnect, and join and leave networks. IDs come and go,
 * so that their numbers shift, and endpoints share addresses and refer to missing objects.
 */
class PackedUpdatesProperties {
  private static final List<String> NETWORKS = List.of("a", "ingress", "z");

  private final NetworkUpdateCache cache = new NetworkUpdateCache();
  private final SortedMap<String, NetworkState> states = new TreeMap<>();
  private Random random = new Random(0);

  private final class Receiver {
    private final boolean packed = random.nextInt(5) > 0;
    private final UpdateReader reader = new UpdateReader();
    private final List<String> networks = new ArrayList<>(NETWORKS);
    private Map<String, NetworkState> sent = Map.of();
    private NetworkView view = NetworkView.EMPTY;

    void update(long index) {
      SortedMap<String, NetworkState> now = new TreeMap<>(states);
      now.keySet().retainAll(networks);
      for (NodeUpdate message : cache.of(index, states.keySet(), sent, now, packed)) {
        view =
            reader
                .take(UpdateCompression.compress(message.getNetworks()), view)
                .map(view::apply)
                .orElse(view);
      }
      sent = now;
      assertEquals(index, view.index());
      assertEquals(Map.of(), ViewChange.between(view, new NetworkView(index, now)).networks());
    }
  }

  @Property(tries = 60)
  void nodeHasTheManagersStateAfterEachUpdate(@ForAll long seed) {
    random = new Random(seed);
    cache.clear();
    for (String id : NETWORKS) {
      boolean ingress = id.equals("ingress");
      states.put(
          id,
          NetworkState.of(
              new NetworkShape(id, id, List.of(), 1, OptionalInt.empty(), ingress, false, false)));
    }
    // A large network has a history, and numbers only its larger changes.
    int tasks = random.nextBoolean() ? 10 : 900;
    change(tasks, tasks);
    List<Receiver> receivers = new ArrayList<>(Stream.generate(Receiver::new).limit(4).toList());
    for (int index = 1; index <= 40; index++) {
      change(1 + random.nextInt(random.nextInt(8) == 0 ? 60 : 3), tasks);
      int chosen = random.nextInt(receivers.size());
      String network = NETWORKS.get(random.nextInt(NETWORKS.size()));
      if (random.nextInt(4) == 0) {
        receivers.set(chosen, new Receiver());
      } else if (random.nextInt(3) == 0 && !receivers.get(chosen).networks.remove(network)) {
        receivers.get(chosen).networks.add(network);
      }
      for (int slowness = 0; slowness < receivers.size(); slowness++) {
        if (random.nextInt(1 + 2 * slowness) == 0) {
          receivers.get(slowness).update(index);
        }
      }
    }
  }

  /** Changes the same tasks on most networks. */
  private void change(int count, int among) {
    List<TaskId> tasks = Stream.generate(() -> new TaskId(id("task", among))).limit(count).toList();
    long seed = random.nextLong();
    for (String network : NETWORKS) {
      if (random.nextInt(5) == 0) {
        continue;
      }
      NetworkChange change =
          new NetworkChange(
              Optional.empty(),
              putOrRemove(tasks, task -> endpoint(task, new Random(seed + task.hashCode()))),
              putOrRemove(
                  List.of(new ServiceId(id("service", 3))),
                  id ->
                      new NetworkService(
                          id,
                          "s" + random.nextInt(2),
                          Optional.empty(),
                          List.of(),
                          random.nextBoolean())),
              putOrRemove(
                  List.of(new NodeId(id("node", 5))),
                  id -> new NetworkNode(id, new Ipv4(1 + random.nextInt(9)), Optional.empty())));
      NetworkState from = Optional.ofNullable(states.get(network)).orElseThrow();
      NetworkState to = from.apply(change);
      states.put(network, to);
      cache.changed(network, from, to, change);
    }
  }

  private <K, V> SortedMap<K, Optional<V>> putOrRemove(List<K> keys, Function<K, V> value) {
    SortedMap<K, Optional<V>> changes = new TreeMap<>();
    for (K key : keys) {
      changes.put(key, random.nextInt(4) == 0 ? Optional.empty() : Optional.of(value.apply(key)));
    }
    return changes;
  }

  private String id(String kind, int among) {
    return id(kind, among, random);
  }

  private static String id(String kind, int among, Random dice) {
    int number = dice.nextInt(among);
    return switch (number) {
      case 0 -> kind;
      case 1 -> "z".repeat(25);
      case 2 -> "0".repeat(25);
      default -> Sha256.hex(kind + number).substring(0, 25);
    };
  }

  /** {@code shared} gives the same values on each network. */
  private NetworkEndpoint endpoint(TaskId task, Random shared) {
    Random dice = random.nextInt(8) == 0 ? random : shared;
    NodeId node = new NodeId(id("node", 5, dice));
    ServiceId service =
        dice.nextInt(8) == 0 ? ServiceId.NONE : new ServiceId(id("service", 3, dice));
    List<String> slots = List.of("1", "17", "0", "007", "99999999999", node.value());
    List<String> names =
        Stream.of(
                "s" + dice.nextInt(2) + "." + slots.get(dice.nextInt(slots.size())) + "." + task,
                Sha256.hex(task.value() + dice.nextInt(2)).substring(0, 12),
                "ABCDEF012345",
                "@" + dice.nextInt(3))
            .filter(_ -> dice.nextInt(4) > 0)
            .toList();
    return new NetworkEndpoint(
        task,
        new Ipv4(random.nextBoolean() ? random.nextInt(4) : random.nextInt()),
        Optional.of(new MacAddress(1 + random.nextInt(9))).filter(_ -> dice.nextInt(9) == 0),
        node,
        service,
        names,
        List.of("www", "@1", "www").subList(0, random.nextInt(4)),
        dice.nextBoolean(),
        dice.nextBoolean());
  }
}
