package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.volume.HostPathLosses;
import dev.swarm.core.feature.internal.ClusterFeature;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.plan.Rejection;
import dev.swarm.core.spec.BackupPathsLabel;
import dev.swarm.core.spec.HostData;
import dev.swarm.core.spec.HostPathMount;
import dev.swarm.core.spec.ProjectLabels;
import dev.swarm.core.spec.RescheduleDelay;
import dev.swarm.core.store.HostPaths;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.volume.HostPathRule;
import dev.swarm.v1.HostPathState;
import dev.swarm.v1.HostPathUse;
import dev.swarm.v1.VolumeBackup;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the labels about host paths, and keeps a rollback from leaving a path. */
final class HostPathAdmission {
  private HostPathAdmission() {}

  static Optional<Rejection> check(SpecChange change) {
    if (!ProjectLabels.isProject(change.spec().getAnnotations())) {
      return Checks.OK;
    }
    if (!HostPathMount.of(change.spec()).isEmpty()) {
      Service service = change.trialService();
      if (change.origin().restores() && change.old().isPresent()) {
        keepConstraints(change, service);
      }
      warnOfDelay(change, service);
    }
    return checkLabels(change);
  }

  static Optional<Rejection> checkBackupLabel(SpecChange change) {
    List<BackupPathsLabel.Entry> added = new ArrayList<>(BackupPathsLabel.entries(change.spec()));
    change.old().ifPresent(old -> added.removeAll(BackupPathsLabel.entries(old.spec())));
    for (BackupPathsLabel.Entry entry : added) {
      if (!entry.isValid()) {
        return Optional.of(
            Refuse.invalid(
                "the label %s must list host paths, separated by commas; each may end with =pause, =stop, =live or =off"
                    .formatted(BackupPathsLabel.KEY)));
      }
      warnIfNested(change, entry);
      if (HostData.mounts(change.spec().getTask()).noneMatch(entry::names)) {
        change.warn(
            "the label %s of service %s has no effect on %s, because the service does not mount it as a host path."
                .formatted(
                    BackupPathsLabel.KEY, change.spec().getAnnotations().getName(), entry.path()));
      }
    }
    return Checks.OK;
  }

  private static void warnIfNested(SpecChange change, BackupPathsLabel.Entry entry) {
    List<HostPathMount> mounts = HostData.mounts(change.spec().getTask()).toList();
    mounts.stream()
        .filter(
            outer -> entry.mode().equals(Optional.of(VolumeBackup.Mode.OFF)) && !entry.names(outer))
        .filter(
            outer ->
                mounts.stream()
                    .anyMatch(inner -> entry.names(inner) && inner.isInside(outer.path())))
        .findFirst()
        .ifPresent(
            outer ->
                change.warn(
                    "a backup or a restore of host path %s includes %s, although the label %s says off."
                        .formatted(outer.path(), entry.path(), BackupPathsLabel.KEY)));
  }

  private static void keepConstraints(SpecChange change, Service service) {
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
        if (mayHaveMovedAway(change.state(), old, mount, shared)) {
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
        && HostPaths.of(state, old).uses(mount).stream()
            .filter(use -> use.getService().equals(old.name()) && use.getConverted())
            .allMatch(use -> use.getNodeId().equals(shared.idText()));
  }

  /** Returns the one node on which the project's other services write a path. */
  private static Optional<Node> nodeOfOtherWriters(
      Snapshot state, Service service, HostPathMount mount) {
    List<NodeId> nodes =
        HostPaths.of(state, service)
            .services(state.services())
            .filter(other -> !other.id().equals(service.id()) && !other.isJob())
            .map(other -> new HostPathRule(state, other))
            .flatMap(
                rule ->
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

  private static void warnOfDelay(SpecChange change, Service service) {
    if (change.origin() == SpecChange.Origin.REQUEST
        && RescheduleDelay.configured(change.spec().getAnnotations())
            .flatMap(RescheduleDelay::limit)
            .isPresent()) {
      new HostPathRule(change.state(), service)
          .mounts().stream()
              .filter(HostPathMount::writes)
              .findFirst()
              .ifPresent(
                  mount ->
                      change.warn(
                          "service %1$s waits for the node with host path %2$s despite --reschedule-after. If all nodes have the same files, set the label %3$s=%2$s."
                              .formatted(
                                  service.name(), mount.path(), ProjectLabels.SHARED_PATHS)));
    }
  }

  private static Optional<Rejection> checkLabels(SpecChange change) {
    ServiceSpec old = change.old().map(Service::spec).orElse(ServiceSpec.getDefaultInstance());
    if (!change.state().has(ClusterFeature.HOST_PATHS)
        && change.spec().getAnnotations().containsLabels(ProjectLabels.NODE)
        && !old.getAnnotations().containsLabels(ProjectLabels.NODE)) {
      return Optional.of(Refuse.precondition(ClusterFeature.HOST_PATHS.refusal()));
    }
    return Checks.refuseIf(
        HostPathMount.sharedPaths(change.spec()).stream()
            .anyMatch(
                path -> !path.startsWith("/") && !HostPathMount.sharedPaths(old).contains(path)),
        "the label "
            + ProjectLabels.SHARED_PATHS
            + " must list absolute host paths, separated by commas");
  }
}
