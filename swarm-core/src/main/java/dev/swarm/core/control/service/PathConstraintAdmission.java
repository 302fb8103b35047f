package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.volume.PathCopySurvey;
import dev.swarm.core.feature.internal.ClusterFeature;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.PathHome;
import dev.swarm.core.model.Service;
import dev.swarm.core.plan.Rejection;
import dev.swarm.core.spec.HostData;
import dev.swarm.core.spec.HostPathMount;
import dev.swarm.core.spec.LeaveVolumes;
import dev.swarm.core.spec.ProjectLabels;
import dev.swarm.core.spec.RescheduleDelay;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.HostPaths;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.volume.HostPathRule;
import dev.swarm.core.volume.PathHomes;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathState;
import java.util.List;
import java.util.Optional;

/**
 * Refuses a constraint that takes a service from a host path, unless the path was copied or its
 * node is gone. {@link PathCopySurvey} has asked the nodes for copies.
 */
final class PathConstraintAdmission {
  private PathConstraintAdmission() {}

  static Optional<Rejection> check(SpecChange change) {
    if (!change.state().has(ClusterFeature.DATA_SAFETY)
        || change.origin() == SpecChange.Origin.ADOPTION
        || HostData.writtenPaths(change.spec().getTask()).isEmpty()) {
      return Checks.OK;
    }
    Service service = change.trialService();
    return ProjectLabels.isProject(change.spec().getAnnotations())
        ? checkProject(change, service)
        : checkSingleReplica(change, service);
  }

  private static Optional<Rejection> checkProject(SpecChange change, Service service) {
    if (change.origin().restores() || change.leavesVolumes()) {
      return Checks.OK;
    }
    Snapshot trial = change.stateWith(service);
    HostPathRule rule = new HostPathRule(trial, service);
    for (HostPathMount mount : rule.mounts()) {
      HostPathState path = HostPaths.of(trial, service).get(mount.path());
      Optional<Node> left =
          rule.writtenOn(mount).stream()
              .flatMap(id -> trial.nodes().find(id).stream())
              .filter(node -> !node.isDown() && isExcludedNow(change, service, node))
              .filter(
                  node ->
                      !PathCopySurvey.isEmpty(
                          path.getContentsOrDefault(node.idText(), HostPathContent.PATH_UNCHECKED)))
              .findFirst();
      if (mount.writes() && left.isPresent() && rule.limit(mount).homes().isEmpty()) {
        return refuse(
            service, left.get(), mount.path(), "no other node that they allow has a copy");
      }
    }
    return Checks.OK;
  }

  private static Optional<Rejection> checkSingleReplica(SpecChange change, Service service) {
    PathHomes rule = new PathHomes(change.state(), service);
    PathHome home = rule.find().orElse(null);
    if (home == null) {
      if (change.old().isEmpty()) {
        rule.takeOverFromRenamed().ifPresent(change::add);
      }
      return Checks.OK;
    }
    Node node = change.state().nodes().get(home.node());
    List<String> paths = rule.localPaths(home, change.spec().getTask());
    if (node != null && VolumeUsers.admits(service, node)) {
      if (change.leavesVolumes()) {
        // The next record has the node's present file systems.
        change.add(new Change.Remove(StoredKinds.PATH_HOMES, home.id()));
      }
      return Checks.OK;
    }
    if (change.leavesVolumes()) {
      change.add(PathHomes.release(home));
      return Checks.OK;
    }
    if (paths.isEmpty()) {
      return Checks.OK;
    }
    if (change.origin().restores()) {
      if (node != null && VolumeUsers.admits(change.old().orElse(service), node)) {
        change.keepConstraints("host path " + paths.getFirst());
      }
      return Checks.OK;
    }
    boolean chosen = node == null ? namesAnotherNode(change) : isExcludedNow(change, service, node);
    return chosen ? follow(change, service, home, paths.getFirst()) : Checks.OK;
  }

  /** Lets the service go to the only copy that its new constraints allow. */
  private static Optional<Rejection> follow(
      SpecChange change, Service service, PathHome home, String path) {
    Snapshot state = change.state();
    List<String> copies =
        home.state().getCopyNodeIdsList().stream()
            .filter(
                id ->
                    state
                        .nodes()
                        .find(new NodeId(id))
                        .filter(other -> VolumeUsers.admits(service, other))
                        .isPresent())
            .toList();
    Node node = state.nodes().get(home.node());
    boolean mayLeave =
        node == null
            || node.isDown()
            || home.state().getEmpty()
            || change.mayLeaveData(node, RescheduleDelay.NEVER);
    if (copies.size() == 1
        && !mayLeave
        && home.state().getFormerNodeIdsList().containsAll(copies)) {
      return Optional.of(
          Refuse.precondition(
              "the constraints of service %s exclude node %s, which has host path %s, and the copy on node %s may be the one that the service left earlier. Stop the service, and replace that copy. Then confirm it with --leave-volumes, or with the service label %s=true"
                  .formatted(
                      service.name(),
                      state.nodeName(home.node()),
                      path,
                      state.nodeName(new NodeId(copies.getFirst())),
                      LeaveVolumes.LABEL)));
    }
    if (copies.size() == 1) {
      change.add(
          PathHomes.put(
              home.state().toBuilder()
                  .setReleased(true)
                  .clearCopyNodeIds()
                  .addAllCopyNodeIds(copies)));
      return Checks.OK;
    }
    if (node == null || mayLeave) {
      change.add(PathHomes.release(home));
      return Checks.OK;
    }
    return refuse(
        service,
        node,
        path,
        copies.isEmpty()
            ? "no other node that they allow reports a copy"
            : "several nodes that they allow have a copy");
  }

  private static boolean isExcludedNow(SpecChange change, Service service, Node node) {
    return !VolumeUsers.admits(service, node) && hasNewConstraints(change);
  }

  private static boolean hasNewConstraints(SpecChange change) {
    List<String> before =
        change.old().map(old -> HostPaths.constraints(old.spec())).orElse(List.of());
    return !before.containsAll(HostPaths.constraints(change.spec()));
  }

  /** A service that is created again with its former constraints still waits for a removed node. */
  private static boolean namesAnotherNode(SpecChange change) {
    return hasNewConstraints(change)
        && (change.old().isPresent()
            || HostPaths.constraints(change.spec()).stream()
                .anyMatch(one -> one.startsWith("node.hostname==") || one.startsWith("node.id==")));
  }

  private static Optional<Rejection> refuse(Service service, Node node, String path, String why) {
    return Optional.of(
        Refuse.precondition(
            "the constraints of service %s exclude node %s, which has host path %s, and %s. Stop the service, copy the path to one node, and choose it with the constraint node.hostname==NODE. %s"
                .formatted(service.name(), node.name(), path, why, LeaveVolumes.REMEDY)));
  }
}
