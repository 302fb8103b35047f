package dev.swarm.core.volume;

import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.spec.HostPathMount;
import dev.swarm.core.spec.ProjectLabels;
import dev.swarm.core.spec.Storage;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.VolumeUsers;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Finds the tasks for which a state change may alter what {@link VolumeRule} says. */
public final class VolumeEvents {
  private VolumeEvents() {}

  /** Reports the slots whose tasks may now have to leave their node. */
  public static void forEachSlot(Snapshot now, Delta delta, BiConsumer<ServiceId, Slot> wake) {
    hostPathUsers(now, delta).forEach(id -> wakeSlots(now, id, wake));
    if (now.table(StoredKinds.VOLUMES).isEmpty()) {
      return;
    }
    Set<String> names = new TreeSet<>();
    changedCopies(delta).forEach(copy -> names.add(copy.name()));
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
            .flatMap(
                service ->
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

  /** Returns the services with host paths, if the change may have given a path another node. */
  private static Stream<ServiceId> hostPathUsers(Snapshot now, Delta delta) {
    boolean changed =
        !now.table(StoredKinds.HOST_PATHS).isEmpty()
            && (changesHostPaths(delta) || delta.nodes().stream().anyMatch(Delta::concernsTasks));
    return changed
        ? now.services().stream().filter(VolumeEvents::hasHostPaths).map(Service::id).sorted()
        : Stream.empty();
  }

  private static boolean changesHostPaths(Delta delta) {
    return !delta.of(StoredKinds.HOST_PATHS).isEmpty()
        || delta.services().stream()
            .flatMap(changed -> Stream.concat(changed.before().stream(), changed.after().stream()))
            .anyMatch(VolumeEvents::hasHostPaths);
  }

  private static boolean hasHostPaths(Service service) {
    return !HostPathMount.of(service.spec()).isEmpty();
  }

  /** Whether a task that waits for a volume, or for another user of it, may now be placed. */
  public static boolean mayPlace(Snapshot now, Delta delta) {
    return VolumeRule.changesDefaultDelay(delta)
        || changesHostPaths(delta)
        || !VolumeRule.changedHolds(delta).isEmpty()
        || delta.of(StoredKinds.VOLUME_WRITERS).stream()
            .anyMatch(writer -> writer.before().isPresent())
        || delta.services().stream().anyMatch(VolumeEvents::changesMounter)
        || delta.tasks().stream().anyMatch(task -> leadsOthers(now, task));
  }

  /** Ignores the new mark that each start of a writer brings. */
  static Stream<NodeVolume> changedCopies(Delta delta) {
    UnaryOperator<NodeVolume> normalize =
        copy -> copy.withMark(VolumeMarks.NONE).withMeta(Meta.NONE);
    return delta.of(StoredKinds.VOLUMES).stream()
        .filter(copy -> !copy.before().map(normalize).equals(copy.after().map(normalize)))
        .map(Changed::latest);
  }

  private static boolean changesMounter(Changed<Service> changed) {
    return Stream.concat(changed.before().stream(), changed.after().stream())
            .anyMatch(service -> Storage.mountsLocal(service.spec().getTask()))
        && !changed.before().map(Service::spec).equals(changed.after().map(Service::spec));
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
