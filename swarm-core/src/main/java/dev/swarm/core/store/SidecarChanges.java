package dev.swarm.core.store;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Delta.Changed;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Finds the sidecars and owners that a state change concerns through their relation. */
public final class SidecarChanges {
  private SidecarChanges() {}

  /** Returns the services of each group of an owner and its sidecars in which something changed. */
  public static Set<ServiceId> services(Snapshot now, Delta delta) {
    if (!Sidecars.anyIn(now) && delta.services().isEmpty()) {
      return Set.of();
    }
    Set<ServiceId> concerned = new TreeSet<>();
    versions(delta).forEach(service -> addGroup(now, service, concerned));
    Stream.concat(tasks(delta).map(Task::serviceId), delta.moves().stream())
        .distinct()
        .flatMap(id -> now.services().find(id).stream())
        .forEach(service -> addGroup(now, service, concerned));
    return concerned;
  }

  private static void addGroup(Snapshot now, Service member, Set<ServiceId> into) {
    List<Service> owners = Sidecars.owners(now, member.spec().getAnnotations());
    Service first = owners.isEmpty() ? member : owners.getLast();
    List<Service> sidecars = Sidecars.allOf(now, first);
    if (!owners.isEmpty() || !sidecars.isEmpty()) {
      into.add(first.id());
      sidecars.forEach(sidecar -> into.add(sidecar.id()));
    }
  }

  /** Reports the slots whose tasks may now have to stop, to start or to stop waiting. */
  public static void forEachSlot(Snapshot now, Delta delta, BiConsumer<ServiceId, Slot> wake) {
    Set<ServiceId> whole = new TreeSet<>();
    versions(delta).forEach(service -> addGroup(now, service, whole));
    for (ServiceId id : whole) {
      now.tasksOf(id).runnable().keys().stream().sorted().forEach(slot -> wake.accept(id, slot));
    }
    if (Sidecars.anyIn(now)) {
      tasks(delta).forEach(task -> forTask(now, task, wake));
    }
  }

  private static void forTask(Snapshot now, Task task, BiConsumer<ServiceId, Slot> wake) {
    Sidecars.boundTo(now, task)
        .forEach(sidecar -> wake.accept(sidecar.serviceId(), sidecar.slot()));
    Sidecars.joinedTask(now, task).ifPresent(owner -> wake.accept(owner.serviceId(), owner.slot()));
    now.services().find(task.serviceId()).stream()
        .flatMap(owner -> Sidecars.beside(now, owner, task.slot()).stream())
        .forEach(replica -> wake.accept(replica.service().id(), replica.slot()));
  }

  private static Stream<Service> versions(Delta delta) {
    return delta.services().stream()
        .filter(changed ->
            !changed.before().map(Service::spec).equals(changed.after().map(Service::spec)))
        .flatMap(changed -> Stream.concat(changed.before().stream(), changed.after().stream()));
  }

  private static Stream<Task> tasks(Delta delta) {
    return delta.tasks().stream().filter(SidecarChanges::matters).map(Changed::latest);
  }

  private static boolean matters(Changed<Task> changed) {
    if (changed.before().isEmpty() || changed.after().isEmpty()) {
      return true;
    }
    Task before = changed.before().get();
    Task after = changed.after().get();
    return before.desired() != after.desired()
        || before.occupiesNode() != after.occupiesNode()
        || (after.isUnscheduled() && Sidecars.isSidecar(after) && before.status().err().isEmpty())
        || before.attempt().hasRun() != after.attempt().hasRun();
  }
}
