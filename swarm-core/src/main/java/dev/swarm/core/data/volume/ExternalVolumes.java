package dev.swarm.core.data.volume;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.UnmarkedVolumes;
import dev.swarm.core.model.spec.ExternalMounts;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.VolumeNodes;
import dev.swarm.core.store.VolumeUsers;
import docker.swarmkit.v1.Mount;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps a service's tasks off the nodes that lack one of its external volumes, because the engine
 * would create an empty volume there. A {@linkplain PreparedVolumes prepared volume} counts as
 * external.
 */
public final class ExternalVolumes {
  private final Snapshot snapshot;
  private final Service service;
  private final Map<String, Boolean> reportedAnywhere = new HashMap<>();

  public ExternalVolumes(Snapshot snapshot, Service service) {
    this.snapshot = snapshot;
    this.service = service;
  }

  /** Returns the error of a task that needs this node, if the node lacks an external volume. */
  public Optional<String> obstacle(TaskTemplate template, Slot slot, Node node) {
    return missing(template, slot, node)
        .findFirst()
        .map(name ->
            "%s%s, which lacks external volume %s%s"
                .formatted(
                    VolumeNodes.WAITING,
                    node.name(),
                    name,
                    VolumeRemedy.CREATE_VOLUME.suffix(name)));
  }

  /** Returns the names of the replica's external volumes that the node lacks. */
  public Stream<String> missing(TaskTemplate template, Slot slot, Node node) {
    List<Mount> declared = ExternalMounts.of(template.service(), template.spec());
    return template.spec().getContainer().getMountsList().stream()
        .filter(mount -> declared.contains(mount) || isPrepared(mount, template, slot, node))
        .map(mount -> VolumeNames.of(mount, template, slot, node))
        .filter(name -> !has(node, name) && (reportsAll(node) || hasAlternative(slot, name)));
  }

  private boolean isPrepared(Mount mount, TaskTemplate template, Slot slot, Node node) {
    return PreparedVolumes.isPlain(mount)
        && new PreparedVolumes(snapshot, service)
            .needsExisting(
                slot,
                VolumeNames.of(mount, template, slot, null),
                VolumeNames.of(mount, template, slot, node));
  }

  private Optional<UnmarkedVolumes> unmarked(Node node) {
    return snapshot
        .table(StoredKinds.UNMARKED_VOLUMES)
        .find(node.idText())
        .filter(_ -> node.runsDaemon());
  }

  private boolean reportsAll(Node node) {
    return unmarked(node).isPresent();
  }

  private boolean has(Node node, String name) {
    Optional<NodeVolume> copy =
        Volumes.find(snapshot, name, node.id())
            .filter(found -> found.state() != NodeVolume.State.MISSING);
    // A recorded copy proves that the volume exists only if it has a data ID. Without one, the
    // record stays after the volume is deleted.
    return unmarked(node)
        .map(reported ->
            reported.names().contains(name)
                || copy.filter(found -> found.mark().getDataId() != 0).isPresent())
        .orElseGet(() -> copy.isPresent() || Storage.isShared(node.description(), name));
  }

  /**
   * Whether a node that meets the service's constraints has reported the volume. A replica then
   * avoids the nodes that do not report their volumes, such as Docker Engine nodes.
   */
  private boolean hasAlternative(Slot slot, String name) {
    return slot instanceof Slot.Replica
        && reportedAnywhere.computeIfAbsent(
            name,
            key ->
                snapshot.nodes().stream()
                    .anyMatch(other ->
                        reportsAll(other)
                            && has(other, name)
                            && VolumeUsers.admits(service, other)));
  }
}
