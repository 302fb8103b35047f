package dev.swarm.core.data.volume;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.VolumeNodes;
import docker.swarmkit.v1.Mount;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the copies that no task may use now. The tasks that need them wait without a time limit.
 */
final class BlockedVolumes {
  private BlockedVolumes() {}

  static Optional<String> of(Snapshot snapshot, Task task, Node node) {
    if (task.template().spec().getContainer().getMountsCount() == 0) {
      return Optional.empty();
    }
    Optional<String> obstacle =
        VolumeNames.mounted(task.template(), task.slot(), node).stream()
            .flatMap(name -> of(snapshot, task, name, node).stream())
            .findFirst();
    if (obstacle.isEmpty() && !task.occupiesNode()) {
      obstacle = renamed(snapshot, task, node);
    }
    return obstacle.map(why -> VolumeNodes.WAITING + node.name() + ", " + why);
  }

  private static Optional<String> of(Snapshot snapshot, Task task, String name, Node node) {
    if (Volumes.isFrozen(snapshot, name, node.id())) {
      return Optional.of(
          "whose volume %s is being moved, exported, backed up or restored".formatted(name));
    }
    CopyUse use = task.attempt().hasRun() ? CopyUse.RUN : CopyUse.START;
    return use.obstacle(snapshot, name, node.id())
        .map(why -> ("where " + why).replace("where the copy", "whose copy"));
  }

  /** Returns why the task must wait, if a new host name would give it a new and empty volume. */
  private static Optional<String> renamed(Snapshot snapshot, Task task, Node node) {
    for (Mount mount : VolumeNames.written(task.template())) {
      if (!mount.getSource().contains(".Node.Hostname")) {
        continue;
      }
      String name = VolumeNames.of(mount, task.template(), task.slot(), node);
      Optional<NodeVolume> former =
          Volumes.find(snapshot, name, node.id()).isPresent()
              ? Optional.empty()
              : underAnotherHostname(snapshot, task, mount, node);
      if (former.isPresent()) {
        return Optional.of(
            "whose new host name changes volume %s to %s".formatted(former.get().name(), name)
                + VolumeRemedy.KEEP_NAME.suffix(
                    former.get().name(), NodeNames.argument(snapshot, node.id())));
      }
    }
    return Optional.empty();
  }

  private static Optional<NodeVolume> underAnotherHostname(
      Snapshot snapshot, Task task, Mount mount, Node node) {
    Node anyName = node.withDescription(node.description().toBuilder().setHostname("*").build());
    String glob = VolumeNames.of(mount, task.template(), task.slot(), anyName);
    Pattern names = Pattern.compile(Pattern.quote(glob).replace("*", "\\E.+\\Q"));
    List<String> mounted = VolumeNames.mounted(task.template(), task.slot(), node);
    return Volumes.on(snapshot, node.id()).stream()
        .filter(copy -> copy.state() == State.CURRENT && !mounted.contains(copy.name()))
        .filter(copy -> copy.services().contains(task.template().service().getName()))
        .filter(copy -> names.matcher(copy.name()).matches())
        .findFirst();
  }
}
