package dev.swarm.core.orchestration;

import dev.swarm.core.base.constraint.Constraint;
import dev.swarm.core.data.csi.TaskVolumes;
import dev.swarm.core.data.volume.VolumeEvents;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.VolumeWriter;
import dev.swarm.core.model.spec.MultipleWriters;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.orchestration.ServiceController.ServiceKey;
import dev.swarm.core.orchestration.SlotController.SlotKey;
import dev.swarm.core.placement.filter.PlacementRuleChanges;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.SidecarChanges;
import dev.swarm.core.store.SlotAttempts;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.SoleWriters;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.v1.ClusterVolumeState.Use;
import docker.swarmkit.v1.Platform;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The controller that restarts and replaces the tasks of each service replica, and prunes the
 * replica's task history.
 */
public final class SlotController implements Controller<SlotKey> {
  /**
   * The work queue key for one replica of a service, or for a global service on one node. With no
   * service, it stands for the network attachments of a node's standalone containers.
   */
  public record SlotKey(ServiceId service, Slot slot) implements Key {
    @Override
    public String describe(Snapshot snapshot) {
      return service.isNone()
          ? "network attachments of node " + slot
          : "slot " + slot + " of " + ServiceKey.describe(snapshot, service);
    }

    // Written out because most task changes queue a key, and the generated methods are slower.
    @Override
    public int hashCode() {
      return 31 * service.hashCode() + slot.hashCode();
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof SlotKey key && key.slot.equals(slot) && key.service.equals(service);
    }
  }

  @Override
  public Class<SlotKey> keys() {
    return SlotKey.class;
  }

  @Override
  public Stream<SlotKey> all(Snapshot snapshot) {
    return ServiceController.services(snapshot).flatMap(service -> slots(snapshot, service));
  }

  private static Stream<SlotKey> slots(Snapshot snapshot, ServiceId service) {
    return snapshot.tasksOf(service).slots().keys().stream()
        .sorted()
        .map(slot -> new SlotKey(service, slot));
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super SlotKey> wake) {
    for (Changed<Cluster> changed : delta.clusters()) {
      onCluster(now, changed, wake);
    }
    for (Changed<Node> changed : delta.nodes()) {
      if (Delta.concernsTasks(changed)) {
        onNode(now, changed.latest().id(), wake);
      }
    }
    onVolumes(now, delta, wake);
    if (delta.massReceded() || VolumeRule.changesDefaultDelay(delta)) {
      now.down().keys().stream().sorted().forEach(down -> runnableOn(now, down, wake));
    }
    for (Changed<Service> changed : delta.services()) {
      if (changed.after().isEmpty()
          || movesTasks(changed)
          || changesSplit(changed)
          || outdatesStandIns(now, changed)) {
        slots(now, changed.latest().id()).forEach(wake);
      } else if (releasesHistory(changed)) {
        overLimit(now, changed.latest().id(), wake);
      }
    }
    PlacementRuleChanges.forEachSlot(
        now, delta, (service, slot) -> wake.accept(new SlotKey(service, slot)));
    SidecarChanges.forEachSlot(
        now, delta, (service, slot) -> wake.accept(new SlotKey(service, slot)));
    long historyLimit = SlotReconciler.historyLimit(now.cluster());
    for (Changed<Task> changed : delta.tasks()) {
      if (concernsSlot(now, changed, historyLimit)) {
        wake.accept(new SlotKey(changed.latest().serviceId(), changed.latest().slot()));
      }
      if (DrainPolicy.releasesGlobalTasks(now, changed)) {
        globalsOn(now, changed.latest().node(), wake);
      }
    }
    DrainPolicy.nodesWithFewerTasks(now, delta).forEach(node -> runnableOn(now, node, wake));
  }

  private static void onVolumes(Snapshot now, Delta delta, Consumer<? super SlotKey> wake) {
    VolumeRule.changedHolds(now, delta).forEach(node -> runnableOn(now, node, wake));
    VolumeEvents.forEachSlot(
        now, delta, (service, slot) -> wake.accept(new SlotKey(service, slot)));
    TaskVolumes.changedUses(delta)
        .filter(Use::getRevoked)
        .flatMap(use -> now.tasks().find(new TaskId(use.getTaskId())).stream())
        .forEach(task -> wake.accept(new SlotKey(task.serviceId(), task.slot())));
    for (Changed<VolumeWriter> changed : delta.of(StoredKinds.VOLUME_WRITERS)) {
      VolumeWriter writer = changed.latest();
      ServiceId service = now.servicesByName().get(writer.service());
      if (service != null && writer.redirected()) {
        wake.accept(new SlotKey(service, new Slot.Replica(writer.replica())));
      }
    }
  }

  private static boolean concernsSlot(Snapshot now, Changed<Task> changed, long historyLimit) {
    Task task = changed.latest();
    if (wasOnlyScheduled(changed)) {
      return now.onDownNodes().contains(task.serviceId());
    }
    if (onlyReportedProgress(changed)) {
      if (task.state() == TaskState.RUNNING
          && (SlotAttempts.isStandIn(task) || now.onDownNodes().contains(task.serviceId()))) {
        return true; // it may take over from a task on a Down node
      }
      if (changed.before().filter(NodeReturn::isMarked).isPresent()) {
        return true; // its stand-in may no longer be needed
      }
      // Progress can make an older task dispensable, which matters only above the history limit.
      return historyLimit >= 0
          && now.slot(task.serviceId(), task.slot()).tasks().size() > Math.max(1, historyLimit);
    }
    return true;
  }

  /** Whether an assigned, runnable task changed only its status, and has not ended. */
  private static boolean onlyReportedProgress(Changed<Task> changed) {
    if (changed.before().isEmpty() || changed.after().isEmpty()) {
      return false;
    }
    Task before = changed.before().get();
    Task after = changed.after().get();
    return after.isRunnable()
        && after.desired() == before.desired()
        && before.occupiesNode()
        && after.occupiesNode();
  }

  private static void onCluster(
      Snapshot now, Changed<Cluster> changed, Consumer<? super SlotKey> wake) {
    if (SlotReconciler.historyLimit(changed.after())
        != SlotReconciler.historyLimit(changed.before())) {
      now.tasksOf().keys().forEach(service -> overLimit(now, service, wake));
    }
  }

  /**
   * Whether the service's spec changed or its update ended, so that ended tasks kept beyond the
   * history limit may now be deleted.
   */
  private static boolean releasesHistory(Changed<Service> changed) {
    Service after = changed.latest();
    return changed
        .before()
        .filter(before ->
            before.specVersion() != after.specVersion()
                || (before.isUpdating() && !after.isUpdating()))
        .isPresent();
  }

  private static void overLimit(Snapshot now, ServiceId service, Consumer<? super SlotKey> wake) {
    long limit = SlotReconciler.historyLimit(now.cluster());
    if (limit < 0) {
      return;
    }
    for (var slot : now.tasksOf(service).slots().entries()) {
      if (slot.getValue().tasks().size() > Math.max(1, limit)) {
        wake.accept(new SlotKey(service, slot.getKey()));
      }
    }
  }

  private static void onNode(Snapshot now, NodeId id, Consumer<? super SlotKey> wake) {
    for (TaskId task : now.tasksOn(id).tasks().keys()) {
      now.tasks()
          .find(task)
          .ifPresent(found -> wake.accept(new SlotKey(found.serviceId(), found.slot())));
    }
    globalsOn(now, id, wake);
  }

  private static void globalsOn(Snapshot now, NodeId id, Consumer<? super SlotKey> wake) {
    now.globals().keys().stream()
        .sorted()
        .forEach(service -> wake.accept(new SlotKey(service, new Slot.OnNode(id))));
  }

  private static void runnableOn(Snapshot now, NodeId id, Consumer<? super SlotKey> wake) {
    for (TaskId task : now.tasksOn(id).tasks().keys()) {
      now.tasks()
          .find(task)
          .filter(Task::isRunnable)
          .ifPresent(found -> wake.accept(new SlotKey(found.serviceId(), found.slot())));
    }
  }

  private static boolean outdatesStandIns(Snapshot now, Changed<Service> changed) {
    Service after = changed.latest();
    return now.onDownNodes().contains(after.id())
        && changed.before().filter(old -> old.specVersion() != after.specVersion()).isPresent();
  }

  /** Whether slots now follow another version, because a canary update began or ended. */
  private static boolean changesSplit(Changed<Service> changed) {
    return changed.before().flatMap(Service::stable).isPresent()
        != changed.after().flatMap(Service::stable).isPresent();
  }

  private static boolean movesTasks(Changed<Service> changed) {
    return changed.before().isPresent()
        && !changed
            .before()
            .map(EvictionCriteria::of)
            .equals(changed.after().map(EvictionCriteria::of));
  }

  /** The parts of a service that decide whether a task may stay on its node. */
  private record EvictionCriteria(
      List<Constraint> constraints,
      List<Platform> platforms,
      String runtime,
      String rescheduleAfter,
      boolean soleWriter,
      boolean system) {
    static EvictionCriteria of(Service service) {
      return new EvictionCriteria(
          service.template().policy().constraints(),
          service.template().policy().platforms(),
          service.template().policy().runtime(),
          service.spec().getAnnotations().getLabelsOrDefault(RescheduleDelay.LABEL, ""),
          Storage.of(service.template().spec()) != Storage.NONE
              && SoleWriters.isSingleReplica(service)
              && !MultipleWriters.areAllowed(service.spec().getAnnotations()),
          service.isSystem());
    }
  }

  private static boolean wasOnlyScheduled(Changed<Task> changed) {
    if (changed.before().isEmpty() || changed.after().isEmpty()) {
      return false;
    }
    Task after = changed.after().get();
    return changed.before().get().isUnscheduled()
        && !after.isUnscheduled()
        && after.isRunnable()
        && !after.state().isTerminal();
  }

  @Override
  public Plan reconcile(Snapshot snapshot, SlotKey key, Instant now) {
    return SlotReconciler.reconcile(snapshot, key.service(), key.slot(), now);
  }
}
