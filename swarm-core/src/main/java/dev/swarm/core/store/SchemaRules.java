package dev.swarm.core.store;

import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskInstance;
import dev.swarm.core.model.spec.EmbeddedService;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Derives the records that a change implies at the entry's feature level, and converts the state
 * when that level rises. {@link Schema} lists the levels.
 *
 * <p>These rules are frozen, with the recorders that they call. The leader writes any new decision
 * as an explicit change.
 */
final class SchemaRules {
  private final SnapshotEditor store;
  private final TaskIndex tasks;
  private final Table.Builder<ServiceId, Service> services;
  private final GroupedTableBuilder<ServiceId, Slot, NodeId> volumeNodes;
  private final VolumeRecorder volumes;
  private final HostPathRecorder hostPaths;

  SchemaRules(
      SnapshotEditor store,
      TaskIndex tasks,
      Table.Builder<ServiceId, Service> services,
      GroupedTableBuilder<ServiceId, Slot, NodeId> volumeNodes) {
    this.store = store;
    this.tasks = tasks;
    this.services = services;
    this.volumeNodes = volumeNodes;
    volumes = new VolumeRecorder(store);
    hostPaths = new HostPathRecorder(store);
  }

  /** Converts the state, which had the level {@code before}, to its present level. */
  void clusterChanged(int before) {
    if (!Schema.VOLUME_RECORDS.isIn(before) && store.has(Schema.VOLUME_RECORDS)) {
      convertToVolumeRecords();
    } else if (!Schema.VOLUME_MARKS.isIn(before)) {
      convertToVolumeMarks();
    }
    if (!Schema.HOST_PATHS.isIn(before) && store.has(Schema.HOST_PATHS)) {
      convertToHostPaths();
    }
  }

  /** Also records the volumes of an adopted swarm, from its task history. */
  void convertToVolumeRecords() {
    Table<ServiceId, Table<Slot, NodeId>> locations = volumeNodes.build();
    volumes.convert(tasks.tasks(), services.build(), locations);
    locations.keys().forEach(volumeNodes::removeAll);
    convertToVolumeMarks();
  }

  private void convertToVolumeMarks() {
    if (store.has(Schema.VOLUME_MARKS)) {
      new VolumeTakeover(store).convert();
    }
  }

  private void convertToHostPaths() {
    // A task that started below level 8 has no record.
    tasks.tasks().stream()
        .filter(task ->
            task.isRunnable()
                && VolumeNodes.hasUsedHostPath(task)
                && services.contains(task.serviceId()))
        .filter(task -> !volumeNodes.contains(task.serviceId(), task.slot()))
        .sorted(Comparator.comparing(Task::id))
        .forEach(task -> volumeNodes.put(task.serviceId(), task.slot(), task.node()));
    hostPaths.convert();
  }

  void taskCreated(Task task) {
    if (!TaskInstances.areReadBy(task.template().spec()) || !store.has(Schema.TASK_INSTANCES)) {
      return;
    }
    Optional<TaskInstance> previous =
        tasks.tasksOf(task.serviceId()).slot(task.slot()).tasks().reversed().stream()
            .map(tasks::get)
            .filter(Objects::nonNull)
            .filter(old -> old.template().jobIteration().equals(task.template().jobIteration()))
            .flatMap(old -> store.table(StoredKinds.TASK_INSTANCES).find(old.id().value()).stream())
            .findFirst();
    Service service = Objects.requireNonNull(services.get(task.serviceId()));
    long token = FencingTokens.at(store.cluster(), task.meta().version());
    int shards = store.has(Schema.SHARDS) ? EmbeddedService.shards(service.spec()) : 0;
    store.apply(
        new Change.Put<>(
            StoredKinds.TASK_INSTANCES, TaskInstances.of(task, token, service, previous, shards)));
  }

  void taskAdvanced(Task before, Task after) {
    if (store.has(Schema.VOLUME_RECORDS)) {
      volumes.advanced(before, after);
      hostPaths.advanced(before, after);
      recordHostPathNode(before, after);
    } else if (store.has(Schema.VOLUME_LOCATIONS)) {
      recordVolumeLocation(before, after);
    }
  }

  private void recordHostPathNode(Task before, Task after) {
    if (VolumeNodes.hasUsedHostPath(after)
        && !VolumeNodes.hasRun(before)
        && before.isRunnable()
        && store.has(Schema.VOLUME_MARKS)
        && services.contains(after.serviceId())) {
      volumeNodes.put(after.serviceId(), after.slot(), after.node());
    }
  }

  /** Only a task that starts running overwrites an existing record. */
  private void recordVolumeLocation(Task before, Task after) {
    if (!VolumeNodes.hasUsedVolume(after)
        || !before.isRunnable()
        || !services.contains(after.serviceId())) {
      return;
    }
    boolean started = after.attempt().hasRun() && !before.attempt().hasRun();
    if (started || !volumeNodes.contains(after.serviceId(), after.slot())) {
      volumeNodes.put(after.serviceId(), after.slot(), after.node());
    }
  }

  void backupObjectStored(BackupObject object) {
    if (object.data().hasHeldPath()) {
      hostPaths.follow(object.data().getHeldPath());
    }
  }

  void nodeRemoved(NodeId node) {
    volumes.nodeRemoved(node);
  }

  void serviceChanged(@Nullable Service old, Service made) {
    hostPaths.serviceChanged(old, made);
  }

  void serviceRemoved(Service old) {
    volumeNodes.removeAll(old.id());
    volumes.serviceRemoved();
    hostPaths.serviceRemoved(old);
  }
}
