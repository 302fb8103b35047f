package dev.swarm.core.store;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.IssuedCertificates;
import dev.swarm.core.model.KeptVolumes;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.VolumeWriter;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.v1.DataKind;
import docker.swarmkit.v1.NodeRole;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Builds the next in-memory cluster state by applying changes to objects and indexes. */
final class SnapshotEditor {
  private final long index;
  private final Instant at;
  private Optional<Cluster> cluster;
  private final Table.Builder<NodeId, Node> nodes;
  private final Table.Builder<ServiceId, Service> services;
  private final Table.Builder<StoredKind<?>, Table<String, ?>> objects;
  private final Table.Builder<String, ServiceId> servicesByName;
  private final Table.Builder<NodeId, NodeId> down;
  private final Table.Builder<NodeId, NodeId> gossipOnly;
  private final Table.Builder<NodeId, NodeId> withoutGossip;
  private final Table.Builder<ServiceId, ServiceId> globals;
  private final Table.Builder<ServiceId, PlacementRules> placementRules;
  private final AddressIndex addresses;
  private final GroupedTableBuilder<ServiceId, Slot, NodeId> volumeNodes;
  private final StackRevisionEditor stackRevisions;
  private final TaskIndex tasks;
  private final TaskEditor edit;
  private final Instant massDownBefore;
  private final SchemaRules schema;
  private VolumeIndex volumes;
  private Rotation rotation;
  private TakenNames secretNames;
  private TakenNames configNames;

  private final List<Changed<Cluster>> changedClusters = new ArrayList<>();
  private final List<Changed<Node>> changedNodes = new ArrayList<>();
  private final List<Changed<Service>> changedServices = new ArrayList<>();
  private final List<Changed<?>> changedObjects = new ArrayList<>();

  SnapshotEditor(Snapshot base, long index, Instant at) {
    this.index = index;
    this.at = at;
    cluster = base.cluster();
    nodes = base.nodes().edit();
    VolumeUsers.index(base.services());
    Lookups.buildIndexes(base);
    services = base.services().edit();
    objects = base.objects().edit();
    secretNames = base.secretNames();
    configNames = base.configNames();
    servicesByName = base.servicesByName().edit();
    down = base.down().edit();
    gossipOnly = base.gossipOnly().edit();
    withoutGossip = base.withoutGossip().edit();
    globals = base.globals().edit();
    placementRules = base.placementRules().edit();
    volumeNodes = new GroupedTableBuilder<>(base.volumeNodes());
    stackRevisions = new StackRevisionEditor(base.stackRevisions());
    volumes = base.volumeIndex();
    rotation = base.rotation();
    massDownBefore = base.massDownAt();
    addresses = new AddressIndex(base.addresses(), id -> table(StoredKinds.NETWORKS).contains(id));
    tasks = new TaskIndex(base, at, services, down, addresses);
    edit = new TaskEditor(at, this::touch, services, nodes, tasks);
    schema = new SchemaRules(this, tasks, services, volumeNodes);
  }

  Snapshot.Step apply(List<Change> changes) {
    for (Change change : changes) {
      apply(change);
    }
    Snapshot after = build(changedNodes.stream().anyMatch(MassDown::dependsOn));
    return new Snapshot.Step(
        after,
        new Delta(
            changedClusters,
            changedNodes,
            changedServices,
            tasks.changed(),
            changedObjects,
            after.massDownAt().isBefore(massDownBefore),
            edit.movedServices()));
  }

  /**
   * Builds the in-memory cluster state, with its indexes, from the objects in a Raft snapshot. This
   * editor must have started from an empty state.
   */
  Snapshot restore(SnapshotImage image) {
    cluster = image.cluster();
    image.objects().forEach(this::restoreObject);
    for (Node stored : image.nodes()) {
      Node node = stored.withIssued(issued(null, stored));
      nodes.put(node.id(), node);
      addresses.node(null, node);
      indexOverlaySupport(node);
      tasks.tasksOn(node.id()).put(node);
      if (node.isDown()) {
        down.put(node.id(), node.id());
      }
    }
    for (Service service : image.services()) {
      services.put(service.id(), service);
      addresses.service(null, service);
      servicesByName.put(service.name(), service.id());
      indexPlacementRules(service);
      if (service.mode().isGlobal()) {
        globals.put(service.id(), service.id());
      }
    }
    restoreTasks(image);
    for (SnapshotImage.NodeHistory history : image.failures()) {
      tasks.tasksOn(history.node()).restoreFailures(history.failures());
    }
    image.cursors().forEach(cursor -> addresses.restore(cursor.network(), cursor.last()));
    image.removed().forEach(addresses::networkRemoved);
    image.volumeNodes().forEach(held -> volumeNodes.put(held.service(), held.slot(), held.node()));
    image.stackRevisions().forEach(stackRevisions::put);
    rotation = image.rotation();
    return build(/* recount= */ true);
  }

  /** Loads the tasks. Equal IDs that were decoded separately share one object, to save memory. */
  private void restoreTasks(SnapshotImage image) {
    Map<TaskId, TaskId> ids = HashMap.newHashMap(image.tasks().size());
    for (SnapshotImage.SlotHistory slot : image.slots()) {
      tasks.tasksOf(slot.service()).putSlot(slot.slot(), slot.tasks());
      slot.tasks().tasks().forEach(id -> ids.put(id, id));
    }
    for (Task task : image.tasks()) {
      Node node = nodes.get(task.node());
      tasks.store(
          null,
          new Task(
              ids.getOrDefault(task.id(), task.id()),
              task.meta(),
              task.template(),
              task.slot(),
              node == null ? task.node() : node.id(),
              task.desired(),
              TaskEditor.compact(task.status()),
              task.networks(),
              task.claims(),
              task.attempt()));
    }
  }

  private Snapshot build(boolean recount) {
    Table<NodeId, Node> allNodes = nodes.build();
    Table<NodeId, NodeId> allDown = down.build();
    return new Snapshot(
        index,
        at,
        cluster,
        allNodes,
        services.build(),
        tasks.tasks(),
        objects.build(),
        secretNames,
        configNames,
        servicesByName.build(),
        tasks.byService(),
        tasks.byNode(),
        tasks.waiting(),
        allDown,
        globals.build(),
        addresses.build(),
        rotation,
        recount ? MassDown.at(allNodes, allDown) : massDownBefore,
        tasks.onDownNodes(),
        volumeNodes.build(),
        gossipOnly.build(),
        withoutGossip.build(),
        tasks.nodesByLoad(),
        stackRevisions.build(),
        placementRules.build(),
        volumes);
  }

  void apply(Change change) {
    switch (change) {
      case Change.PutCluster put -> putCluster(put.cluster());
      case Change.PutNode put -> putNode(put.node());
      case Change.RemoveNode remove -> removeNode(remove.id());
      case Change.PutService put -> putService(put.service());
      case Change.RemoveService remove -> removeService(remove.id());
      case Change.CreateTask create -> createTask(create);
      case Change.AdvanceTask advance -> advance(advance);
      case Change.AssignTask assign -> edit.assign(assign);
      case Change.AttachTask attach -> edit.attach(attach);
      case Change.RemoveTask remove -> {
        edit.remove(remove.id());
        removeObject(StoredKinds.TASK_INSTANCES, remove.id().value());
      }
      case Change.PutMove put -> edit.putMove(put);
      case Change.Put<?> put -> putObject(put);
      case Change.Remove remove -> removeObject(remove.kind(), remove.id());
      case Change.Shorthand shorthand -> apply(shorthand.expand());
      case Change.PutStackRevision put -> stackRevisions.put(put.revision());
      case Change.RemoveStackRevision remove ->
          stackRevisions.remove(remove.stack(), remove.number());
      case Change.SetDataVersion set when set.kind() == DataKind.DATA_KIND_SECRET ->
          setDataVersion(StoredKinds.SECRETS, set);
      case Change.SetDataVersion set -> setDataVersion(StoredKinds.CONFIGS, set);
    }
  }

  VolumeIndex volumes() {
    return volumes;
  }

  @Nullable Node node(NodeId id) {
    return nodes.get(id);
  }

  @Nullable Service serviceNamed(String name) {
    ServiceId id = servicesByName.get(name);
    return id == null ? null : services.get(id);
  }

  Table<ServiceId, Service> services() {
    return services.build();
  }

  /**
   * Returns the existing nodes on which a service's replicas last ran with a writable host path.
   */
  List<NodeId> hostPathNodes(ServiceId service) {
    return volumeNodes.build().getOrDefault(service, Table.empty()).stream()
        .filter(nodes::contains)
        .distinct()
        .sorted()
        .toList();
  }

  /** Gives another node the service's replicas that last wrote their host paths on {@code from}. */
  void moveHostPaths(ServiceId service, NodeId from, NodeId to) {
    Table<Slot, NodeId> slots = volumeNodes.build().getOrDefault(service, Table.empty());
    slots.keys().stream()
        .filter(slot -> from.equals(slots.get(slot)))
        .forEach(slot -> volumeNodes.put(service, slot, to));
  }

  VolumeUsers volumeUsers() {
    return VolumeUsers.of(services.build());
  }

  Table<NodeId, Node> nodes() {
    return nodes.build();
  }

  Optional<Cluster> cluster() {
    return cluster;
  }

  boolean has(Schema meaning) {
    return meaning.isIn(featureLevel());
  }

  private int featureLevel() {
    return cluster.map(Cluster::featureLevel).orElseGet(FeatureLevel::known);
  }

  <T> Table<String, T> table(StoredKind<T> kind) {
    return kind.typed(objects.get(kind));
  }

  private <T> void restoreObject(Change.Put<T> put) {
    store(put.kind(), put.kind().id.apply(put.object()), put.object());
  }

  private <T> void putObject(Change.Put<T> put) {
    StoredKind<T> kind = put.kind();
    String id = kind.id.apply(put.object());
    Meta meta = touch(table(kind).find(id).map(kind.meta).orElse(Meta.NONE));
    changedObjects.add(store(kind, id, kind.withMeta.apply(put.object(), meta)));
    if (put.object() instanceof BackupObject object) {
      schema.backupObjectStored(object);
    } else if (put.object() instanceof KeptVolumes kept) {
      mountKeptVolumes(kept);
    }
  }

  /**
   * Changes only templates. The service keeps its version, so that no client's update conflicts.
   */
  private void mountKeptVolumes(KeptVolumes kept) {
    Service old = services.get(new ServiceId(kept.id()));
    if (old == null) {
      return;
    }
    Service made = kept.mountedIn(old);
    if (made.template() != old.template()) {
      services.put(made.id(), made);
      tasks.serviceChanged(made.id(), old, made);
      changedServices.add(changed(old, made));
    }
    edit.mountInWriters(kept);
  }

  private void removeObject(StoredKind<?> kind, String id) {
    if (table(kind).contains(id)) {
      changedObjects.add(store(kind, id, null));
    }
  }

  private <T extends Payload<T>> void setDataVersion(
      StoredKind<T> kind, Change.SetDataVersion set) {
    T old = table(kind).get(set.id());
    if (old != null) {
      putObject(new Change.Put<>(kind, old.withDataVersion(set.version())));
    }
  }

  /** Stores an object or, if {@code made} is null, removes it. */
  private <T> Changed<T> store(StoredKind<T> kind, String id, @Nullable T made) {
    Table.Builder<String, T> table = table(kind).edit();
    T old = table.get(id);
    table.compute(id, key -> made);
    kind.setTable(objects, table.build());
    indexObject(old, made);
    return changed(old, made);
  }

  /** Updates the indexes of the few kinds that have any. */
  private void indexObject(@Nullable Object old, @Nullable Object made) {
    if (old instanceof Secret || made instanceof Secret) {
      secretNames = secretNames.after((Secret) old, (Secret) made);
    } else if (old instanceof Config || made instanceof Config) {
      configNames = configNames.after((Config) old, (Config) made);
    } else if (old instanceof NodeVolume || made instanceof NodeVolume) {
      volumes = volumes.afterCopy((NodeVolume) old, (NodeVolume) made);
    } else if (old instanceof VolumeWriter || made instanceof VolumeWriter) {
      volumes = volumes.afterWriter((VolumeWriter) old, (VolumeWriter) made);
    } else if (old == null && made instanceof Network created) {
      rotation = rotation.after(created);
      addresses.networkCreated(created.id());
    } else if (made == null && old instanceof Network removed) {
      addresses.networkRemoved(removed);
    }
  }

  boolean hasTaskOn(ServiceId service, Slot slot, NodeId node) {
    return tasks.tasksOf(service).slot(slot).tasks().stream()
        .map(tasks::get)
        .anyMatch(task -> task != null && task.occupiesNode() && task.node().equals(node));
  }

  private void createTask(Change.CreateTask create) {
    Task task = edit.create(create, table(StoredKinds.KEPT_VOLUMES).get(create.service().value()));
    if (task != null) {
      schema.taskCreated(task);
    }
  }

  private void advance(Change.AdvanceTask advance) {
    Task before = tasks.get(advance.id());
    edit.advance(advance);
    Task after = tasks.get(advance.id());
    if (before != null && after != null) {
      schema.taskAdvanced(before, after);
    }
  }

  private Meta touch(Meta meta) {
    return meta.touched(index, at.toEpochMilli());
  }

  private static <T> Changed<T> changed(@Nullable T before, @Nullable T after) {
    return new Changed<>(Optional.ofNullable(before), Optional.ofNullable(after));
  }

  private void putCluster(Cluster put) {
    Cluster made = put.withMeta(touch(cluster.map(Cluster::meta).orElse(Meta.NONE)));
    changedClusters.add(new Changed<>(cluster, Optional.of(made)));
    int before = featureLevel();
    cluster = Optional.of(made);
    schema.clusterChanged(before);
  }

  Snapshot recordVolumes() {
    schema.convertToVolumeRecords();
    return build(/* recount= */ false);
  }

  private void putNode(Node put) {
    Node old = nodes.get(put.id());
    Node made =
        put.withMeta(touch(old == null ? Meta.NONE : old.meta())).withIssued(issued(old, put));
    nodes.put(made.id(), made);
    addresses.node(old, made);
    indexOverlaySupport(made);
    tasks.tasksOn(made.id()).put(made);
    if (made.isDown()) {
      down.put(made.id(), made.id());
    } else if (old != null && old.isDown()) {
      down.remove(made.id());
    }
    if (made.isDown() != (old != null && old.isDown())
        || made.lacksItsEngine() != (old != null && old.lacksItsEngine())
        || (old == null
            ? !made.isActive()
            : made.spec().getAvailability() != old.spec().getAvailability())) {
      tasks.nodeStateChanged(made.id());
    }
    changedNodes.add(changed(old, made));
  }

  private void indexOverlaySupport(Node node) {
    Tables.mark(gossipOnly, node.id(), node.carriesOverlaysByGossip());
    Tables.mark(withoutGossip, node.id(), node.carriesOverlaysAsTold() && !node.tellsStock());
  }

  /**
   * Returns the node's certificate history with the certificate of {@code put} added. Starts from
   * the stored node {@code old}, because the history in {@code put} may be stale.
   */
  private IssuedCertificates issued(@Nullable Node old, Node put) {
    IssuedCertificates before = old == null ? put.issued() : old.issued();
    boolean same =
        old != null
            && old.certificate().getCertificate().equals(put.certificate().getCertificate());
    IssuedCertificates after = same ? before : before.with(put.certificate(), at);
    return put.role() == NodeRole.MANAGER ? after : after.asOfAWorker();
  }

  private void removeNode(NodeId id) {
    Node old = nodes.remove(id);
    if (old != null) {
      if (old.isDown()) {
        down.remove(id);
      }
      tasks.tasksOn(id).put(null);
      if (old.isDown() || old.lacksItsEngine() || !old.isActive()) {
        tasks.nodeStateChanged(id);
      }
      addresses.node(old, null);
      gossipOnly.remove(id);
      withoutGossip.remove(id);
      schema.nodeRemoved(id);
      changedNodes.add(changed(old, null));
    }
  }

  private void putService(Service put) {
    Service old = services.get(put.id());
    Service made = put.withMeta(touch(old == null ? Meta.NONE : old.meta()));
    KeptVolumes kept = table(StoredKinds.KEPT_VOLUMES).get(put.id().value());
    if (kept != null) {
      made = kept.mountedIn(made);
    }
    if (old != null && made.template() != old.template()) {
      made = made.keepingTemplate(old.template());
    }
    services.put(made.id(), made);
    addresses.service(old, made);
    rotation = rotation.after(Optional.ofNullable(old), made);
    if (old == null || !old.name().equals(made.name())) {
      if (old != null) {
        servicesByName.remove(old.name());
      }
      servicesByName.put(made.name(), made.id());
    }
    if (made.mode().isGlobal()) {
      globals.put(made.id(), made.id());
    } else if (old != null && old.mode().isGlobal()) {
      globals.remove(made.id());
    }
    indexPlacementRules(made);
    tasks.serviceChanged(made.id(), old, made);
    schema.serviceChanged(old, made);
    changedServices.add(changed(old, made));
  }

  private void indexPlacementRules(Service service) {
    PlacementRules rules = PlacementRules.of(service.spec().getAnnotations());
    if (rules.isEmpty()) {
      placementRules.remove(service.id());
    } else {
      placementRules.put(service.id(), rules);
    }
  }

  private void removeService(ServiceId id) {
    Service old = services.remove(id);
    if (old != null) {
      servicesByName.remove(old.name());
      removeObject(StoredKinds.ROLLOUTS, id.value());
      removeObject(StoredKinds.DECLARATIONS, id.value());
      removeObject(StoredKinds.KEPT_VOLUMES, id.value());
      globals.remove(id);
      placementRules.remove(id);
      schema.serviceRemoved(old);
      addresses.service(old, null);
      tasks.serviceChanged(id, old, null);
      changedServices.add(changed(old, null));
    }
  }
}
