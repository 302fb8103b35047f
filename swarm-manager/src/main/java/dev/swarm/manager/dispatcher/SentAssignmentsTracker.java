package dev.swarm.manager.dispatcher;

import dev.swarm.core.data.csi.TaskVolumes;
import dev.swarm.core.data.volume.AnonymousVolumeRule;
import dev.swarm.core.data.volume.VolumeMarks;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskInstance;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.ImagePrunePolicy;
import dev.swarm.core.model.spec.KeptMounts;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.model.wire.ContainerOptionFallback;
import dev.swarm.core.model.wire.SlowStartFallback;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Drill;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.VolumeClaim;
import docker.swarmkit.v1.Assignment;
import docker.swarmkit.v1.AssignmentChange;
import docker.swarmkit.v1.AssignmentChange.AssignmentAction;
import docker.swarmkit.v1.AssignmentsMessage;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.ConfigReference;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ReadinessGate;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.VolumeAssignment;
import docker.swarmkit.v1.VolumeSecret;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks the tasks, secrets and configs sent to one agent, and builds its assignments messages: one
 * complete message, then diffs that each apply to the result of the previous message.
 */
final class SentAssignmentsTracker {
  private final NodeId node;
  private final BiConsumer<TaskId, String> unsendable;
  private final DriverValues driverValues;
  private final Map<TaskId, SentTask> tasks = new HashMap<>();
  private final Map<String, Integer> secrets = new HashMap<>();
  private final Map<String, Integer> configs = new HashMap<>();
  private final Map<TaskId, List<VolumeAssignment>> clusterVolumes = new HashMap<>();
  private final Map<TaskId, SentKeeping> keeping = new HashMap<>();
  private long sequence;

  /** What the agent knows about a task's anonymous volumes. */
  private record SentKeeping(boolean watched, List<Mount> mounts) {
    static final SentKeeping NONE = new SentKeeping(false, List.of());
  }

  /** Supplies the values of secrets that have a driver. */
  @FunctionalInterface
  interface DriverValues {
    /**
     * Returns the task's own copies of those secrets, by their IDs. If a value is still missing,
     * returns empty, and has the task sent again later.
     */
    Optional<Map<String, Secret>> of(Snapshot snapshot, Task task);
  }

  private record SentTask(TaskState desired, List<String> secrets, List<String> configs) {
    /** One shared value per desired state, for the many tasks without secrets or configs. */
    private static final Map<TaskState, SentTask> PLAIN =
        Arrays.stream(TaskState.values())
            .collect(
                Collectors.toMap(
                    desired -> desired, desired -> new SentTask(desired, List.of(), List.of())));

    static SentTask of(TaskState desired, List<String> secrets, List<String> configs) {
      return secrets.isEmpty() && configs.isEmpty()
          ? Objects.requireNonNull(PLAIN.get(desired))
          : new SentTask(desired, secrets, configs);
    }
  }

  /** Creates a tracker that reports invalid tasks to {@code unsendable} instead of sending them. */
  SentAssignmentsTracker(
      NodeId node, BiConsumer<TaskId, String> unsendable, DriverValues driverValues) {
    this.node = node;
    this.unsendable = unsendable;
    this.driverValues = driverValues;
  }

  /** Returns whether the task's node may need a message. Most status changes need none. */
  static boolean changesAssignments(Delta.Changed<Task> changed) {
    if (changed.before().isEmpty() || changed.after().isEmpty()) {
      return changed.latest().isDispatched();
    }
    Task before = changed.before().get();
    Task after = changed.after().get();
    return after.isDispatched()
        && (!before.isDispatched()
            || before.desired() != after.desired()
            || !before.node().equals(after.node())
            || needsDependencies(before) != needsDependencies(after));
  }

  /** Returns whether the task has secrets or configs that its node must hold. */
  static boolean needsDependencies(Task task) {

    TaskSpec spec = task.template().spec();
    return (TaskFiles.any(spec) || ClusterVolume.isMountedBy(spec))
        && task.isRunnable()
        && !task.state().isTerminal();
  }

  /** Returns the first message, which contains all of the node's assignments. */
  AssignmentsMessage complete(Snapshot snapshot) {
    List<TaskId> all = snapshot.tasksOnInOrder(node).map(Task::id).toList();
    List<AssignmentChange> changes = changes(snapshot, all);
    return message(AssignmentsMessage.Type.COMPLETE, "", changes);
  }

  /**
   * Returns the changes to the given tasks since the last message; empty if none concern the agent.
   */
  Optional<AssignmentsMessage> incremental(Snapshot snapshot, Collection<TaskId> changed) {
    String appliesTo = Long.toString(sequence);
    List<AssignmentChange> changes = changes(snapshot, new TreeSet<>(changed));
    return changes.isEmpty()
        ? Optional.empty()
        : Optional.of(message(AssignmentsMessage.Type.INCREMENTAL, appliesTo, changes));
  }

  private AssignmentsMessage message(
      AssignmentsMessage.Type type, String appliesTo, List<AssignmentChange> changes) {
    sequence++;
    return AssignmentsMessage.newBuilder()
        .setType(type)
        .setAppliesTo(appliesTo)
        .setResultsIn(Long.toString(sequence))
        .addAllChanges(changes)
        .build();
  }

  private List<AssignmentChange> changes(Snapshot snapshot, Collection<TaskId> ids) {
    Map<String, AssignmentChange> dependencies = new LinkedHashMap<>();
    List<AssignmentChange> changes = new ArrayList<>();
    for (TaskId id : ids) {
      Task task = snapshot.tasks().get(id);
      if (task == null || !task.node().equals(node)) {
        forget(id, dependencies, changes);
      } else if (task.isDispatched()) {
        send(snapshot, task, dependencies, changes);
      }
    }
    List<AssignmentChange> all = new ArrayList<>(dependencies.values());
    all.addAll(changes);
    return all;
  }

  /** Adds the cluster's default log driver, or else its log limit, to a task that has no driver. */
  private static docker.swarmkit.v1.Task withDefaults(
      Snapshot snapshot, docker.swarmkit.v1.Task wire) {
    if (wire.hasLogDriver()) {
      return wire;
    }
    ClusterSpec swarm =
        snapshot
            .cluster()
            .map(cluster -> cluster.object().getSpec())
            .orElse(ClusterSpec.getDefaultInstance());
    Driver usual = swarm.getTaskDefaults().getLogDriver();
    return usual.equals(Driver.getDefaultInstance())
        ? ImagePrunePolicy.logLimit(swarm.getAnnotations())
            .map(limit -> wire.toBuilder().setLogLimitBytes(limit).build())
            .orElse(wire)
        : wire.toBuilder().setLogDriver(usual).build();
  }

  private void send(
      Snapshot snapshot,
      Task task,
      Map<String, AssignmentChange> dependencies,
      List<AssignmentChange> changes) {
    SentTask before = tasks.get(task.id());
    List<VolumeAssignment> volumes = TaskVolumes.assignments(snapshot, task);
    boolean uses = needsDependencies(task);
    Optional<Map<String, Secret>> fetched =
        uses ? driverValues.of(snapshot, task) : Optional.of(Map.of());
    // An agent would remove an omitted task that it has. It keeps this one, but does not start it.
    TaskState desired = fetched.isPresent() ? task.desired() : TaskState.ACCEPTED;
    SentKeeping keeps =
        new SentKeeping(
            AnonymousVolumeRule.isWatched(snapshot, task), KeptMounts.in(task.template().spec()));
    // The status comes from the agent, so it never needs sending.
    boolean changed =
        before == null
            || before.desired() != desired
            || (task.occupiesNode()
                && !keeps.equals(keeping.getOrDefault(task.id(), SentKeeping.NONE)))
            || (!volumes.isEmpty() && !volumes.equals(clusterVolumes.get(task.id())));
    Map<String, Secret> own = fetched.orElse(Map.of());
    List<String> secretIds = uses ? secretsOf(snapshot, task, volumes, own.keySet()) : List.of();
    List<String> configIds = uses ? configsOf(task) : List.of();
    if (changed) {
      docker.swarmkit.v1.Task wire =
          withDefaults(
              snapshot,
              ToWire.taskBuilder(task, snapshot.networks()::find, ToWire::network)
                  .setSpec(task.template().spec())
                  .setOwnerTaskId(task.attempt().ownerTask().value())
                  .setKeepsAnonymousVolumes(keeps.watched())
                  .setBlocksOutbound(Drill.blocksOutbound(snapshot))
                  .build());
      keeping.compute(task.id(), (id, old) -> keeps.equals(SentKeeping.NONE) ? null : keeps);
      wire = ContainerOptionFallback.forNode(wire, snapshot.nodes().get(task.node()));
      wire = SlowStartFallback.forNode(wire, snapshot.nodes().get(task.node()));
      if (desired != task.desired()) {
        wire = wire.toBuilder().setDesiredState(ToWire.state(desired)).build();
      }
      TaskInstance instance = snapshot.table(StoredKinds.TASK_INSTANCES).get(task.id().value());
      if (instance != null) {
        wire = wire.toBuilder().setInstance(instance.info()).build();
      }
      Optional<ReadinessGate> gate = ReadinessGates.of(snapshot, task);
      if (gate.isPresent()) {
        wire = wire.toBuilder().setReadinessGate(gate.get()).build();
      }
      List<VolumeClaim> claims = VolumeMarks.claims(snapshot, task);
      if (!claims.isEmpty()) {
        wire = wire.toBuilder().addAllVolumeClaims(claims).build();
      }
      if (!volumes.isEmpty()) {
        wire = wire.toBuilder().addAllClusterVolumes(volumes).build();
        clusterVolumes.put(task.id(), volumes);
      }
      Optional<String> problem = AgentMessageValidator.problem(wire);
      if (problem.isPresent()) {
        unsendable.accept(task.id(), problem.get());
        return;
      }
      changes.add(update(Assignment.newBuilder().setTask(wire)));
    }
    tasks.put(task.id(), SentTask.of(desired, secretIds, configIds));
    for (String id : secretIds) {
      if ((before == null || !before.secrets().contains(id))
          && secrets.merge(id, 1, Integer::sum) == 1) {
        Optional.ofNullable(own.get(id))
            .or(() -> snapshot.secrets().find(id).map(ToWire::secret))
            .ifPresent(
                secret -> dependencies.put(id, update(Assignment.newBuilder().setSecret(secret))));
      }
    }
    for (String id : configIds) {
      if ((before == null || !before.configs().contains(id))
          && configs.merge(id, 1, Integer::sum) == 1) {
        snapshot
            .configs()
            .find(id)
            .ifPresent(config ->
                dependencies.put(
                    id, update(Assignment.newBuilder().setConfig(ToWire.config(config)))));
      }
    }
    if (before != null) {
      release(before, secretIds, configIds, dependencies);
    }
  }

  private void forget(
      TaskId id, Map<String, AssignmentChange> dependencies, List<AssignmentChange> changes) {
    SentTask sentTask = tasks.remove(id);
    clusterVolumes.remove(id);
    keeping.remove(id);
    if (sentTask != null) {
      release(sentTask, List.of(), List.of(), dependencies);
      changes.add(
          remove(
              Assignment.newBuilder()
                  .setTask(docker.swarmkit.v1.Task.newBuilder().setId(id.value()))));
    }
  }

  private void release(
      SentTask before,
      List<String> keptSecrets,
      List<String> keptConfigs,
      Map<String, AssignmentChange> dependencies) {
    for (String id : before.secrets()) {
      if (!keptSecrets.contains(id) && isLast(secrets, id)) {
        dependencies.put(
            id, remove(Assignment.newBuilder().setSecret(Secret.newBuilder().setId(id))));
      }
    }
    for (String id : before.configs()) {
      if (!keptConfigs.contains(id) && isLast(configs, id)) {
        dependencies.put(
            id, remove(Assignment.newBuilder().setConfig(Config.newBuilder().setId(id))));
      }
    }
  }

  private static boolean isLast(Map<String, Integer> uses, String id) {
    return uses.merge(id, -1, (a, b) -> a + b == 0 ? null : a + b) == null;
  }

  private static AssignmentChange update(Assignment.Builder assignment) {
    return AssignmentChange.newBuilder()
        .setAssignment(assignment)
        .setAction(AssignmentAction.UPDATE)
        .build();
  }

  private static AssignmentChange remove(Assignment.Builder assignment) {
    return AssignmentChange.newBuilder()
        .setAssignment(assignment)
        .setAction(AssignmentAction.REMOVE)
        .build();
  }

  private static List<String> secretsOf(
      Snapshot snapshot, Task task, List<VolumeAssignment> volumes, Set<String> own) {
    Stream<String> stored =
        Stream.concat(
                TaskFiles.secrets(task.template().spec()).stream()
                    .map(SecretReference::getSecretId),
                volumes.stream()
                    .flatMap(volume -> volume.getSecretsList().stream())
                    .map(VolumeSecret::getSecret))
            .filter(
                id -> snapshot.secrets().find(id).filter(secret -> secret.hasDriver()).isEmpty());
    return Stream.concat(stored, own.stream()).distinct().toList();
  }

  private static List<String> configsOf(Task task) {

    return TaskFiles.configs(task.template().spec()).stream()
        .map(ConfigReference::getConfigId)
        .distinct()
        .toList();
  }
}
