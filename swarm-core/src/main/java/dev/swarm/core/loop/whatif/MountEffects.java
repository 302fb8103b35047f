package dev.swarm.core.loop.whatif;

import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.data.csi.TaskVolumes;
import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.v1.Effect;
import dev.swarm.v1.Effect.Kind;
import docker.swarmkit.v1.VolumeAssignment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Describes what happens to the data that a slot's task mounts, when that task stops or moves. */
final class MountEffects {
  private final Snapshot before;
  private final Snapshot after;
  private final VolumeRule rule;
  private final Set<NodeId> lost;

  /** Whether the data loses its last task. Each answer costs a scan of its node's tasks. */
  private final Map<Data, Boolean> unused = new HashMap<>();

  /** A local volume or a host path on one node. */
  private record Data(String name, NodeId node) {}

  MountEffects(Snapshot before, Snapshot after, Set<NodeId> lost) {
    this.after = after;
    this.before = before;
    this.lost = lost;
    rule = new VolumeRule(before);
  }

  List<Effect> of(SlotOutcome slot) {
    List<Effect> effects = new ArrayList<>();
    Optional<Task> next = slot.running().filter(MountEffects::hasMounts);
    Optional<Task> current = slot.current().filter(MountEffects::hasMounts);
    List<Data> needed = next.map(task -> data(task, slot)).orElse(List.of());
    for (Data data : needed) {
      if (!reaches(next.orElseThrow().node(), data)) {
        effects.add(lost.contains(data.node()) ? lost(data) : leftBehind(data, slot));
      }
    }
    for (Data data : current.map(task -> data(task, slot)).orElse(List.of())) {
      if (needed.contains(data)) {
        continue;
      }
      if (lost.contains(data.node()) && !isShared(data.name(), data.node())) {
        effects.add(lost(data));
      } else if (unused.computeIfAbsent(data, _ -> isUsed(before, data) && !isUsed(after, data))) {
        effects.add(stays(data));
      }
    }
    current.ifPresent(task -> effects.addAll(ofClusterVolumes(task, slot)));
    return effects;
  }

  private static boolean hasMounts(Task task) {
    return task.template().spec().getContainer().getMountsCount() > 0;
  }

  /** Returns where the slot's data is before the request, for the mounts of the given task. */
  private List<Data> data(Task task, SlotOutcome slot) {
    List<Data> data = new ArrayList<>();
    if (task.slot() instanceof Slot.OnNode(NodeId id)) {
      Node node = before.nodes().get(id);
      VolumeNames.written(task.template())
          .forEach(mount ->
              data.add(new Data(VolumeNames.of(mount, task.template(), task.slot(), node), id)));
    }
    rule.homes(task).stream()
        .filter(home -> !home.inherited())
        .forEach(home -> data.add(new Data(home.volume(), home.node())));
    for (String path : HostData.writtenPaths(task.template().spec())) {
      lastWriter(path, slot).ifPresent(node -> data.add(new Data(path, node)));
    }
    return data;
  }

  /** Returns the node on which the slot has last written the host path. */
  private Optional<NodeId> lastWriter(String path, SlotOutcome slot) {
    Task current = slot.current().filter(task -> task.attempt().hasRun()).orElse(null);
    if (current != null) {
      return Optional.of(current.node()).filter(_ -> writes(current, path));
    }
    return before
        .services()
        .find(slot.key().service())
        .filter(service -> HostData.writtenPaths(service.spec().getTask()).contains(path))
        .flatMap(service -> new HostPathRule(before, service).lastNode(slot.key().slot()));
  }

  private static boolean writes(Task task, String path) {
    return HostData.writtenPaths(task.template().spec()).contains(path);
  }

  private boolean reaches(NodeId node, Data data) {
    return node.equals(data.node())
        || (isShared(data.name(), data.node()) && isShared(data.name(), node));
  }

  private boolean isShared(String name, NodeId id) {
    if (!name.startsWith("/")) {
      return Volumes.isShared(before, name, id);
    }
    Node node = before.nodes().get(id);
    return node != null && HostData.isOnSharedMount(node.description(), name);
  }

  private static boolean isUsed(Snapshot state, Data data) {
    return Volumes.tasksUsing(state, data.name(), data.node()).stream()
        .anyMatch(MountEffects::runs);
  }

  private static boolean runs(Task task) {
    return task.isRunnable() && task.state() == TaskState.RUNNING;
  }

  private Effect leftBehind(Data data, SlotOutcome slot) {
    String from = before.nodeName(data.node());
    String to = before.nodeName(slot.running().orElseThrow().node());
    String text =
        "%s is left behind on %s, and %s starts on %s without that data"
            .formatted(HostData.describe(data.name()), from, slot.taskName(), to);
    return Effects.of(Kind.DATA_LEFT_BEHIND, data.name(), from, to, text);
  }

  private Effect lost(Data data) {
    String node = before.nodeName(data.node());
    String text = "%s is lost with %s".formatted(HostData.describe(data.name()), node);
    return Effects.of(Kind.DATA_LOST, data.name(), node, "", text);
  }

  private Effect stays(Data data) {
    String node = before.nodeName(data.node());
    String text = "%s keeps its data on %s".formatted(HostData.describe(data.name()), node);
    return Effects.of(Kind.DATA_STAYS, data.name(), node, "", text);
  }

  /** A single-node volume follows its task. Other cluster volumes are on no particular node. */
  private List<Effect> ofClusterVolumes(Task current, SlotOutcome slot) {
    Task next = slot.running().orElse(null);
    List<String> kept = next == null ? List.of() : clusterVolumes(after, next);
    String from = slot.nameOf(current.node());
    List<Effect> effects = new ArrayList<>();
    for (String name : clusterVolumes(before, current)) {
      if (next == null || !kept.contains(name)) {
        if (!isUsedAfterwards(name)) {
          String text = "cluster volume %s keeps its data".formatted(name);
          effects.add(Effects.of(Kind.DATA_STAYS, name, "", "", text));
        }
      } else if (!next.node().equals(current.node()) && isSingleNode(name)) {
        String to = slot.nameOf(next.node());
        String text = "cluster volume %s moves from %s to %s".formatted(name, from, to);
        effects.add(Effects.of(Kind.DATA_MOVES, name, from, to, text));
      }
    }
    return effects;
  }

  private boolean isUsedAfterwards(String clusterVolume) {
    return ClusterVolumes.named(after, clusterVolume).stream()
        .flatMap(volume -> volume.state().getUsesList().stream())
        .flatMap(use -> after.tasks().find(new TaskId(use.getTaskId())).stream())
        .anyMatch(MountEffects::runs);
  }

  private boolean isSingleNode(String volume) {
    return ClusterVolumes.named(before, volume).filter(ClusterVolume::isSingleNode).isPresent();
  }

  private static List<String> clusterVolumes(Snapshot state, Task task) {
    return TaskVolumes.assignments(state, task).stream().map(VolumeAssignment::getName).toList();
  }
}
