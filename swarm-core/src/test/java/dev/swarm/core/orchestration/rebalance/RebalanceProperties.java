package dev.swarm.core.orchestration.rebalance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.v1.MovePlan;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Compares rebalancing with a search of all distributions, in small random clusters. */
class RebalanceProperties {
  /**
   * A node in the reference model.
   *
   * @param path the node's spread groups, then its name
   */
  private record Host(NodeId id, List<String> path, int tasks, int min, int max) {}

  @Property(tries = 400)
  void rebalanceMakesTheFewestMovesAndASecondRunMakesNone(@ForAll int seed) {
    Random dice = new Random(seed);
    ClusterFixture cluster = new ClusterFixture();
    List<String> spread = List.of("zone", "rack").subList(0, dice.nextInt(3));
    int perNode = dice.nextInt(3) == 0 ? 1 + dice.nextInt(4) : 0;
    boolean reserves = dice.nextBoolean();
    List<Host> hosts = new ArrayList<>();
    for (int i = 2 + dice.nextInt(4); i > 0; i--) {
      hosts.add(addHost(cluster, "n" + i, spread, perNode, reserves, dice));
    }
    int total = hosts.stream().mapToInt(Host::tasks).sum();
    ServiceId service = cluster.service(spec(total, spread, perNode, reserves, dice));
    place(cluster, service, hosts);
    MoveFixture moves = new MoveFixture(cluster);

    MovePlan preview = cluster.accept(moves.request(true));
    MovePlan plan = cluster.accept(moves.request(false));
    cluster.settle();
    if (dice.nextBoolean()) {
      cluster.failOver();
    }
    moves.finish();

    assertEquals(preview.getMovesList(), plan.getMovesList());
    assertEquals(fewestMoves(hosts, new int[hosts.size()], 0, total), plan.getMovesCount());
    int[] result = hosts.stream().mapToInt(host -> moves.count(service, host.id())).toArray();
    assertEquals(total, Arrays.stream(result).sum());
    assertTrue(isBalanced(hosts, result), hosts + " became " + Arrays.toString(result));
    assertEquals(total + plan.getMovesCount(), cluster.tasks(service).size());
    MovePlan second = moves.rebalance();
    assertEquals(List.of(), second.getMovesList());
    assertEquals(List.of(), second.getSkippedList());
  }

  private static Host addHost(
      ClusterFixture cluster,
      String name,
      List<String> spread,
      int perNode,
      boolean reserves,
      Random dice) {
    int cpus = 1 + dice.nextInt(6);
    NodeId id = cluster.node(name, cpus, UnaryOperator.identity());
    List<String> path = new ArrayList<>();
    for (String label : spread) {
      path.add("g" + dice.nextInt(label.equals("zone") ? 3 : 2));
      cluster.label(id, label, path.getLast());
    }
    path.add(name);
    int max = Math.min(reserves ? cpus : 100, perNode > 0 ? perNode : 100);
    int tasks = dice.nextInt(3) == 0 ? 0 : Math.min(max, dice.nextInt(6));
    return switch (dice.nextInt(12)) {
      case 0 -> {
        cluster.availability(id, Availability.PAUSE);
        yield new Host(id, path, tasks, tasks, tasks);
      }
      case 1 -> {
        cluster.label(id, "pool", "other");
        yield new Host(id, path, 0, 0, 0);
      }
      default -> new Host(id, path, tasks, 0, max);
    };
  }

  private static ServiceSpec spec(
      int replicas, List<String> spread, int perNode, boolean reserves, Random dice) {
    ServiceSpec.Builder spec =
        ServiceSpecFixtures.cpus(ServiceSpecFixtures.replicated("web", replicas), reserves ? 1 : 0)
            .toBuilder();
    var placement = spec.getTaskBuilder().getPlacementBuilder();
    placement.setMaxReplicas(perNode).addConstraints("node.labels.pool!=other");
    for (String label : spread) {
      placement
          .addPreferencesBuilder()
          .getSpreadBuilder()
          .setSpreadDescriptor("node.labels." + label);
    }
    spec.getUpdateBuilder()
        .setParallelism(dice.nextInt(3))
        .setOrder(dice.nextBoolean() ? UpdateOrder.START_FIRST : UpdateOrder.STOP_FIRST);
    return spec.build();
  }

  private static void place(ClusterFixture cluster, ServiceId service, List<Host> hosts) {
    int slot = 0;
    for (Host host : hosts) {
      for (int i = 0; i < host.tasks(); i++) {
        TaskId id = new TaskId("initial" + ++slot);
        cluster.apply(
            new Change.CreateTask(
                id, service, new Slot.Replica(slot), NodeId.NONE, TaskState.RUNNING, false),
            new Change.AssignTask(id, host.id()));
      }
    }
    cluster.run();
  }

  private static int fewestMoves(List<Host> hosts, int[] counts, int index, int left) {
    if (index == hosts.size()) {
      if (left > 0 || !isBalanced(hosts, counts)) {
        return Integer.MAX_VALUE;
      }
      int moves = 0;
      for (int i = 0; i < counts.length; i++) {
        moves += Math.max(0, counts[i] - hosts.get(i).tasks());
      }
      return moves;
    }
    int fewest = Integer.MAX_VALUE;
    Host host = hosts.get(index);
    for (counts[index] = host.min(); counts[index] <= Math.min(left, host.max()); counts[index]++) {
      fewest = Math.min(fewest, fewestMoves(hosts, counts, index + 1, left - counts[index]));
    }
    return fewest;
  }

  /**
   * Whether every node is within its limits, and no possible move takes a task from a group to a
   * sibling group that has at least two tasks fewer.
   */
  private static boolean isBalanced(List<Host> hosts, int[] counts) {
    Map<List<String>, Integer> totals = new HashMap<>();
    for (int i = 0; i < counts.length; i++) {
      Host host = hosts.get(i);
      if (counts[i] < host.min() || counts[i] > host.max()) {
        return false;
      }
      for (int depth = 1; depth <= host.path().size(); depth++) {
        totals.merge(host.path().subList(0, depth), counts[i], Integer::sum);
      }
    }
    for (int from = 0; from < counts.length; from++) {
      for (int to = 0; to < counts.length; to++) {
        if (from == to
            || counts[from] == hosts.get(from).min()
            || counts[to] == hosts.get(to).max()) {
          continue;
        }
        List<String> source = hosts.get(from).path();
        List<String> target = hosts.get(to).path();
        int depth = Arrays.mismatch(source.toArray(), target.toArray()) + 1;
        if (totals.getOrDefault(source.subList(0, depth), 0)
            > totals.getOrDefault(target.subList(0, depth), 0) + 1) {
          return false;
        }
      }
    }
    return true;
  }
}
