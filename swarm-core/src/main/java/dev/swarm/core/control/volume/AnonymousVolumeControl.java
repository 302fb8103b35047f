package dev.swarm.core.control.volume;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.data.volume.AnonymousVolumeRule;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Attempt;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.KeptVolumes;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.VolumeWriter;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.KeptMounts;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.ReplacementPolicy;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.AnonymousVolume;
import dev.swarm.v1.KeptVolumeSet;
import docker.swarmkit.v1.TaskSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Records the anonymous volumes that a node's tasks have written. A volume with the replica's
 * latest data is mounted in the replica's later tasks. Any other only stays on its node.
 */
final class AnonymousVolumeControl {
  /** Limits a service's record. Further volumes stay on their nodes, as found copies. */
  private static final int VOLUMES_MAX = 100;

  private final Node node;
  private final Decision.Context context;
  private final List<Change> changes = new ArrayList<>();
  private Snapshot state;

  private AnonymousVolumeControl(Snapshot state, Node node, Decision.Context context) {
    this.state = state;
    this.node = node;
    this.context = context;
  }

  /** Returns the changes that record the volumes which are new in a node's report. */
  static List<Change> record(
      Snapshot state, Node node, List<AnonymousVolume> reported, Decision.Context context) {
    if (!state.has(ClusterFeature.DATA_SAFETY)) {
      return List.of();
    }
    AnonymousVolumeControl control = new AnonymousVolumeControl(state, node, context);
    for (AnonymousVolume volume : reported) {
      if (control.isNew(volume)) {
        control.record(volume);
      }
    }
    return control.changes;
  }

  /** A node must not claim another node's volume, or one from a swarm that it has left. */
  private boolean isNew(AnonymousVolume volume) {
    return AnonymousVolumePolicy.isGeneratedName(volume.getName())
        && volume.getNodeId().equals(node.id().value())
        && !volume.getServiceId().isEmpty()
        && Volumes.named(state, volume.getName()).isEmpty()
        && Volumes.users(state, volume.getName()).isEmpty();
  }

  private void record(AnonymousVolume volume) {
    ServiceId id = new ServiceId(volume.getServiceId());
    Service service = state.services().get(id);
    KeptVolumeSet kept =
        AnonymousVolumeRule.find(state, id)
            .map(KeptVolumes::state)
            .orElse(KeptVolumeSet.newBuilder().setServiceId(id.value()).build());
    if (service == null || kept.getVolumesCount() + kept.getFormerCount() >= VOLUMES_MAX) {
      return;
    }
    Task task = state.tasks().get(new TaskId(volume.getTaskId()));
    if (task != null
        && task.slot() instanceof Slot.Replica(int replica)
        && mayKeep(service, task, volume.getTarget())
        && hasLatestData(task, kept, volume.getTarget())) {
      keep(kept, task, replica, volume);
      recordCopy(service, replica, volume.getName());
      joinDrain();
      replaceSuccessors(service, task);
    } else {
      put(kept.toBuilder().addFormer(volume.getName()));
      NodeVolume copy = NodeVolume.of(volume.getName(), node.id());
      apply(new Change.Put<>(StoredKinds.VOLUMES, copy.withState(NodeVolume.State.FOUND)));
    }
  }

  private boolean mayKeep(Service service, Task task, String target) {
    return task.node().equals(node.id())
        && task.serviceId().equals(service.id())
        && AnonymousVolumePolicy.appliesTo(service.spec())
        && target.startsWith("/")
        && !AnonymousVolumePolicy.isTemporary(target)
        && KeptMounts.isAnonymousAt(task.template().spec(), target);
  }

  /**
   * A task that saves its data when it stops, as Redis does, precedes a successor that has just
   * started. A task that was lost with its node does not, because its successor may be much older.
   */
  private boolean hasLatestData(Task task, KeptVolumeSet kept, String target) {
    if (task.isRunnable() && task.occupiesNode()) {
      return true;
    }
    if (kept.getVolumesList().stream().anyMatch(other -> isAt(other, target))) {
      return false;
    }
    return (task.occupiesNode() && !task.attempt().cause().isTrouble())
        || successors(task).stream().noneMatch(next -> next.attempt().hasRun());
  }

  private void keep(KeptVolumeSet old, Task task, int replica, AnonymousVolume reported) {
    KeptVolumeSet.Builder kept = old.toBuilder().setReplica(replica).clearVolumes();
    for (AnonymousVolume earlier : old.getVolumesList()) {
      if (old.getReplica() != replica || isAt(earlier, reported.getTarget())) {
        kept.addFormer(earlier.getName());
      } else {
        kept.addVolumes(earlier);
      }
    }
    TaskSpec spec = task.template().spec();
    kept.addVolumesBuilder()
        .setName(reported.getName())
        .setTarget(HostPathMount.normalize(reported.getTarget()))
        .setTaskId(task.id().value())
        .setDeclared(KeptMounts.isDeclaredAt(spec, reported.getTarget()));
    put(kept);
  }

  private void recordCopy(Service service, int replica, String name) {
    NodeVolume copy =
        NodeVolume.of(name, node.id()).withServices(List.of(service.name())).gathering();
    if (!VolumeUsers.admits(service, node)) {
      // The constraint was set while the volume had no data, so no request has chosen its move.
      copy = copy.withDepartures(Map.of(service.name(), NodeVolume.Departure.WITH_DATA));
    }
    VolumeWriter writer = VolumeWriter.first(service.name(), replica, name, name, node);
    apply(new Change.Put<>(StoredKinds.VOLUMES, copy));
    apply(new Change.Put<>(StoredKinds.VOLUME_WRITERS, writer));
  }

  /**
   * Makes the node's drain move volumes, now that the node has one. A drain that began without data
   * was set to move none. A drain that stops tasks or leaves data behind stays as the operator
   * chose it.
   */
  private void joinDrain() {
    Node current = state.nodes().find(node.id()).orElseThrow();
    Drain drain = current.drain().filter(_ -> current.isDrained()).orElse(null);
    if (drain == null
        || drain.moveVolumes()
        || drain.stopUnplaceable()
        || current.isDrainedWithoutData()) {
      return;
    }
    Drain moving =
        new Drain(
            drain.startedAt(),
            drain.deadline(),
            drain.paced(),
            /* stopUnplaceable= */ false,
            drain.keepVolumes(),
            /* moveVolumes= */ true);
    apply(new Change.PutNode(current.withDrain(moving)));
  }

  /** The tasks that were created before this record would run without the volume. */
  private void replaceSuccessors(Service service, Task writer) {
    List<Task> successors =
        successors(writer).stream()
            .filter(task -> task.isRunnable() && !task.state().isTerminal())
            .toList();
    for (Task task : successors) {
      apply(Change.AdvanceTask.desire(task.id(), TaskState.SHUTDOWN, Cause.Plain.VOLUME_CHANGED));
    }
    // While the writer keeps its slot, its update or move creates the next task.
    if (!successors.isEmpty() && !writer.isRunnable()) {
      apply(
          new Change.CreateTask(
              new TaskId(context.ids().next()),
              service.id(),
              writer.slot(),
              NodeId.NONE,
              ReplacementPolicy.whenLost(state, service, writer.slot()),
              Attempt.first(successors.getLast().attempt().cause()),
              /* late= */ false));
    }
  }

  private List<Task> successors(Task task) {
    return state.tasksIn(task.serviceId(), task.slot()).stream()
        .dropWhile(other -> !other.id().equals(task.id()))
        .skip(1)
        .toList();
  }

  private static boolean isAt(AnonymousVolume volume, String target) {
    return volume.getTarget().equals(HostPathMount.normalize(target));
  }

  private void put(KeptVolumeSet.Builder kept) {
    apply(new Change.Put<>(StoredKinds.KEPT_VOLUMES, new KeptVolumes(Meta.NONE, kept.build())));
  }

  private void apply(Change change) {
    changes.add(change);
    state = DataGate.after(state, List.of(change));
  }
}
