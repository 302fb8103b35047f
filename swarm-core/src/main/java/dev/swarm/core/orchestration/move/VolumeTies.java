package dev.swarm.core.orchestration.move;

import dev.swarm.core.data.volume.AnonymousVolumeRule;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.VolumeWriter;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.placement.filter.Neighbors;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Indexes what ties the volumes and replicas of one node, so that no {@link VolumeGroup} scans it.
 */
final class VolumeTies {
  /** A replica of a service that may have been removed or scaled down. */
  record Replica(String service, Slot slot) {
    static Replica of(VolumeWriter writer) {
      return new Replica(writer.service(), new Slot.Replica(writer.replica()));
    }
  }

  final Snapshot snapshot;
  final NodeId source;
  private final Set<String> written = new HashSet<>();
  private final Map<Replica, List<String>> byWriter = new HashMap<>();
  private final Map<String, List<Task>> tasksByVolume = new HashMap<>();

  /** The services that have a {@code --with} rule, or that such a rule names. */
  private final Set<ServiceId> inRules = new HashSet<>();

  private final Set<Replica> withData = new LinkedHashSet<>();

  VolumeTies(Snapshot snapshot, NodeId source) {
    this.snapshot = snapshot;
    this.source = source;
    indexTasks();
    for (ServiceId follower : snapshot.placementRules().keys()) {
      Neighbors.targets(snapshot, follower)
          .forEach(target -> inRules.addAll(List.of(follower, target.id())));
    }
    for (NodeVolume copy : VolumeGroup.written(snapshot, source)) {
      String name = copy.name();
      written.add(name);
      writers(name)
          .forEach(writer -> byWriter.computeIfAbsent(writer, key -> new ArrayList<>()).add(name));
      if (!inRules.isEmpty()) {
        Stream.concat(writers(name), users(name)).forEach(withData::add);
      }
    }
  }

  private void indexTasks() {
    Node node = snapshot.nodes().get(source);
    for (Task task : snapshot.tasksOnInOrder(source).filter(Task::occupiesNode).toList()) {
      for (String name : VolumeNames.mounted(task.template(), task.slot(), node)) {
        tasksByVolume.computeIfAbsent(name, key -> new ArrayList<>()).add(task);
      }
    }
  }

  private List<Task> tasksUsing(String name) {
    return switch (TaskData.named(name)) {
      case TaskData.HostPath(String path) -> Volumes.tasksUsing(snapshot, path, source);
      case TaskData.Volume(String volume) -> tasksByVolume.getOrDefault(volume, List.of());
    };
  }

  Stream<Replica> writers(String name) {
    return Volumes.writers(snapshot, NodeVolume.of(name, source)).stream().map(Replica::of);
  }

  /**
   * Returns the replicas that use the volume on the source: those that have a task with it there,
   * and those that must stay with a single volume's data. On a drained node only the second kind
   * counts, because the drain itself moves the readers of a per-node volume.
   */
  Stream<Replica> users(String name) {
    Stream<Replica> running =
        tasksUsing(name).stream()
            .filter(task -> task.isRunnable() && task.slot() instanceof Slot.Replica)
            .filter(task -> snapshot.nodes().find(source).filter(Node::isDrained).isEmpty())
            .map(task -> new Replica(task.template().service().getName(), task.slot()));
    return Stream.concat(
        running,
        VolumeGroup.joining(snapshot, name, source)
            .flatMap(user ->
                Stream.concat(
                        Stream.of(user.only().orElse(VolumeGroup.FIRST)), user.slots(snapshot))
                    .map(slot -> new Replica(user.service().name(), slot))));
  }

  /**
   * Returns the replicas with data on the source that must run with this one, or that it must run
   * with.
   */
  Stream<Replica> tiedByRules(Replica replica) {
    Service service = snapshot.serviceNamed(replica.service()).orElse(null);
    if (service == null || !inRules.contains(service.id())) {
      return Stream.empty();
    }
    return withData.stream()
        .filter(other ->
            snapshot
                .serviceNamed(other.service())
                .filter(found ->
                    runsWith(found, service)
                        || (runsWith(service, found) && found.mode().slots() == 1))
                .isPresent());
  }

  /** Returns the replica's owner and its sidecars, which must run on the same node. */
  Stream<Replica> tiedAsSidecars(Replica replica) {
    Service service = snapshot.serviceNamed(replica.service()).orElse(null);
    if (service == null) {
      return Stream.empty();
    }
    return Stream.concat(
            Sidecars.owner(snapshot, service)
                .map(owner ->
                    new Sidecars.Replica(
                        owner, Sidecars.ownerSlot(snapshot, owner, replica.slot())))
                .stream(),
            Sidecars.beside(snapshot, service, replica.slot()).stream())
        .filter(other -> !other.service().mode().isGlobal())
        .map(other -> new Replica(other.service().name(), other.slot()));
  }

  private boolean runsWith(Service follower, Service target) {
    return Neighbors.targets(snapshot, follower.id())
        .anyMatch(named -> named.id().equals(target.id()));
  }

  /** Returns the node's volumes with data that the replica has written or mounts. */
  Stream<String> neededBy(Replica replica) {
    return Stream.concat(
        byWriter.getOrDefault(replica, List.of()).stream(),
        mountedBy(replica).stream().filter(written::contains));
  }

  List<String> mountedBy(Replica replica) {
    Node node = snapshot.nodes().get(source);
    return snapshot
        .serviceNamed(replica.service())
        .map(service ->
            VolumeNames.mounted(
                AnonymousVolumeRule.template(snapshot, service, replica.slot()),
                replica.slot(),
                node))
        .orElse(List.of());
  }
}
