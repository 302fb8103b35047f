package dev.swarm.core.data.volume;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.store.Snapshot;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses among a volume's several copies, for a replica that has written none of them. */
final class PerNodeHomes {
  private final Snapshot snapshot;

  /** For each service and volume name, the node whose copy each replica number inherits. */
  private final Map<List<String>, Map<Integer, NodeId>> inheritances = new HashMap<>();

  PerNodeHomes(Snapshot snapshot) {
    this.snapshot = snapshot;
  }

  Optional<NodeId> ofWriter(String service, int replica, String name) {
    return Optional.ofNullable(
        inheritances
            .computeIfAbsent(List.of(service, name), key -> inheritance(service, name))
            .get(replica));
  }

  /**
   * Maps replica numbers to the nodes whose copies they take over, for example after their service
   * was renamed. Each replica gets the copy that a replica with its number last wrote. If there is
   * only one copy, such as an imported one, replica 1 gets it too. Empty while another service
   * still writes the volume.
   */
  private Map<Integer, NodeId> inheritance(String service, String name) {
    List<NodeVolume> current = Volumes.withData(snapshot, name);
    if (current.stream()
        .flatMap(copy -> Volumes.services(snapshot, copy).stream())
        .anyMatch(user -> !user.name().equals(service))) {
      return Map.of();
    }
    List<NodeVolume> foreign =
        current.stream().filter(copy -> !copy.services().equals(List.of(service))).toList();
    Map<Integer, NodeId> nodes = new HashMap<>();
    if (current.size() == 1 && foreign.size() == 1) {
      nodes.put(1, foreign.getFirst().node());
    }
    foreign.stream()
        .flatMap(copy -> Volumes.writers(snapshot, copy).stream())
        .sorted(Comparator.comparingLong(writer -> writer.meta().version()))
        .forEach(writer -> nodes.put(writer.replica(), writer.node()));
    return nodes;
  }

  /**
   * Returns the node for a read-only task that replaces one which a move or an export has stopped:
   * the node that now has the copy which the stopped task read.
   */
  Optional<NodeId> ofReader(Task task, String name) {
    if (!task.attempt().cause().equals(Cause.Plain.VOLUME_CHANGED)) {
      return Optional.empty();
    }
    return snapshot.tasksIn(task.serviceId(), task.slot()).reversed().stream()
        .filter(other -> other.attempt().hasRun())
        .map(Task::node)
        .findFirst()
        .flatMap(previous ->
            Stream.concat(
                    Stream.of(previous),
                    Volumes.operations(snapshot, name, previous).map(VolumeOperation::destination))
                .filter(node ->
                    Volumes.find(snapshot, name, node).filter(NodeVolume::isLatest).isPresent())
                .findFirst());
  }
}
