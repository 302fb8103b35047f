package dev.swarm.core.store;

import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The cluster objects that a batch of changes created, updated or removed, each with its old and
 * new value, in order. An object may occur more than once.
 *
 * @param objects the changes to objects of every {@link StoredKind}, such as networks and secrets
 * @param massReceded whether {@link Snapshot#massDownAt} is earlier than before
 * @param moves the services in which the move of a slot was set or cleared
 */
public record Delta(
    List<Changed<Cluster>> clusters,
    List<Changed<Node>> nodes,
    List<Changed<Service>> services,
    List<Changed<Task>> tasks,
    List<Changed<?>> objects,
    boolean massReceded,
    List<ServiceId> moves) {
  /** Creates a delta in which no objects of other kinds than the given ones changed. */
  public Delta(
      List<Changed<Cluster>> clusters,
      List<Changed<Node>> nodes,
      List<Changed<Service>> services,
      List<Changed<Task>> tasks,
      List<Changed<Network>> networks,
      List<Changed<Secret>> secrets,
      List<Changed<Config>> configs,
      boolean massReceded,
      List<ServiceId> moves) {
    this(
        clusters,
        nodes,
        services,
        tasks,
        Stream.of(networks, secrets, configs).<Changed<?>>flatMap(List::stream).toList(),
        massReceded,
        moves);
  }

  /** Creates a delta in which no move changed. */
  public Delta(
      List<Changed<Cluster>> clusters,
      List<Changed<Node>> nodes,
      List<Changed<Service>> services,
      List<Changed<Task>> tasks,
      List<Changed<Network>> networks,
      List<Changed<Secret>> secrets,
      List<Changed<Config>> configs,
      boolean massReceded) {
    this(clusters, nodes, services, tasks, networks, secrets, configs, massReceded, List.of());
  }

  /** One object before and after; absent before means created, absent after means removed. */
  public record Changed<T>(Optional<T> before, Optional<T> after) {
    /** Returns the new version, or the last version of a removed object. */
    public T latest() {
      return after.isPresent() ? after.get() : before.orElseThrow();
    }
  }

  /** Returns the changes to the objects of one kind. */
  public <T> List<Changed<T>> of(StoredKind<T> kind) {
    if (objects.isEmpty()) {
      return List.of();
    }
    return objects.stream()
        .filter(one -> kind.type.isInstance(one.latest()))
        .map(one ->
            new Changed<T>(one.before().map(kind.type::cast), one.after().map(kind.type::cast)))
        .toList();
  }

  public List<Changed<Network>> networks() {
    return of(StoredKinds.NETWORKS);
  }

  public List<Changed<Secret>> secrets() {
    return of(StoredKinds.SECRETS);
  }

  public List<Changed<Config>> configs() {
    return of(StoredKinds.CONFIGS);
  }

  /**
   * Whether the node was added or removed, or its state, role, address, spec, drain or description
   * changed. These can affect its tasks or scheduling.
   */
  public static boolean concernsTasks(Changed<Node> changed) {
    if (changed.before().isEmpty() || changed.after().isEmpty()) {
      return true;
    }
    Node before = changed.before().get();
    Node after = changed.after().get();
    return before.status().state() != after.status().state()
        || before.role() != after.role()
        || !before.status().addr().equals(after.status().addr())
        || !before.spec().equals(after.spec())
        || !before.drain().equals(after.drain())
        || !before.description().equals(after.description());
  }

  /** Whether the change released the task's resources on its node. */
  public static boolean leftItsNode(Changed<Task> changed) {
    return changed.before().isPresent()
        && changed.before().get().occupiesNode()
        && (changed.after().isEmpty()
            || !changed.after().get().occupiesNode()
            || StoppingTasks.isDraining(changed.after().get()));
  }

  public boolean isEmpty() {
    return clusters.isEmpty()
        && nodes.isEmpty()
        && services.isEmpty()
        && tasks.isEmpty()
        && objects.isEmpty()
        && moves.isEmpty();
  }
}
