package dev.swarm.core.placement.scheduler;

import dev.swarm.core.data.volume.ExternalVolumes;
import dev.swarm.core.data.volume.HostPathGroups;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.spec.VolumeKind;
import dev.swarm.core.store.Sidecars;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.store.VolumeUsers.User;
import docker.swarmkit.v1.Mount;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Prefers nodes for a task that no data binds, so that the other users of its volumes can join it.
 */
final class VolumePreferences implements Predicate<Node> {
  private final Snapshot snapshot;
  private final VolumeRule rule;
  private final Predicate<Node> byHostPaths;
  private final Set<String> visited = new HashSet<>();

  /** The services that must run where the task does. */
  private final Map<ServiceId, Service> companions = new HashMap<>();

  /** The nodes with data that the task or those services mount. */
  private final Set<NodeId> withData = new HashSet<>();

  VolumePreferences(Snapshot snapshot, Service service, Slot slot) {
    this.snapshot = snapshot;
    rule = new VolumeRule(snapshot);
    byHostPaths = HostPathGroups.preference(snapshot, service);
    add(service, slot);
    withData.removeIf(id ->
        snapshot
            .nodes()
            .find(id)
            .filter(
                node -> node.isActive() && !node.isDown() && VolumeUsers.canRunOn(service, node))
            .isEmpty());
    companions
        .values()
        .removeIf(other ->
            snapshot.nodes().stream()
                .noneMatch(node ->
                    VolumeUsers.canRunOn(service, node) && VolumeUsers.canRunOn(other, node)));
  }

  private void add(Service service, Slot slot) {
    for (Mount mount : VolumeNames.local(service.template())) {
      String name = VolumeNames.of(mount, service.template(), slot, null);
      boolean single = Volumes.isSingle(snapshot, name);
      if (!visited.add(name)) {
        continue;
      }
      if (service.mode().slots() <= 1
          || VolumeKind.SINGLE.isChosenBy(mount)
          || (single && !companions.isEmpty())) {
        Volumes.withData(snapshot, name).forEach(copy -> withData.add(copy.node()));
      }
      if (single) {
        // An earlier start without the data may have written a copy before it failed.
        Volumes.named(snapshot, name).stream()
            .filter(copy ->
                copy.state() == NodeVolume.State.FOUND
                    && copy.mark().getGeneration() != 0
                    && companions.isEmpty())
            .max(Comparator.comparingLong(copy -> copy.mark().getGeneration()))
            .ifPresent(copy -> withData.add(copy.node()));
        rule.writingTasks(name)
            .filter(other -> other.isRunnable() && other.occupiesNode() && !companions.isEmpty())
            .forEach(other -> withData.add(other.node()));
        if (!mount.getReadonly() && Volumes.withData(snapshot, name).isEmpty()) {
          PlannedSidecars.ownersOfUsers(snapshot, service, name).forEach(this::preferNodesOf);
        }
        for (User user : Volumes.users(snapshot, name)) {
          if (!user.service().id().equals(service.id())
              && !user.service().mode().isGlobal()
              && (user.writes() || !mount.getReadonly())) {
            companions.put(user.service().id(), user.service());
            add(user.service(), user.only().orElse(new Slot.Replica(1)));
          }
        }
      }
    }
  }

  /**
   * A sidecar can mount a new volume only on the node of its owner, which may be unable to move.
   */
  private void preferNodesOf(Service owner) {
    snapshot.tasksOf(owner.id()).runnable().keys().stream()
        .flatMap(slot -> snapshot.tasksIn(owner.id(), slot).stream())
        .filter(Sidecars::isLive)
        .forEach(task -> withData.add(task.node()));
  }

  @Override
  public boolean test(Node node) {
    return withData.isEmpty()
        ? byHostPaths.test(node)
            && companions.values().stream().allMatch(other -> suits(other, node))
        : withData.contains(node.id());
  }

  private boolean suits(Service companion, Node node) {
    return VolumeUsers.canRunOn(companion, node)
        && new ExternalVolumes(snapshot, companion)
            .missing(companion.template(), new Slot.Replica(1), node)
            .findAny()
            .isEmpty();
  }
}
