package dev.swarm.core.data.volume;

import dev.swarm.core.model.HostPath;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.spec.ExternalMounts;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.Indexes;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.TableIndex;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.v1.HostPathUse;
import docker.swarmkit.v1.Mount;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the tasks that the scheduler and the controllers must check again after a state change,
 * because {@link VolumeRule} or {@link HostPathRule} may now decide differently about them.
 */
public final class VolumeEvents {
  private static final TableIndex<HostPath, String> PATHS_BY_NODE =
      TableIndex.byEach(
          path -> path.state().getUsesList().stream().map(HostPathUse::getNodeId).toList());

  private static final String NO_SUITABLE_NODE = TaskPhrase.NO_SUITABLE_NODE.text("");

  private VolumeEvents() {}

  /** Calls {@code wake} for each slot whose task may now have to leave its node. */
  public static void forEachSlot(Snapshot now, Delta delta, BiConsumer<ServiceId, Slot> wake) {
    hostPathUsers(now, delta).forEach(id -> wakeSlots(now, id, wake));
    if (now.table(StoredKinds.VOLUMES).isEmpty()) {
      return;
    }
    Set<String> names = new TreeSet<>();
    changedCopies(delta).forEach(copy -> names.add(copy.latest().name()));
    for (Changed<Node> changed : delta.nodes()) {
      if (Delta.concernsTasks(changed)) {
        Volumes.on(now, changed.latest().id()).forEach(copy -> names.add(copy.name()));
      }
    }
    for (String name : names) {
      if (Volumes.isSingle(now, name)) {
        Volumes.users(now, name)
            .forEach(
                user -> user.slots(now).forEach(slot -> wake.accept(user.service().id(), slot)));
      }
    }
    for (Changed<Service> changed : delta.services()) {
      if (changesMounter(changed)) {
        Stream.concat(changed.before().stream(), changed.after().stream())
            .flatMap(service ->
                Stream.concat(
                    Stream.of(service),
                    VolumeUsers.of(now.services()).sharingWith(service.template())))
            .map(Service::id)
            .distinct()
            .forEach(id -> wakeSlots(now, id, wake));
      }
    }
  }

  private static void wakeSlots(Snapshot now, ServiceId service, BiConsumer<ServiceId, Slot> wake) {
    now.tasksOf(service).runnable().keys().stream()
        .sorted()
        .forEach(slot -> wake.accept(service, slot));
  }

  /** Returns the services whose host paths may belong on another node after the change. */
  private static Stream<ServiceId> hostPathUsers(Snapshot now, Delta delta) {
    Table<String, HostPath> records = now.table(StoredKinds.HOST_PATHS);
    if (records.isEmpty()) {
      return Stream.empty();
    }
    Set<String> stacks = new TreeSet<>();
    delta.of(StoredKinds.HOST_PATHS).forEach(path -> stacks.add(path.latest().state().getStack()));
    for (Changed<Service> changed : delta.services()) {
      Stream.concat(changed.before().stream(), changed.after().stream())
          .forEach(service -> stacks.addAll(Indexes.HOST_PATH_USERS.groupsOf(service)));
    }
    for (Changed<Node> changed : delta.nodes()) {
      if (Delta.concernsTasks(changed)) {
        records
            .in(PATHS_BY_NODE, changed.latest().id().value())
            .forEach(path -> stacks.add(path.state().getStack()));
      }
    }
    return stacks.stream()
        .flatMap(stack -> now.services().in(Indexes.HOST_PATH_USERS, stack))
        .map(Service::id)
        .sorted();
  }

  private static boolean changesHostPaths(Delta delta) {
    return !delta.of(StoredKinds.HOST_PATHS).isEmpty()
        || !delta.of(StoredKinds.PATH_HOMES).isEmpty()
        || delta.services().stream()
            .flatMap(changed -> Stream.concat(changed.before().stream(), changed.after().stream()))
            .anyMatch(VolumeEvents::hasHostPaths);
  }

  private static boolean hasHostPaths(Service service) {
    return !HostPathMount.of(service.spec()).isEmpty();
  }

  /**
   * Whether the change may let the scheduler place a pending task that waits for a volume, for a
   * host path, or for another task that uses the same data.
   */
  public static boolean mayPlace(Snapshot now, Delta delta) {
    return VolumeRule.changesDefaultDelay(delta)
        || changesHostPaths(delta)
        || !delta.of(StoredKinds.UNMARKED_VOLUMES).isEmpty()
        || !VolumeRule.changedHolds(now, delta).isEmpty()
        || delta.of(StoredKinds.VOLUME_WRITERS).stream()
            .anyMatch(writer -> writer.before().isPresent())
        || delta.services().stream().anyMatch(service -> changesSharer(now, service))
        || delta.tasks().stream().anyMatch(task -> leadsOthers(now, task) || endsWriter(task));
  }

  /**
   * Whether data or a fixed address may keep the service's pending tasks waiting for a particular
   * node. If so, a change of any node may let them start. If not, only a changed node that can take
   * them matters.
   */
  public static boolean mayBeTiedToNode(Snapshot now, Service service) {
    TaskTemplate template = service.template();
    if (FixedAddress.isUsedBy(template.spec())) {
      return true; // the address may be on a Down node
    }
    int mounts = template.spec().getContainer().getMountsCount();
    if (mounts == 0) {
      return false;
    }
    List<Mount> local = VolumeNames.local(template);
    return local.size() < mounts
        || local.stream().anyMatch(mount -> !isUnusedByOthers(now, mount.getSource()))
        || !ExternalMounts.of(template.service(), template.spec()).isEmpty()
        || !lacksOnlyASuitableNode(now, service);
  }

  /**
   * Whether all pending tasks of the service have the error "no suitable node". Such tasks wait
   * neither for data nor for a free IP address.
   */
  public static boolean lacksOnlyASuitableNode(Snapshot now, Service service) {
    for (TaskId id : now.tasksOf(service.id()).unscheduled().keys()) {
      Task task = now.tasks().get(id);
      if (task != null && !task.status().err().startsWith(NO_SUITABLE_NODE)) {
        return false;
      }
    }
    return true;
  }

  /** Whether no node has the volume, and only one service mounts it. */
  private static boolean isUnusedByOthers(Snapshot now, String name) {
    return !name.contains("{{")
        && Volumes.named(now, name).isEmpty()
        && Volumes.users(now, name).size() == 1;
  }

  private static boolean endsWriter(Changed<Task> changed) {
    Task task = changed.latest();
    return !task.isRunnable()
        && Delta.leftItsNode(changed)
        && Storage.of(task.template().spec()) != Storage.NONE;
  }

  /** Returns the nodes on which a copy has changed in a way that may concern other tasks. */
  static Stream<NodeId> nodesOfChangedCopies(Snapshot now, Delta delta) {
    // One entry can create a copy and then change it.
    Set<String> created =
        changedCopies(delta)
            .filter(copy -> copy.before().isEmpty())
            .map(copy -> copy.latest().id())
            .collect(Collectors.toSet());
    return changedCopies(delta)
        .map(Changed::latest)
        .filter(copy -> !created.contains(copy.id()) || !isPrivateFirstCopy(now, copy))
        .map(NodeVolume::node);
  }

  /**
   * Whether this is the only copy of a single volume, written by the only service that mounts it,
   * and that service has no task to place. The creation of such a copy affects no other task.
   */
  private static boolean isPrivateFirstCopy(Snapshot now, NodeVolume copy) {
    List<VolumeUsers.User> users = Volumes.users(now, copy.name());
    if (users.size() != 1 || Volumes.named(now, copy.name()).size() != 1) {
      return false;
    }
    Service service = users.getFirst().service();
    return copy.state() == NodeVolume.State.CURRENT
        && copy.services().equals(List.of(service.name()))
        && Volumes.isSingle(now, copy.name())
        && !now.waiting().contains(service.id())
        && !now.onDownNodes().contains(service.id());
  }

  /**
   * Returns the copies that have changed in more than their mark. Every start of a writer changes
   * the mark, which must not cause new checks.
   */
  private static Stream<Changed<NodeVolume>> changedCopies(Delta delta) {
    UnaryOperator<NodeVolume> normalize =
        copy -> copy.withMark(VolumeMarks.NONE).withMeta(Meta.NONE);
    return delta.of(StoredKinds.VOLUMES).stream()
        .filter(copy -> !copy.before().map(normalize).equals(copy.after().map(normalize)));
  }

  private static boolean changesMounter(Changed<Service> changed) {
    return Stream.concat(changed.before().stream(), changed.after().stream())
            .anyMatch(service -> Storage.mountsLocal(service.template().spec()))
        && !changed.before().map(Service::spec).equals(changed.after().map(Service::spec));
  }

  /**
   * Whether a service's change may concern a volume that another service mounts. A volume name with
   * a template always counts, because it could expand to any name.
   */
  private static boolean changesSharer(Snapshot now, Changed<Service> changed) {
    VolumeUsers users = VolumeUsers.of(now.services());
    return changesMounter(changed)
        && Stream.concat(changed.before().stream(), changed.after().stream())
            .map(Service::template)
            .anyMatch(template ->
                VolumeNames.local(template).stream()
                        .anyMatch(mount -> mount.getSource().contains("{{"))
                    || users.sharingWith(template).findAny().isPresent());
  }

  private static boolean leadsOthers(Snapshot now, Changed<Task> changed) {
    TaskTemplate template = changed.latest().template();
    if (ProjectLabels.isProject(template.service())
        && Storage.writtenHostPath(template.spec()).isPresent()) {
      return true;
    }
    return !VolumeNames.written(template).isEmpty()
        && VolumeUsers.of(now.services()).sharingWith(template).findAny().isPresent();
  }
}
