package dev.swarm.core.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.NetworkChange;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkStates;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;

class NetworkStatesProperties {

  private static void assertSame(NetworkStates wanted, NetworkStates got) {
    assertEquals(wanted.index(), got.index());
    assertEquals(Set.copyOf(wanted.networks().keys()), Set.copyOf(got.networks().keys()));
    for (Map.Entry<String, NetworkState> entry : wanted.networks().entries()) {
      NetworkState other = got.networks().find(entry.getKey()).orElseThrow();
      assertEquals(NetworkChange.NONE, NetworkChange.between(entry.getValue(), other));
      assertEquals(NetworkChange.NONE, NetworkChange.between(other, entry.getValue()));
    }
  }

  @Property(tries = 150)
  void incrementalUpdateEqualsFullRecomputation(@ForAll @Size(max = 60) List<Integer> numbers) {
    RandomChangeGenerator randomChangeGenerator = new RandomChangeGenerator();
    NetworkStates states = NetworkStates.EMPTY;
    for (int number : numbers) {
      Snapshot.Step step = randomChangeGenerator.play(randomChangeGenerator.next(number));
      states = states.after(step.snapshot(), List.of(step.delta())).states();
      assertSame(NetworkStates.of(step.snapshot()), states);
    }
  }

  @Property(tries = 100)
  void reportedChangesEqualDiffOfNetworkStates(@ForAll @Size(max = 60) List<Integer> numbers) {
    RandomChangeGenerator randomChangeGenerator = new RandomChangeGenerator();
    NetworkStates states = NetworkStates.EMPTY;
    for (int number : numbers) {
      Snapshot.Step played = randomChangeGenerator.play(randomChangeGenerator.next(number));
      NetworkStates.Step step = states.after(played.snapshot(), List.of(played.delta()));
      Map<String, NetworkChange> differences = new TreeMap<>();
      for (Map.Entry<String, NetworkState> entry : step.states().networks().entries()) {
        NetworkState before = states.networks().get(entry.getKey());
        if (before != null && !before.saysTheSameAs(entry.getValue())) {
          differences.put(entry.getKey(), NetworkChange.between(before, entry.getValue()));
        }
      }
      assertEquals(differences, step.changes());
      states = step.states();
    }
  }

  @Property(tries = 100)
  void nodeReceivesStateOfExactlyItsAttachedNetworks(
      @ForAll @Size(max = 60) List<Integer> numbers) {
    RandomChangeGenerator randomChangeGenerator = new RandomChangeGenerator();
    for (int number : numbers) {
      randomChangeGenerator.play(randomChangeGenerator.next(number));
    }
    Snapshot snapshot = randomChangeGenerator.snapshot();
    NetworkStates states = NetworkStates.of(snapshot);
    for (NodeId node : snapshot.nodes().keys()) {
      Set<String> seen = new HashSet<>();
      for (Map.Entry<String, NetworkState> entry : states.networks().entries()) {
        if (entry.getValue().nodes().contains(node)) {
          seen.add(entry.getKey());
        }
      }
      Set<String> view =
          states.view(node, NetworkStates.partsOf(snapshot, node)).networks().keySet();
      assertTrue(view.equals(seen), () -> node + " sees " + view + ", is on " + seen);
    }
  }
}
