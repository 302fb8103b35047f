package dev.swarm.core.store;

import dev.swarm.core.PublicApi;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.Invitation;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.v1.StackRevision;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The whole cluster state at one moment. It is immutable, so readers share it without locks.
 *
 * @param index the sequence number of the last applied Raft entry
 * @param at the timestamp of that entry
 * @param objects the table of each kind that has objects, such as networks and secrets
 * @param servicesByName the index that keeps service names unique
 * @param tasksOf tasks of each service by slot; kept while tasks remain, even after the service
 * @param tasksOn every node with its tasks, and the remaining tasks of removed nodes
 * @param waiting services with tasks that wait for a node
 * @param down nodes that are Down
 * @param globals services in a global mode
 * @param addresses the allocated addresses of each network
 * @param rotation the allocation cursors for subnets, VXLAN IDs and ports
 * @param massDownAt the time of the latest mass failure among Down nodes ({@link MassDown}), or
 *     {@link Instant#MIN}
 * @param onDownNodes runnable replicas that are assigned to a Down node, or that an {@link
 *     EngineOutage} hides
 * @param volumeNodes the node that last held each slot's node-local volume, at feature level 6, or
 *     its writable host paths, from level 8 only; see {@link VolumeNodes}
 * @param gossipOnly Docker Engine nodes with overlay support, which learn endpoints only from
 *     gossip
 * @param withoutGossip nodes that run the Swarm daemon with overlay support but without gossip
 * @param nodesByLoad the nodes, grouped by their number of runnable tasks
 * @param stackRevisions the revisions of each stack, oldest first
 * @param placementRules the rules of the services that have {@code --conflicts} or {@code --with}
 * @param volumeIndex the recorded volumes by name and by node, and their writers
 */
@PublicApi
@PublicApi.Only({})
public record Snapshot(
    long index,
    Instant at,
    Optional<Cluster> cluster,
    Table<NodeId, Node> nodes,
    Table<ServiceId, Service> services,
    Table<TaskId, Task> tasks,
    Table<StoredKind<?>, Table<String, ?>> objects,
    TakenNames secretNames,
    TakenNames configNames,
    Table<String, ServiceId> servicesByName,
    Table<ServiceId, ServiceTasks> tasksOf,
    Table<NodeId, NodeTasks> tasksOn,
    Table<ServiceId, ServiceId> waiting,
    Table<NodeId, NodeId> down,
    Table<ServiceId, ServiceId> globals,
    Table<String, Addresses> addresses,
    Rotation rotation,
    Instant massDownAt,
    Table<ServiceId, Table<TaskId, TaskId>> onDownNodes,
    Table<ServiceId, Table<Slot, NodeId>> volumeNodes,
    Table<NodeId, NodeId> gossipOnly,
    Table<NodeId, NodeId> withoutGossip,
    Table<Integer, Table<NodeId, NodeId>> nodesByLoad,
    Table<String, List<StackRevision>> stackRevisions,
    Table<ServiceId, PlacementRules> placementRules,
    VolumeIndex volumeIndex) {

  public static final Snapshot EMPTY =
      new Snapshot(
          0,
          Instant.EPOCH,
          Optional.empty(),
          Table.empty(),
          Table.empty(),
          Table.empty(),
          Table.empty(),
          Table.empty(),
          Table.empty(),
          TakenNames.NONE,
          TakenNames.NONE,
          Table.empty(),
          Table.empty(),
          Table.empty(),
          Table.empty(),
          Table.empty(),
          Table.empty(),
          Table.empty(),
          Table.empty(),
          Rotation.START,
          Instant.MIN);

  /** Creates a snapshot whose tables from {@link #onDownNodes} onwards are empty. */
  public Snapshot(
      long index,
      Instant at,
      Optional<Cluster> cluster,
      Table<NodeId, Node> nodes,
      Table<ServiceId, Service> services,
      Table<TaskId, Task> tasks,
      Table<String, Network> networks,
      Table<String, Secret> secrets,
      Table<String, Config> configs,
      TakenNames secretNames,
      TakenNames configNames,
      Table<String, ServiceId> servicesByName,
      Table<ServiceId, ServiceTasks> tasksOf,
      Table<NodeId, NodeTasks> tasksOn,
      Table<ServiceId, ServiceId> waiting,
      Table<NodeId, NodeId> down,
      Table<ServiceId, ServiceId> globals,
      Table<String, Addresses> addresses,
      Table<String, Invitation> invitations,
      Rotation rotation,
      Instant massDownAt) {
    this(
        index,
        at,
        cluster,
        nodes,
        services,
        tasks,
        networks,
        secrets,
        configs,
        secretNames,
        configNames,
        servicesByName,
        tasksOf,
        tasksOn,
        waiting,
        down,
        globals,
        addresses,
        invitations,
        rotation,
        massDownAt,
        Table.empty(),
        Table.empty(),
        Table.empty(),
        Table.empty(),
        Table.empty(),
        Table.empty(),
        Table.empty());
  }

  /** Creates a snapshot that has no objects of other kinds than the given ones. */
  public Snapshot(
      long index,
      Instant at,
      Optional<Cluster> cluster,
      Table<NodeId, Node> nodes,
      Table<ServiceId, Service> services,
      Table<TaskId, Task> tasks,
      Table<String, Network> networks,
      Table<String, Secret> secrets,
      Table<String, Config> configs,
      TakenNames secretNames,
      TakenNames configNames,
      Table<String, ServiceId> servicesByName,
      Table<ServiceId, ServiceTasks> tasksOf,
      Table<NodeId, NodeTasks> tasksOn,
      Table<ServiceId, ServiceId> waiting,
      Table<NodeId, NodeId> down,
      Table<ServiceId, ServiceId> globals,
      Table<String, Addresses> addresses,
      Table<String, Invitation> invitations,
      Rotation rotation,
      Instant massDownAt,
      Table<ServiceId, Table<TaskId, TaskId>> onDownNodes,
      Table<ServiceId, Table<Slot, NodeId>> volumeNodes,
      Table<NodeId, NodeId> gossipOnly,
      Table<NodeId, NodeId> withoutGossip,
      Table<Integer, Table<NodeId, NodeId>> nodesByLoad,
      Table<String, List<StackRevision>> stackRevisions,
      Table<ServiceId, PlacementRules> placementRules) {
    this(
        index,
        at,
        cluster,
        nodes,
        services,
        tasks,
        objects(networks, secrets, configs, invitations),
        secretNames,
        configNames,
        servicesByName,
        tasksOf,
        tasksOn,
        waiting,
        down,
        globals,
        addresses,
        rotation,
        massDownAt,
        onDownNodes,
        volumeNodes,
        gossipOnly,
        withoutGossip,
        nodesByLoad,
        stackRevisions,
        placementRules,
        VolumeIndex.EMPTY);
  }

  private static Table<StoredKind<?>, Table<String, ?>> objects(
      Table<String, Network> networks,
      Table<String, Secret> secrets,
      Table<String, Config> configs,
      Table<String, Invitation> invitations) {
    Table.Builder<StoredKind<?>, Table<String, ?>> objects =
        Table.<StoredKind<?>, Table<String, ?>>empty().edit();
    StoredKinds.NETWORKS.setTable(objects, networks);
    StoredKinds.SECRETS.setTable(objects, secrets);
    StoredKinds.CONFIGS.setTable(objects, configs);
    StoredKinds.INVITATIONS.setTable(objects, invitations);
    return objects.build();
  }

  /** The result of applying changes: the new snapshot and its difference from the old one. */
  public record Step(Snapshot snapshot, Delta delta) {}

  /** Applies the changes of Raft entry {@code index}. The result is the same on every manager. */
  public Step apply(long index, Instant at, List<Change> changes) {
    return new SnapshotEditor(this, index, at).apply(changes);
  }

  /** Returns the objects of one kind, by ID. */
  public <T> Table<String, T> table(StoredKind<T> kind) {
    return kind.typed(objects.get(kind));
  }

  public Table<String, Network> networks() {
    return table(StoredKinds.NETWORKS);
  }

  public Table<String, Secret> secrets() {
    return table(StoredKinds.SECRETS);
  }

  public Table<String, Config> configs() {
    return table(StoredKinds.CONFIGS);
  }

  /** Returns the join tokens with limits. */
  public Table<String, Invitation> invitations() {
    return table(StoredKinds.INVITATIONS);
  }

  /** Whether orchestration is paused after a restore from backup. */
  public boolean holdsStill() {
    return cluster.filter(Cluster::holdsStill).isPresent();
  }

  /**
   * Returns the data format version in which Raft entries may be written: the cluster's or, if no
   * cluster exists yet, this binary's newest.
   */
  public int featureLevel() {
    return cluster.map(Cluster::featureLevel).orElseGet(FeatureLevel::known);
  }

  /** Whether all managers support the feature, so that it may be used. */
  public boolean has(ClusterFeature feature) {
    return feature.isIn(featureLevel());
  }

  public ServiceTasks tasksOf(ServiceId service) {
    return tasksOf.getOrDefault(service, ServiceTasks.EMPTY);
  }

  public SlotTasks slot(ServiceId service, Slot slot) {
    return tasksOf(service).slots().getOrDefault(slot, SlotTasks.EMPTY);
  }

  /** Returns the current and past tasks of one service replica, oldest first. */
  public List<Task> tasksIn(ServiceId service, Slot slot) {
    List<TaskId> ids = slot(service, slot).tasks();
    List<Task> found = new ArrayList<>(ids.size());
    for (TaskId id : ids) {
      Task task = tasks.get(id);
      if (task != null) {
        found.add(task);
      }
    }
    return found;
  }

  /** A node's name for messages; its id if the node has been removed. */
  public String nodeName(NodeId node) {
    return nodes.find(node).map(Node::name).orElse(node.value());
  }

  public NodeTasks tasksOn(NodeId node) {
    return tasksOn.getOrDefault(node, NodeTasks.EMPTY);
  }

  /** Returns the node's tasks, sorted by ID. */
  public Stream<Task> tasksOnInOrder(NodeId node) {
    return tasksOn(node).tasks().keys().stream().sorted().flatMap(id -> tasks.find(id).stream());
  }

  public Addresses addressesOf(String network) {
    return addresses.getOrDefault(network, Addresses.NONE);
  }

  /** Returns the removed networks whose addresses are still in use. */
  public Stream<Network> removedNetworks() {
    return addresses.stream().flatMap(on -> on.removed().stream());
  }

  public Optional<Service> serviceNamed(String name) {
    return servicesByName.find(name).flatMap(services::find);
  }
}
