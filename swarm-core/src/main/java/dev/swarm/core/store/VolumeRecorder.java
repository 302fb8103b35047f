package dev.swarm.core.store;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.VolumeWriter;
import dev.swarm.core.model.spec.Storage;
import docker.swarmkit.v1.Mount;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Records which node has the data of each replica, while a Raft entry is applied. A record is
 * therefore atomic with the status report that causes it, and adds nothing to the log. Frozen: see
 * {@link SchemaRules}.
 */
final class VolumeRecorder {
  /** Beyond this many services, a copy forgets those that were removed, oldest first. */
  static final int SERVICES_PER_COPY = 16;

  /** How many copies that no service uses are remembered for each node. */
  static final int UNUSED_PER_NODE = 1000;

  /** A node's copies are scanned only once for this many new ones. */
  private static final int SCAN_INTERVAL = 100;

  private final SnapshotEditor store;

  VolumeRecorder(SnapshotEditor store) {
    this.store = store;
  }

  /** Records a task's start. A task that fails to start on another node takes no record along. */
  void advanced(Task before, Task after) {
    boolean runs = before.isRunnable() && VolumeNodes.hasRun(after) && !VolumeNodes.hasRun(before);
    boolean marks = store.has(Schema.VOLUME_MARKS);
    boolean starts =
        (VolumeNodes.hasStarted(after) || (marks && mayHaveRun(before, after)))
            && !VolumeNodes.hasStarted(before);
    if (!(runs || starts) || VolumeNames.written(after.template()).isEmpty()) {
      return;
    }
    NodeId leftOn = after.attempt().volumeLeftOn();
    // Nothing can return to a removed node, so the first attempt elsewhere takes over.
    boolean takesOver =
        runs || (marks && before.isRunnable() && !leftOn.isNone() && store.node(leftOn) == null);
    Table<String, NodeVolume> earlier = copies();
    if (takesOver || leftOn.isNone() || !marks) {
      record(after.template(), after.slot(), after.node(), leftOn, takesOver);
    }
    if (marks) {
      new VolumeTakeover(store).started(after, earlier).forEach(this::leave);
    }
  }

  /**
   * Whether the task may have run without a report of that. A short run may be reported only as a
   * shutdown, and a run on an unreachable node not at all.
   */
  private boolean mayHaveRun(Task before, Task after) {
    if (!before.occupiesNode() || before.isHeld()) {
      return false;
    }
    if (after.state() == TaskState.SHUTDOWN) {
      return after.isRunnable() || after.status().run().exitCode() != 0;
    }
    return before.isRunnable()
        && after.desired() == TaskState.REMOVE
        && Optional.ofNullable(store.node(after.node())).filter(Node::isReady).isEmpty();
  }

  private void record(TaskTemplate template, Slot slot, NodeId id, NodeId leftOn, boolean runs) {
    Node node = store.node(id);
    if (node == null) {
      return;
    }
    String service = template.service().getName();
    for (Mount mount : VolumeNames.written(template)) {
      String name = VolumeNames.of(mount, template, slot, node);
      NodeVolume copy = copies().getOrDefault(NodeVolume.id(name, id), NodeVolume.of(name, id));
      if (copy.state() == State.FOUND) {
        copy = copy.withState(State.CURRENT);
      }
      if (!(slot instanceof Slot.Replica(int replica))) {
        put(copy, service);
        continue;
      }
      String source = VolumeNames.of(mount, template, slot, null);
      VolumeWriter writer = writers().get(VolumeWriter.id(service, replica, source));
      if (writer == null) {
        boolean missed = copies().contains(NodeVolume.id(name, leftOn));
        put(started(copy, missed ? leftOn : NodeId.NONE, false), service);
        put(VolumeWriter.first(service, replica, source, name, node));
      } else if (runs && (!writer.redirected() || writer.node().equals(id) || !leftOn.isNone())) {
        follow(writer, copy, node);
      }
    }
  }

  /** Records that a known writer runs on {@code copy}. */
  private void follow(VolumeWriter writer, NodeVolume copy, Node node) {
    VolumeWriter next = writer.at(copy, false).startedOn(node);
    if (writer.copyId().equals(copy.id())) {
      if (!next.equals(writer)) {
        put(next);
      }
      return;
    }
    // A node can report the copy that this task has created before it reports the task.
    boolean returns =
        copies().find(copy.id()).filter(old -> old.state() != State.FOUND).isPresent()
            && writer.formerNodes().contains(copy.node());
    put(started(copy, writer.node(), returns), writer.service());
    put(next);
    leave(writer.copyId());
  }

  /** Records that a writer has left a copy. */
  private void leave(String copyId) {
    NodeVolume left = copies().get(copyId);
    if (left == null || store.volumes().writers().contains(left.id())) {
      return;
    }
    if (store.node(left.node()) == null || isShared(left)) {
      forget(left);
    } else if (left.isLatest()) {
      store.apply(new Change.Put<>(StoredKinds.VOLUMES, left.withState(State.LEFT_BEHIND)));
    }
  }

  /** Returns the copy after a replica's first start on it, with the data that the replica lacks. */
  private NodeVolume started(NodeVolume copy, NodeId leftOn, boolean returns) {
    NodeVolume current = copy.state() == State.LEFT_BEHIND ? copy.withState(State.CURRENT) : copy;
    return isShared(copy)
            && (store.node(leftOn) == null || isShared(NodeVolume.of(copy.name(), leftOn)))
        ? current
        : current.withLoss(
            leftOn.isNone() ? copy.dataLeftOn() : leftOn,
            copy.outdated() || returns || copy.state() == State.LEFT_BEHIND);
  }

  private boolean isShared(NodeVolume copy) {
    Node node = store.node(copy.node());
    return node != null && Storage.isShared(node.description(), copy.name());
  }

  private void put(VolumeWriter writer) {
    store.apply(new Change.Put<>(StoredKinds.VOLUME_WRITERS, writer));
  }

  private void put(NodeVolume copy, String service) {
    NodeVolume old = copies().get(copy.id());
    NodeVolume made = copy.services().contains(service) ? copy : withService(copy, service);
    if (!made.equals(old)) {
      store.apply(new Change.Put<>(StoredKinds.VOLUMES, made));
    }
    if (old == null) {
      forgetOldestUnused(copy.node());
    }
  }

  private NodeVolume withService(NodeVolume copy, String service) {
    List<String> services = new ArrayList<>(copy.services());
    for (String old : copy.services()) {
      if (services.size() >= SERVICES_PER_COPY && store.serviceNamed(old) == null) {
        services.remove(old);
        writersOf(copy).stream().filter(w -> w.service().equals(old)).forEach(this::forget);
      }
    }
    services.add(service);
    return copy.withServices(services);
  }

  private void forgetOldestUnused(NodeId node) {
    int count = store.volumes().byNode().getOrDefault(node, Table.empty()).size();
    if (count > UNUSED_PER_NODE && count % SCAN_INTERVAL == 0) {
      copiesOn(node).stream()
          .filter(copy -> copy.state() != State.INCOMPLETE && !isUsed(copy))
          .sorted(Comparator.comparingLong((NodeVolume copy) -> copy.meta().version()).reversed())
          .skip(UNUSED_PER_NODE)
          .forEach(this::forget);
    }
  }

  /**
   * Forgets the copies on a removed node. A copy stays while a service has replicas that have not
   * started elsewhere, so that they wait for it, or their start reports the loss.
   */
  void nodeRemoved(NodeId node) {
    copiesOn(node).stream()
        .filter(copy -> !isAwaited(copy) || !store.volumes().writers().contains(copy.id()))
        .forEach(this::forget);
  }

  /**
   * Whether a task may wait for this copy. From feature level 12, that holds for every latest copy,
   * because a service that is created again also waits for its data.
   */
  private boolean isAwaited(NodeVolume copy) {
    return isUsed(copy) || (copy.isLatest() && store.has(Schema.DATA_SAFETY));
  }

  void serviceRemoved() {
    store.volumes().byNode().keys().stream()
        .filter(node -> store.node(node) == null)
        .sorted()
        .forEach(this::nodeRemoved);
  }

  private boolean isUsed(NodeVolume copy) {
    return copy.services().stream()
        .map(store::serviceNamed)
        .anyMatch(service -> service != null && VolumeNames.mayWrite(service, copy.name()));
  }

  private void forget(NodeVolume copy) {
    writersOf(copy).forEach(this::forget);
    store.apply(new Change.Remove(StoredKinds.VOLUMES, copy.id()));
  }

  private void forget(VolumeWriter writer) {
    store.apply(new Change.Remove(StoredKinds.VOLUME_WRITERS, writer.id()));
  }

  /** Converts the task history, and the locations that lower feature levels record by slot. */
  void convert(
      Table<TaskId, Task> tasks,
      Table<ServiceId, Service> services,
      Table<ServiceId, Table<Slot, NodeId>> locations) {
    List<Task> started =
        tasks.stream()
            .filter(task -> VolumeNodes.hasStarted(task))
            .filter(task -> Storage.of(task.template().spec()) == Storage.LOCAL)
            .sorted(
                Comparator.comparing((Task task) -> task.attempt().hasRun())
                    .thenComparingLong(task -> task.meta().createdAtMillis())
                    .thenComparing(Task::id))
            .toList();
    for (ServiceId id : locations.keys().stream().sorted().toList()) {
      TaskTemplate template = services.find(id).orElseThrow().template();
      locations.getOrDefault(id, Table.empty()).entries().stream()
          .sorted(Map.Entry.comparingByKey())
          .forEach(held -> record(template, held.getKey(), held.getValue(), NodeId.NONE, false));
    }
    for (Task task : started.reversed()) {
      record(task.template(), task.slot(), task.node(), NodeId.NONE, false);
    }
    started.stream().filter(task -> task.attempt().hasRun()).forEach(this::convertLeftBehind);
  }

  private void convertLeftBehind(Task task) {
    Node node = store.node(task.node());
    for (Mount mount : VolumeNames.written(task.template())) {
      NodeVolume copy =
          NodeVolume.of(VolumeNames.of(mount, task.template(), task.slot(), node), task.node());
      if (node != null && !copies().contains(copy.id()) && !isShared(copy)) {
        put(copy.withState(State.LEFT_BEHIND), task.template().service().getName());
      }
    }
  }

  private Table<String, NodeVolume> copies() {
    return store.table(StoredKinds.VOLUMES);
  }

  private Table<String, VolumeWriter> writers() {
    return store.table(StoredKinds.VOLUME_WRITERS);
  }

  private List<NodeVolume> copiesOn(NodeId node) {
    return VolumeIndex.members(store.volumes().byNode(), node, copies());
  }

  private List<VolumeWriter> writersOf(NodeVolume copy) {
    return VolumeIndex.members(store.volumes().writers(), copy.id(), writers());
  }
}
