package dev.swarm.core.control.service;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.volume.PathCopySurvey;
import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.data.volume.PathHomes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.PathHome;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.HostPaths;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.SoleWriters;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathState;
import java.util.List;
import java.util.Optional;

/**
 * Refuses a constraint that takes a service from a host path, unless the path was copied or given
 * up. {@link PathCopySurvey} has asked the nodes for copies.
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
    HostPaths paths = HostPaths.of(trial, service);
    for (HostPathMount mount : rule.mounts().stream().filter(HostPathMount::writes).toList()) {
      HostPathState path = paths.get(mount.path());
      List<NodeId> homes = rule.limit(mount).homes();
      NodeId left =
          rule.writtenOn(mount).stream()
              .filter(node -> !homes.contains(node) && leavesFiles(change, service, path, node))
              .findFirst()
              .orElse(null);
      if (left == null) {
        continue;
      }
      if (homes.isEmpty()) {
        return refuse(change, left, mount.path(), "no other node that they allow has a copy");
      }
      if (homes.stream().allMatch(node -> isOutdated(trial, paths, mount, node))) {
        return refuseReturn(change, left, mount.path(), homes.getFirst());
      }
    }
    return Checks.OK;
  }

  /** Whether this request takes a project's service from a node that may have files in the path. */
  private static boolean leavesFiles(
      SpecChange change, Service service, HostPathState path, NodeId id) {
    Node node = change.state().nodes().get(id);
    if (node == null) {
      // Any other constraints end the wait for a removed node.
      return change
          .old()
          .filter(
              old -> HostPaths.constraints(old.spec()).equals(HostPaths.constraints(change.spec())))
          .isEmpty();
    }
    // An unreachable node may have given its last answer before the first write.
    HostPathContent content = path.getContentsOrDefault(id.value(), HostPathContent.PATH_UNCHECKED);
    return isExcludedNow(change, service, node)
        && !(node.isReady() && PathCopySurvey.isEmpty(content));
  }

  /**
   * Whether a writer has left the node's copy, and none of the project's services writes it now.
   */
  private static boolean isOutdated(
      Snapshot state, HostPaths paths, HostPathMount mount, NodeId node) {
    return paths.get(mount.path()).getFormerNodeIdsList().contains(node.value())
        && paths.uses(mount).stream()
            .filter(use -> use.getNodeId().equals(node.value()))
            .noneMatch(use -> state.serviceNamed(use.getService()).isPresent());
  }

  private static Optional<Rejection> checkSingleReplica(SpecChange change, Service service) {
    PathHomes rule = new PathHomes(change.state(), service);
    // An update that also adds replicas must pass this check too.
    PathHome home =
        new PathHomes(change.state(), change.old().orElse(service))
            .find()
            .or(rule::find)
            .orElse(null);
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
    return chosen && !rule.isRestoredWithinReach(home)
        ? follow(change, service, home, paths.getFirst())
        : Checks.OK;
  }

  /** Lets the service go to the only copy that its new constraints allow. */
  private static Optional<Rejection> follow(
      SpecChange change, Service service, PathHome home, String path) {
    Snapshot state = change.state();
    List<String> copies =
        home.state().getCopyNodeIdsList().stream()
            .filter(id ->
                state
                    .nodes()
                    .find(new NodeId(id))
                    .filter(other -> VolumeUsers.admits(service, other))
                    .isPresent())
            .toList();
    Optional<Rejection> refusal =
        mayLeave(change, home) ? Checks.OK : checkCopies(change, service, home, path, copies);
    if (refusal.isEmpty()) {
      change.add(
          copies.size() == 1
              ? PathHomes.put(
                  home.state().toBuilder()
                      .setReleased(true)
                      .clearCopyNodeIds()
                      .addAllCopyNodeIds(copies))
              : PathHomes.release(home));
    }
    return refusal;
  }

  /** Whether the paths are empty, or the operator has consented to a start without them. */
  private static boolean mayLeave(SpecChange change, PathHome home) {
    RescheduleDelay delay =
        RescheduleDelay.configured(change.spec().getAnnotations()).orElse(RescheduleDelay.NEVER);
    Node node = change.state().nodes().get(home.node());
    if (node == null) {
      boolean givenUp = home.state().getReleased() && home.state().getCopyNodeIdsCount() == 0;
      return givenUp || delay.limit().isPresent();
    }
    return (node.isReady() && home.state().getEmpty()) || change.mayLeaveData(node, delay);
  }

  private static Optional<Rejection> checkCopies(
      SpecChange change, Service service, PathHome home, String path, List<String> copies) {
    if (copies.isEmpty()) {
      return refuse(change, home.node(), path, "no other node that they allow reports a copy");
    }
    if (copies.size() > 1) {
      return refuse(change, home.node(), path, "several nodes that they allow have a copy");
    }
    if (home.state().getFormerNodeIdsList().containsAll(copies)) {
      return refuseReturn(change, home.node(), path, new NodeId(copies.getFirst()));
    }
    // No record ties several replicas to the copy, so the constraints must.
    if (!SoleWriters.isSingleReplica(service)
        && change.state().nodes().stream().filter(node -> VolumeUsers.admits(service, node)).count()
            > 1) {
      return refuse(change, home.node(), path, "its replicas could start on a node without a copy");
    }
    return Checks.OK;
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

  private static Optional<Rejection> refuse(
      SpecChange change, NodeId left, String path, String why) {
    boolean lost = change.state().nodes().find(left).map(Node::isDown).orElse(true);
    return Optional.of(
        Refuse.precondition(
            "%s, and %s. %s one node, and choose it with the constraint node.hostname==NODE. %s"
                .formatted(
                    describe(change, left, path),
                    why,
                    lost ? "Restore the path on" : "Stop the service, copy the path to",
                    LeaveVolumes.REMEDY)));
  }

  private static Optional<Rejection> refuseReturn(
      SpecChange change, NodeId left, String path, NodeId former) {
    return Optional.of(
        Refuse.precondition(
            "%s, and the copy on node %s may be the one that the service left earlier. Stop the service, and replace that copy. Then confirm it with --leave-volumes, or with the service label %s=true"
                .formatted(
                    describe(change, left, path),
                    change.state().nodeName(former),
                    LeaveVolumes.LABEL)));
  }

  private static String describe(SpecChange change, NodeId left, String path) {
    String text =
        change.state().nodes().contains(left)
            ? "the constraints of service %s exclude node %s, which has host path %s"
            : "the constraints of service %s end its wait for the removed node %s, which had host"
                + " path %s";
    return text.formatted(
        change.spec().getAnnotations().getName(), change.state().nodeName(left), path);
  }
}
