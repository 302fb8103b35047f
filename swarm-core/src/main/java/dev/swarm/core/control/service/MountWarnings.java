package dev.swarm.core.control.service;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.VolumeWriter;
import dev.swarm.core.model.spec.MultipleWriters;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.SoleWriters;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Warns about risks to the data in a service's writable mounts. The spec must be valid. */
public final class MountWarnings {
  private MountWarnings() {}

  /**
   * Returns a warning if the order start-first has no effect, or would run two writers on one
   * mount.
   */
  public static Optional<String> ofStartFirst(Snapshot snapshot, Service service) {
    ServiceSpec spec = service.spec();
    if (!snapshot.has(ClusterFeature.DATA_SAFETY) || service.mode().isGlobal()) {
      return ofStartFirst(spec);
    }
    boolean asked =
        spec.getUpdate().getOrder() == UpdateOrder.START_FIRST
            || spec.getRollback().getOrder() == UpdateOrder.START_FIRST;
    if (!asked || !SoleWriters.forbidsOverlap(snapshot, service, spec.getTask())) {
      return Optional.empty();
    }
    return written(spec, mount -> true)
        .map(mounts ->
            "service %s writes to %s, so each task stops before its replacement starts, despite the order start-first. %s."
                .formatted(service.name(), mounts, MultipleWriters.REMEDY));
  }

  /** Returns a warning if an update or a rollback would run two writers on one mount. */
  static Optional<String> ofStartFirst(ServiceSpec spec) {
    boolean update = spec.getUpdate().getOrder() == UpdateOrder.START_FIRST;
    boolean rollback = spec.getRollback().getOrder() == UpdateOrder.START_FIRST;
    if (!(update || rollback) || cannotOverlap(spec)) {
      return Optional.empty();
    }
    String remedy = stopFirstRemedy(update, rollback);
    // A cluster volume's sharing mode decides whether two tasks may overlap.
    return written(spec, mount -> mount.getType() != Mount.Type.CLUSTER)
        .map(mounts ->
            ("service %s uses the order start-first, so an old and a new task can write to %s"
                    + " at the same time. Unless the application supports that, %s (in a"
                    + " Compose file, order: stop-first), or mount the data read-only.")
                .formatted(spec.getAnnotations().getName(), mounts, remedy));
  }

  private static String stopFirstRemedy(boolean update, boolean rollback) {
    if (update && rollback) {
      return "set --update-order stop-first and --rollback-order stop-first";
    }
    return update ? "set --update-order stop-first" : "set --rollback-order stop-first";
  }

  /** Returns a warning if a change gives a second replica the data that only one has written. */
  static Optional<String> ofSecondWriter(ServiceSpec before, ServiceSpec after) {
    if (after.getReplicated().getReplicas() < 2
        || StoppedServices.startedReplicas(before) > 1
        || cannotOverlap(after)) {
      return Optional.empty();
    }
    // The access mode of a cluster volume limits its writers.
    Predicate<Mount> common =
        mount -> mount.getType() != Mount.Type.CLUSTER && !mount.getSource().contains(".Task.");
    return written(after, common)
        .map(mounts ->
            ("service %s gets a second writer: its %d replicas can write to %s at the same"
                    + " time, which corrupts a database. Unless the application supports that,"
                    + " keep one replica.")
                .formatted(
                    after.getAnnotations().getName(), after.getReplicated().getReplicas(), mounts));
  }

  /** Whether a new task must run on the old task's node, which cannot run both. */
  private static boolean cannotOverlap(ServiceSpec spec) {
    return (ServiceMode.parse(spec).isGlobal() || Storage.of(spec.getTask()) == Storage.LOCAL)
        && SecondWriterAdmission.keepsReplicasApart(spec);
  }

  /**
   * Returns a warning if a task that moves to another node may leave data in a bind mount behind.
   * Only the operator knows whether a host directory is shared between nodes.
   */
  public static Optional<String> ofMove(ServiceSpec spec) {
    return written(spec, mount -> mount.getType() == Mount.Type.BIND)
        .map(mounts ->
            ("service %s writes to %s. Unless the nodes share that data, a task that moves to"
                    + " another node starts without it. To keep the service on its node, use"
                    + " --constraint node.hostname==NODE.")
                .formatted(spec.getAnnotations().getName(), mounts));
  }

  /**
   * Returns a warning for each service that has data on the node in replicas that do not exist now.
   * A drain's prediction cannot show that they would start without it.
   */
  public static List<String> ofIdleData(Snapshot snapshot, Node node) {
    return Volumes.on(snapshot, node.id()).stream()
        .filter(copy -> !Volumes.isShared(snapshot, copy.name(), node.id()))
        .flatMap(copy -> Volumes.writers(snapshot, copy).stream())
        .filter(writer -> !hasReplica(snapshot, writer))
        .map(writer ->
            ("service %s has data in volume %s on node %s. If its replica starts while the node"
                    + " is drained, it starts without that data. To make it wait, drain with"
                    + " --stop-pinned.")
                .formatted(writer.service(), writer.volume(), node.name()))
        .distinct()
        .sorted()
        .toList();
  }

  private static boolean hasReplica(Snapshot snapshot, VolumeWriter writer) {
    return snapshot.serviceNamed(writer.service()).stream()
        .flatMap(
            service -> snapshot.tasksIn(service.id(), new Slot.Replica(writer.replica())).stream())
        .anyMatch(Task::isRunnable);
  }

  /** Names the selected mounts that hold written data: {@code volume db, host path /srv}. */
  private static Optional<String> written(ServiceSpec spec, Predicate<Mount> selected) {
    String names =
        spec.getTask().getContainer().getMountsList().stream()
            .filter(mount -> selected.test(mount) && Storage.of(mount) != Storage.NONE)
            .map(MountWarnings::name)
            .distinct()
            .collect(Collectors.joining(", "));
    return names.isEmpty() ? Optional.empty() : Optional.of(names);
  }

  static String name(Mount mount) {
    if (mount.getSource().isEmpty()) {
      return "the volume at " + mount.getTarget();
    }
    return (mount.getType() == Mount.Type.BIND ? "host path " : "volume ") + mount.getSource();
  }
}
