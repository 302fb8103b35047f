package dev.swarm.core.placement.filter;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.network.allocator.TaskNetworks;
import dev.swarm.core.store.NodeTasks;
import dev.swarm.core.store.Snapshot;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs the scheduling filters for tasks with the same spec, and counts rejected nodes per filter
 * for the error message.
 */
public final class Filters {
  private static final List<Filter.OfNode> OF_NODE =
      List.of(
          new ReadyFilter(),
          new ResponsiveEngineFilter(),
          new RuntimeFilter(),
          new PrivilegeFilter(),
          new PushedImageFilter(),
          new PluginFilter(),
          new ConstraintFilter(),
          new PlatformFilter(),
          new OutboundBlockFilter(),
          new HostPathFilter(),
          new HostAddressFilter(),
          new NetworkReachabilityFilter(),
          new NetworkConflictFilter(),
          new FixedAddressFilter(),
          new OverlayFailureFilter(),
          new CoLocationFilter(),
          new ConflictFilter(),
          new SidecarNodeFilter());

  private static final List<Filter.Selecting> SELECTING =
      OF_NODE.stream()
          .filter(Filter.Selecting.class::isInstance)
          .map(Filter.Selecting.class::cast)
          .toList();

  private static final List<Filter.OfRoom> OF_ROOM =
      List.of(
          new ResourceFilter(),
          new HostPortFilter(),
          new MaxReplicasFilter(),
          new ReplicaConflictFilter(),
          new TaskCountFilter(),
          new SidecarRoomFilter());

  private final Needs needs;
  private final Filter.OfNode[] ofNode;
  private final Filter.OfRoom[] ofRoom;
  private final int[] refusedNode;
  private final int[] refusedRoom;

  public Filters(Needs needs) {
    this.needs = needs;
    ofNode = OF_NODE.stream().filter(f -> f.concerns(needs)).toArray(Filter.OfNode[]::new);
    ofRoom = OF_ROOM.stream().filter(f -> f.concerns(needs)).toArray(Filter.OfRoom[]::new);
    refusedNode = new int[ofNode.length];
    refusedRoom = new int[ofRoom.length];
  }

  /**
   * Whether {@code node} meets the placement constraints and supports the runtime and pushed image
   * in {@code policy}, even if it cannot take tasks right now.
   */
  public static boolean select(Node node, TaskPolicy policy) {
    for (int i = 0; i < SELECTING.size(); i++) {
      if (!SELECTING.get(i).selects(node, policy)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the placement constraint, runtime or platform that {@code node} fails; empty if it
   * meets them all.
   */
  public static Optional<String> unmet(Node node, TaskPolicy policy) {
    return SELECTING.stream()
        .filter(filter -> !filter.selects(node, policy))
        .map(filter -> filter.unmet(node, policy))
        .findFirst();
  }

  /** Whether one of {@code nodes} could take a task of the service, ignoring its networks. */
  public static boolean couldTake(Snapshot snapshot, Collection<NodeTasks> nodes, Service service) {
    Filters filters =
        new Filters(Needs.of(snapshot, service, service.template().policy(), TaskNetworks.NONE));
    for (NodeTasks tasks : nodes) {
      Node node = tasks.node();
      if (node != null
          && filters.admit(node)
          && (filters.needs.neighbors().ownPattern().isPresent() // depends on the task's slot
              || filters.admit(new Room(node, tasks.load(), service.id())))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether the node passes all filters other than capacity checks; if not, counts the rejection.
   */
  public boolean admit(Node node) {
    int refusing = firstRefusing(node);
    if (refusing < 0) {
      return true;
    }
    refusedNode[refusing]++;
    return false;
  }

  private int firstRefusing(Node node) {
    for (int i = 0; i < ofNode.length; i++) {
      if (!ofNode[i].admits(node, needs)) {
        return i;
      }
    }
    return -1;
  }

  /** Whether the node can fit one more task; if not, counts the rejection. */
  public boolean admit(Room room) {
    for (int i = 0; i < ofRoom.length; i++) {
      if (!ofRoom[i].admits(room, needs)) {
        refusedRoom[i]++;
        return false;
      }
    }
    return true;
  }

  /** Whether the node can fit a task of the replica {@code slot}; if not, counts the rejection. */
  public boolean admit(Room room, Slot slot) {
    for (int i = 0; i < ofRoom.length; i++) {
      if (!ofRoom[i].admits(room, needs, slot)) {
        refusedRoom[i]++;
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the "no suitable node" message, with each reason and its node count.
   *
   * @param nodes the nodes that were checked
   */
  public String explain(Collection<Node> nodes) {
    return TaskPhrase.NO_SUITABLE_NODE.text(" " + reasons(nodes));
  }

  /** Returns each reason and its node count, in parentheses. */
  public String reasons(Collection<Node> nodes) {
    StringJoiner reasons = new StringJoiner("; ", "(", ")");
    reasons.setEmptyValue("(there are no nodes)");
    for (int i = 0; i < ofNode.length; i++) {
      int refusing = i;
      add(
          ofNode[i],
          refusedNode[i],
          () -> nodes.stream().filter(node -> firstRefusing(node) == refusing),
          reasons);
    }
    for (int i = 0; i < ofRoom.length; i++) {
      add(ofRoom[i], refusedRoom[i], Stream::empty, reasons);
    }
    return reasons.toString();
  }

  private void add(Filter filter, int refused, Supplier<Stream<Node>> which, StringJoiner reasons) {
    if (refused > 0) {
      reasons.add(filter.explain(refused, which, needs));
    }
  }
}
