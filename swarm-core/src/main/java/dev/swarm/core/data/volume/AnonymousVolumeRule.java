package dev.swarm.core.data.volume;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.KeptVolumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.core.model.spec.KeptMounts;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.ServiceTasks;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which tasks keep the anonymous volumes that they write. See {@code
 * docs/design/task-data.md}.
 */
public final class AnonymousVolumeRule {
  private AnonymousVolumeRule() {}

  /** Whether the service's next task mounts an anonymous volume that an earlier task wrote. */
  public static boolean hasKeptVolumes(Service service) {
    return !KeptMounts.in(service.template().spec()).isEmpty();
  }

  public static Optional<KeptVolumes> find(Snapshot snapshot, ServiceId service) {
    return snapshot.table(StoredKinds.KEPT_VOLUMES).find(service.value());
  }

  /**
   * Returns a proposed version of a service with the mounts of its kept anonymous volumes, as the
   * store would add them.
   */
  public static Service withKeptVolumes(Snapshot snapshot, Service service) {
    return find(snapshot, service.id()).map(kept -> kept.mountedIn(service)).orElse(service);
  }

  /**
   * Returns the template for the slot's next task. Only the replica that has written the kept
   * volumes gets their mounts.
   */
  public static TaskTemplate template(Snapshot snapshot, Service service, Slot slot) {
    return find(snapshot, service.id())
        .map(kept -> kept.template(service, slot))
        .orElse(service.template());
  }

  /**
   * Returns the replica that has the kept volumes. The service starts it first and removes it last.
   */
  public static Optional<Slot> owner(Snapshot snapshot, Service service) {
    return find(snapshot, service.id())
        .filter(kept -> kept.state().getVolumesCount() > 0)
        .map(KeptVolumes::slot);
  }

  /** Whether the node's daemon can keep, report and receive an anonymous volume. */
  public static boolean isSupportedBy(Node node) {
    return node.description().getFeatureLevel() >= ClusterFeature.DATA_SAFETY.level();
  }

  /** Whether every anonymous volume that the service's present tasks write is kept. */
  public static boolean covers(Snapshot snapshot, Service service) {
    return appliesTo(snapshot, service)
        && tasks(snapshot, service.id())
            .filter(Task::occupiesNode)
            .flatMap(task -> snapshot.nodes().find(task.node()).stream())
            .allMatch(AnonymousVolumeRule::isSupportedBy);
  }

  /**
   * Whether the task's node must report the anonymous volumes that the task writes. That includes a
   * task that is stopping, because some programs save their data only then.
   */
  public static boolean isWatched(Snapshot snapshot, Task task) {
    Service service = snapshot.services().get(task.serviceId());
    if (service == null || !appliesTo(snapshot, service)) {
      return false;
    }
    ServiceTasks tasks = snapshot.tasksOf(service.id());
    if (service.mode().equals(new ServiceMode.Replicated(1)) && !tasks.runnable().isEmpty()) {
      return tasks.runnable().size() == 1 && tasks.runnable().contains(task.slot());
    }
    return tasks(snapshot, service.id())
        .filter(other -> other.occupiesNode() && !snapshot.down().contains(other.node()))
        .allMatch(other -> other.slot().equals(task.slot()));
  }

  /** Returns the tasks for which a change may have altered {@link #isWatched} or a kept mount. */
  public static Stream<Task> affectedTasks(Snapshot now, Delta delta) {
    if (delta.clusters().stream().anyMatch(AnonymousVolumeRule::enablesFeature)) {
      return now.tasks().stream().filter(Task::occupiesNode);
    }
    Stream<ServiceId> edited =
        delta.services().stream()
            .filter(changed -> changed.before().isPresent() && changed.after().isPresent())
            .filter(changed ->
                isAtMostOne(changed.before().orElseThrow()) || isAtMostOne(changed.latest()))
            .map(changed -> changed.latest().id());
    Stream<ServiceId> recorded =
        delta.of(StoredKinds.KEPT_VOLUMES).stream()
            .map(changed -> new ServiceId(changed.latest().id()));
    Stream<ServiceId> shrunk =
        delta.tasks().stream()
            .filter(changed -> changed.before().filter(Task::isRunnable).isPresent())
            .filter(changed -> changed.after().filter(Task::isRunnable).isEmpty())
            .map(changed -> changed.latest().serviceId())
            .filter(id -> now.tasksOf(id).runnable().size() == 1);
    return Stream.of(edited, recorded, shrunk)
        .flatMap(ids -> ids)
        .distinct()
        .flatMap(id -> tasks(now, id))
        .filter(Task::occupiesNode);
  }

  private static boolean enablesFeature(Delta.Changed<Cluster> changed) {
    int level = ClusterFeature.DATA_SAFETY.level();
    return changed.before().filter(cluster -> cluster.featureLevel() < level).isPresent()
        && changed.latest().featureLevel() >= level;
  }

  private static boolean appliesTo(Snapshot snapshot, Service service) {
    return isAtMostOne(service)
        && snapshot.has(ClusterFeature.DATA_SAFETY)
        && AnonymousVolumePolicy.appliesTo(service.spec());
  }

  private static boolean isAtMostOne(Service service) {
    return service.mode() instanceof ServiceMode.Replicated mode && mode.replicas() <= 1;
  }

  private static Stream<Task> tasks(Snapshot snapshot, ServiceId service) {
    return snapshot.tasksOf(service).slots().stream()
        .flatMap(slot -> slot.tasks().stream())
        .flatMap(id -> snapshot.tasks().find(id).stream());
  }
}
