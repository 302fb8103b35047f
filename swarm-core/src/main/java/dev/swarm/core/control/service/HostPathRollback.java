package dev.swarm.core.control.service;

import dev.swarm.core.control.volume.HostPathLosses;
import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.store.HostPaths;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.v1.HostPathState;
import dev.swarm.v1.HostPathUse;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Keeps a rollback from separating a service from its host paths, or from their other writers. */
final class HostPathRollback {
  private HostPathRollback() {}

  static void keepConstraints(SpecChange change, Service service) {
    Service old = change.old().orElseThrow();
    if (HostPaths.constraints(old.spec()).equals(HostPaths.constraints(service.spec()))) {
      return;
    }
    for (HostPathMount mount : new HostPathRule(change.state(), service).mounts()) {
      Node shared =
          mount.writes() ? nodeOfOtherWriters(change.state(), service, mount).orElse(null) : null;
      if (shared == null) {
        continue;
      }
      if (VolumeUsers.admits(service, shared)) {
        if (mayHaveMovedAway(change.state(), old, mount, shared)
            || wasFollowingWriters(change.state(), old, mount, shared)) {
          joinWriters(change, service, shared);
          return;
        }
      } else if (VolumeUsers.admits(old, shared)) {
        change.keepConstraints("host path " + mount.path());
        return;
      }
    }
    new HostPathLosses(change.state(), change.stateWith(service))
        .firstLeft(service)
        .ifPresent(path -> change.keepConstraints("host path " + path));
  }

  /**
   * Whether the constraints that a rollback undoes may have taken the service from {@code shared}.
   * If it wrote elsewhere before paths were recorded, its only data is there.
   */
  private static boolean mayHaveMovedAway(
      Snapshot state, Service old, HostPathMount mount, Node shared) {
    return !VolumeUsers.admits(old, shared)
        && nodeBeforeUpdate(state, old).map(shared.id()::equals).orElse(true)
        && HostPaths.of(state, old).uses(mount).stream()
            .filter(use -> use.getService().equals(old.name()) && use.getConverted())
            .allMatch(use -> use.getNodeId().equals(shared.idText()));
  }

  /** Returns where the service last ran before its current spec, if the task history shows that. */
  private static Optional<NodeId> nodeBeforeUpdate(Snapshot state, Service service) {
    return state.tasksOf(service.id()).slots().keys().stream()
        .flatMap(slot -> state.tasksIn(service.id(), slot).stream())
        .filter(task -> task.attempt().hasRun())
        .filter(task -> task.template().specVersion() < service.specVersion())
        .max(
            Comparator.comparingLong((Task task) -> task.template().specVersion())
                .thenComparing(Task::id))
        .map(Task::node);
  }

  /**
   * Whether the constraints that a rollback undoes were taking the service to {@code shared}, where
   * another service has already written. The newest data is then there.
   */
  private static boolean wasFollowingWriters(
      Snapshot state, Service old, HostPathMount mount, Node shared) {
    boolean othersWrote =
        HostPaths.of(state, old).uses(mount).stream()
            .anyMatch(use ->
                !use.getService().equals(old.name()) && use.getNodeId().equals(shared.idText()));
    boolean leftOwnNode =
        new HostPathRule(state, old)
            .writtenOn(mount).stream()
                .flatMap(id -> state.nodes().find(id).stream())
                .anyMatch(node -> !VolumeUsers.admits(old, node));
    return othersWrote && leftOwnNode && VolumeUsers.admits(old, shared);
  }

  /** Returns the one node on which the project's other services write a path. */
  private static Optional<Node> nodeOfOtherWriters(
      Snapshot state, Service service, HostPathMount mount) {
    List<NodeId> nodes =
        HostPaths.of(state, service)
            .services(state.services())
            .filter(other -> !other.id().equals(service.id()) && !other.mode().isJob())
            .map(other -> new HostPathRule(state, other))
            .flatMap(rule ->
                rule.mounts().stream()
                    .filter(other -> other.writes() && other.overlaps(mount.path()))
                    .flatMap(other -> rule.limit(other).homes().stream()))
            .distinct()
            .toList();
    return nodes.size() == 1 ? state.nodes().find(nodes.getFirst()) : Optional.empty();
  }

  /** Forgets that the service wrote on another node, because that record would keep it there. */
  private static void joinWriters(SpecChange change, Service service, Node shared) {
    HostPaths paths = HostPaths.of(change.state(), service);
    for (HostPathState path : paths.all().toList()) {
      HostPathState.Builder next = path.toBuilder().clearUses();
      for (HostPathUse use : path.getUsesList()) {
        if (!use.getService().equals(service.name()) || use.getNodeId().equals(shared.idText())) {
          next.addUses(use);
        } else {
          change.warn(
              "service %s returns to node %s, where the project's other services write; what it wrote in %s stays on node %s"
                  .formatted(
                      service.name(),
                      shared.name(),
                      path.getPath(),
                      change.state().nodeName(new NodeId(use.getNodeId()))));
        }
      }
      paths.put(next.build()).ifPresent(change::add);
    }
  }
}
