package dev.swarm.core.network;

import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The state of all overlay networks, derived from the cluster state. Updates are incremental: their
 * cost is proportional to the change.
 *
 * @param index the last Raft log index that is included
 * @param networks the states by network ID
 */
public record NetworkStates(long index, Table<String, NetworkState> networks) {
  public static final NetworkStates EMPTY = new NetworkStates(0, Table.empty());

  /**
   * The result of one incremental update.
   *
   * @param changes the changes to networks that existed before and after the update
   * @param replaced the IDs of the networks that were added or removed
   */
  public record Step(
      NetworkStates states, SortedMap<String, NetworkChange> changes, SortedSet<String> replaced) {
    public Step {
      changes = Collections.unmodifiableSortedMap(changes);
      replaced = Collections.unmodifiableSortedSet(replaced);
    }
  }

  /** Builds all states from a snapshot by scanning every object. */
  public static NetworkStates of(Snapshot snapshot) {
    Touched touched = new Touched();
    touched.networks.addAll(snapshot.networks().keys());
    snapshot.services().values().forEach(service -> touched.service(snapshot, service));
    snapshot.nodes().values().forEach(node -> touched.node(snapshot, node));
    snapshot.tasks().values().forEach(touched::task);
    return EMPTY.after(snapshot, touched).states;
  }

  /** Applies the deltas that produced {@code snapshot}. */
  public Step after(Snapshot snapshot, List<Delta> deltas) {
    Touched touched = new Touched();
    deltas.forEach(delta -> touch(snapshot, delta, touched));
    return after(snapshot, touched);
  }

  private void touch(Snapshot snapshot, Delta delta, Touched touched) {
    delta.networks().forEach(changed -> touched.networks.add(changed.latest().id()));
    for (Delta.Changed<Service> changed : delta.services()) {
      changed.before().ifPresent(service -> touched.service(snapshot, service));
      changed.after().ifPresent(service -> touched.service(snapshot, service));
    }
    for (Delta.Changed<Node> changed : delta.nodes()) {
      changed.before().ifPresent(node -> touched.node(snapshot, node));
      changed.after().ifPresent(node -> touched.node(snapshot, node));
      if (changed.before().isPresent()
          && changed.after().isPresent()
          && NetworkRecords.isAlike(changed.before().get(), changed.after().get())) {
        continue;
      }
      // A node's tasks lose and regain their endpoints with the node, and their hostnames may
      // depend on it.
      snapshot
          .tasksOn(changed.latest().id())
          .tasks()
          .keys()
          .forEach(id -> snapshot.tasks().find(id).ifPresent(touched::task));
    }
    for (Delta.Changed<Task> changed : delta.tasks()) {
      changed.before().ifPresent(touched::task);
      changed.after().ifPresent(touched::task);
    }
    for (Delta.Changed<Network> changed : delta.networks()) {
      if (!networks.contains(changed.latest().id())) {
        touched.all(snapshot, changed.latest().id());
      }
    }
  }

  private Step after(Snapshot snapshot, Touched touched) {
    Table.Builder<String, NetworkState> next = networks.edit();
    SortedMap<String, NetworkChange> changes = new TreeMap<>();
    SortedSet<String> replaced = new TreeSet<>();
    for (String id : touched.networks) {
      Optional<NetworkShape> shape = snapshot.networks().find(id).flatMap(NetworkRecords::shape);
      NetworkState known = next.get(id);
      if (shape.isEmpty()) {
        if (known != null) {
          next.remove(id);
          replaced.add(id);
        }
        continue;
      }
      NetworkState before = known == null ? NetworkState.of(shape.get()) : known;
      NetworkChange change = change(snapshot, before, shape.get(), touched);
      if (known == null || !change.isEmpty()) {
        next.put(id, before.apply(change));
      }
      if (known == null) {
        replaced.add(id);
      } else if (!change.isEmpty()) {
        changes.put(id, change);
      }
    }
    return new Step(new NetworkStates(snapshot.index(), next.build()), changes, replaced);
  }

  private static NetworkChange change(
      Snapshot snapshot, NetworkState before, NetworkShape shape, Touched touched) {
    String id = shape.id();
    return new NetworkChange(
        before.shape().equals(shape) ? Optional.empty() : Optional.of(shape),
        different(
            before.endpoints(),
            touched.tasks.getOrDefault(id, new TreeSet<>()),
            task -> NetworkRecords.endpoint(snapshot, id, task)),
        different(
            before.services(),
            touched.services.getOrDefault(id, new TreeSet<>()),
            service -> NetworkRecords.service(snapshot, shape, service)),
        different(
            before.nodes(),
            touched.nodes.getOrDefault(id, new TreeSet<>()),
            node -> NetworkRecords.node(snapshot, id, node)));
  }

  private static <K extends Comparable<K>, V> SortedMap<K, Optional<V>> different(
      Table<K, V> known, Collection<K> touched, Function<K, Optional<V>> now) {
    SortedMap<K, Optional<V>> changes = new TreeMap<>();
    for (K key : touched) {
      Optional<V> value = now.apply(key);
      if (!value.equals(known.find(key))) {
        changes.put(key, value);
      }
    }
    return changes;
  }

  /** Returns a node's view: the networks among {@code parts} to which it is attached. */
  public NetworkView view(NodeId node, Collection<String> parts) {
    SortedMap<String, NetworkState> seen = new TreeMap<>();
    for (String id : parts) {
      networks
          .find(id)
          .filter(state -> state.nodes().contains(node))
          .ifPresent(state -> seen.put(id, state));
    }
    return new NetworkView(index, seen);
  }

  /** Returns the IDs of the networks on which a node or its tasks have an attachment. */
  public static SortedSet<String> partsOf(Snapshot snapshot, NodeId node) {
    SortedSet<String> ids = new TreeSet<>();
    snapshot
        .nodes()
        .find(node)
        .ifPresent(found -> found.networks().forEach(place -> ids.add(place.network())));
    for (TaskId id : snapshot.tasksOn(node).tasks().keys()) {
      snapshot
          .tasks()
          .find(id)
          .filter(Task::holdsAddresses)
          .ifPresent(task -> task.networks().forEach(place -> ids.add(place.network())));
    }
    return ids;
  }

  /** The IDs of the objects to recompute, by network. */
  private static final class Touched {
    final SortedSet<String> networks = new TreeSet<>();
    final Map<String, SortedSet<TaskId>> tasks = new TreeMap<>();
    final Map<String, SortedSet<ServiceId>> services = new TreeMap<>();
    final Map<String, SortedSet<NodeId>> nodes = new TreeMap<>();

    void task(Task task) {
      for (Attachment place : task.networks()) {
        add(tasks, place.network(), task.id());
        add(nodes, place.network(), task.node());
      }
    }

    void service(Snapshot snapshot, Service service) {
      for (String network : NetworkRecords.networksOf(snapshot, service)) {
        add(services, network, service.id());
      }
    }

    void node(Snapshot snapshot, Node node) {
      node.networks().forEach(place -> add(nodes, place.network(), node.id()));
      // Its data path address may have changed, which affects every network of its tasks.
      for (String network : partsOf(snapshot, node.id())) {
        add(nodes, network, node.id());
      }
    }

    /** Marks all objects of a new network, which is usually still empty. */
    void all(Snapshot snapshot, String network) {
      snapshot.services().values().forEach(service -> service(snapshot, service));
      for (Node node : snapshot.nodes().values()) {
        if (node.networks().stream().anyMatch(place -> place.network().equals(network))) {
          add(nodes, network, node.id());
        }
      }
      for (NodeId node : snapshot.addressesOf(network).present().keys()) {
        for (TaskId id : snapshot.tasksOn(node).tasks().keys()) {
          snapshot.tasks().find(id).ifPresent(this::task);
        }
      }
    }

    private <K extends Comparable<K>> void add(
        Map<String, SortedSet<K>> to, String network, K key) {
      networks.add(network);
      to.computeIfAbsent(network, _ -> new TreeSet<>()).add(key);
    }
  }
}
