package dev.swarm.core.network.kernel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkChange;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.PublishedPort;
import dev.swarm.core.network.view.PublishedPort.Transport;
import dev.swarm.core.network.view.RandomNetworkGenerator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

class IncrementalKernelDiffProperties {

  @Property(tries = 1000)
  void diffOfChangedObjectsYieldsTheSameCommandsAsAFullDiff(
      @ForAll long seed, @ForAll @IntRange(min = 0, max = 4) int news) {
    Random random = new Random(seed);
    RandomNetworkGenerator views = new RandomNetworkGenerator(seed);
    NetworkView before = views.view(1);
    // Usually a few changes, and sometimes an unrelated view.
    NetworkView after = news == 0 ? views.view(2) : edited(before, views, random, news);
    NodeFacts had = facts(before, random);
    NodeFacts has = random.nextBoolean() ? had : facts(after, random);

    ChangedParts parts = ChangedParts.of(before, had, after, has);

    assertEquals(steps(before, had, after, has), steps(parts.before(), had, parts.after(), has));
    assertEquals(
        GoneBackends.between(before, after, has),
        GoneBackends.between(parts.before(), parts.after(), has));
  }

  @Example
  void addressThatMovesBetweenServicesYieldsTheSameCommandsAsAFullDiff() {
    diffOfChangedObjectsYieldsTheSameCommandsAsAFullDiff(25377, 1);
  }

  private static List<KernelCommand> steps(
      NetworkView before, NodeFacts had, NetworkView after, NodeFacts has) {
    DesiredKernel desired = new DesiredKernel();
    return KernelDifference.between(desired.of(before, had), desired.of(after, has));
  }

  private static NetworkView edited(
      NetworkView view, RandomNetworkGenerator views, Random random, int news) {
    SortedMap<String, NetworkState> next = new TreeMap<>(view.networks());
    next.replaceAll((id, state) -> {
      int number = id.charAt(id.length() - 1) - '0';
      NetworkChange all = NetworkChange.between(state, views.network(number));
      return state.apply(
          new NetworkChange(
              Optional.empty(),
              some(all.endpoints(), random, news),
              some(all.services(), random, random.nextInt(2)),
              some(all.nodes(), random, random.nextInt(2))));
    });
    return new NetworkView(2, next);
  }

  private static <K, V> SortedMap<K, V> some(SortedMap<K, V> all, Random random, int count) {
    SortedMap<K, V> some = new TreeMap<>();
    for (Map.Entry<K, V> entry : all.entrySet()) {
      if (some.size() < count && random.nextInt(3) == 0) {
        some.put(entry.getKey(), entry.getValue());
      }
    }
    return some;
  }

  private static NodeFacts facts(NetworkView view, Random random) {
    SortedMap<String, SortedMap<Ipv4, String>> vethPairs = new TreeMap<>();
    view.networks()
        .forEach((id, state) -> {
          SortedMap<Ipv4, String> plugged = new TreeMap<>();
          state.endpoints().stream()
              .filter(endpoint -> random.nextInt(3) == 0)
              .forEach(one -> plugged.put(one.address(), id + one.address()));
          vethPairs.put(id, plugged);
        });
    Set<LocalPort> local = new HashSet<>();
    Set<PublishedPort> held = new HashSet<>();
    if (random.nextInt(3) == 0) {
      local.add(
          new LocalPort(
              new PublishedPort(Transport.TCP, 8001 + random.nextInt(4), 80),
              Ipv4.of("10.0.0.10")));
      held.add(new PublishedPort(Transport.TCP, 8001 + random.nextInt(4), 80));
    }
    return new NodeFacts(
        RandomNetworkGenerator.node(0),
        RandomNetworkGenerator.dataPath(0),
        4789,
        1500,
        Set.copyOf(Settings.asked()),
        vethPairs,
        local,
        held,
        random.nextInt(8) != 0);
  }

  @Example
  void diffAfterRemovingOneOfManyContainersSkipsTheUnchangedContainers() {
    SortedMap<TaskId, Optional<NetworkEndpoint>> many = new TreeMap<>();
    for (int i = 0; i < 200; i++) {
      TaskId task = new TaskId("task" + i);
      many.put(task, Optional.of(NetworkFixtures.attached(1, task, 1, 20 + i)));
    }
    NetworkState state =
        NetworkFixtures.network(1, NetworkFixtures.endpoint(1, NetworkFixtures.HERE, 0, 5))
            .apply(new NetworkChange(Optional.empty(), many, new TreeMap<>(), new TreeMap<>()));
    SortedMap<TaskId, Optional<NetworkEndpoint>> gone = new TreeMap<>();
    gone.put(new TaskId("task7"), Optional.empty());
    NetworkState less =
        state.apply(new NetworkChange(Optional.empty(), gone, new TreeMap<>(), new TreeMap<>()));

    ChangedParts parts =
        ChangedParts.of(
            NetworkFixtures.view(state),
            NetworkFixtures.facts(),
            NetworkFixtures.view(less),
            NetworkFixtures.facts());

    NetworkState part =
        Optional.ofNullable(parts.before().networks().get(NetworkFixtures.BACK)).orElseThrow();
    assertEquals(1, part.endpoints().size());
    assertTrue(part.services().isEmpty());
  }
}
