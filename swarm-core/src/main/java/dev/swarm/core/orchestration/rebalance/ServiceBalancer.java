package dev.swarm.core.orchestration.rebalance;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.network.allocator.AddressBook;
import dev.swarm.core.network.allocator.TaskNetworks;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.placement.filter.Needs;
import dev.swarm.core.placement.filter.Neighbors;
import dev.swarm.core.placement.filter.Room;
import dev.swarm.core.placement.filter.SpreadGroups;
import dev.swarm.core.store.NodeTasks;
import dev.swarm.core.store.Snapshot;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Plans the fewest moves that even out one service, within the scheduler's filters. */
final class ServiceBalancer {
  private final Snapshot snapshot;
  private final Service service;
  private final ReplicaLayout layout;
  private final Instant now;
  private final TaskPolicy policy;

  ServiceBalancer(Snapshot snapshot, Service service, ReplicaLayout layout, Instant now) {
    this.snapshot = snapshot;
    this.service = service.stable().orElse(service); // the version of most tasks
    this.layout = layout;
    this.now = now;
    policy = this.service.template().policy();
  }

  /**
   * Returns the moves, by replica number.
   *
   * @param mayReceive excludes nodes as targets, in addition to the scheduler's filters
   * @param departing per node, the tasks of other services that are planned to leave
   */
  List<PlannedMove> plan(Predicate<Node> mayReceive, Map<NodeId, Integer> departing) {
    if (policy.spreadLabels().isEmpty()
        && layout.byNode().values().stream().allMatch(tasks -> tasks.size() == 1)) {
      return List.of();
    }
    List<Host> hosts = hosts(mayReceive, departing);
    // A node's capacity is found by placing tasks one by one, so probe only as far as necessary.
    for (int probe = 2; ; probe *= 2) {
      List<BalanceTree.Leaf> leaves = new ArrayList<>(hosts.size());
      for (Host host : hosts) {
        leaves.add(host.leaf(probe));
      }
      int[] shares = BalanceTree.balance(leaves);
      boolean limited = false;
      for (int i = 0; i < shares.length; i++) {
        limited |= shares[i] == leaves.get(i).tasks() + probe;
      }
      if (!limited) {
        return moves(hosts, shares);
      }
    }
  }

  private List<Host> hosts(Predicate<Node> mayReceive, Map<NodeId, Integer> departing) {
    TaskNetworks networks =
        TaskNetworks.of(snapshot, service.template(), new AddressBook(snapshot));
    Filters filters = new Filters(Needs.of(snapshot, service, policy, networks));
    Neighbors neighbors = Neighbors.of(snapshot, service);
    List<Host> hosts = new ArrayList<>();
    // The order breaks ties. It follows the IDs' hashes, which Java fixes for strings.
    for (NodeTasks onNode : snapshot.tasksOn().values()) {
      Node node = onNode.node();
      if (node == null) {
        continue;
      }
      List<Task> tasks = layout.on(node.id());
      boolean receives =
          filters.admit(node)
              && !onNode.isFailing(service.id(), service.template().specVersion(), now)
              && !NodeCondition.Kind.LOW_DISK.isReportedBy(node.description().getEngine())
              && mayReceive.test(node);
      if (receives || !tasks.isEmpty()) {
        // A paused node keeps its tasks, and a --with task keeps its companion.
        int staying =
            node.isActive()
                ? Math.min(tasks.size(), neighbors.hasFollowersOn(node.id()) ? 1 : 0)
                : tasks.size();
        int others = onNode.load().active() - tasks.size() - departing.getOrDefault(node.id(), 0);
        Room room = new Room(node, onNode.load(), service.id());
        hosts.add(new Host(room, receives ? filters::admit : _ -> false, staying, others));
      }
    }
    return hosts;
  }

  private static List<PlannedMove> moves(List<Host> hosts, int[] shares) {
    List<Task> leaving = new ArrayList<>();
    Deque<NodeId> targets = new ArrayDeque<>();
    for (int i = 0; i < shares.length; i++) {
      Host host = hosts.get(i);
      int surplus = host.tasks.size() - shares[i];
      leaving.addAll(host.tasks.subList(0, Math.max(0, surplus)));
      for (int missing = -surplus; missing > 0; missing--) {
        targets.add(host.room.node().id());
      }
    }
    leaving.sort(Comparator.comparing(Task::slot));
    List<PlannedMove> moves = new ArrayList<>(leaving.size());
    for (Task task : leaving) {
      moves.add(new PlannedMove(task, targets.removeFirst()));
    }
    return moves;
  }

  /** A node that runs tasks of the service, or could. */
  private final class Host {
    private final Room room;
    private final Predicate<Room> fits;
    private final List<Task> tasks;
    private final List<String> groups = new ArrayList<>();
    private final int staying;
    private final int otherTasks;
    private int spare;

    Host(Room room, Predicate<Room> fits, int staying, int otherTasks) {
      this.room = room;
      this.fits = fits;
      this.staying = staying;
      this.otherTasks = otherTasks;
      tasks = layout.on(room.node().id());
      for (String descriptor : policy.spreadLabels()) {
        groups.add(SpreadGroups.valueOf(room.node(), descriptor));
      }
    }

    /** Describes the node as having room for at most {@code probe} more tasks. */
    BalanceTree.Leaf leaf(int probe) {
      while (spare < probe && fits.test(room)) {
        room.take(policy);
        spare++;
      }
      return new BalanceTree.Leaf(groups, tasks.size(), staying, tasks.size() + spare, otherTasks);
    }
  }
}
