package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.BackupPathsLabel;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.VolumeBackup;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the host paths of a changed service, and the labels about them. */
final class HostPathAdmission {
  private HostPathAdmission() {}

  static Optional<Rejection> check(SpecChange change) {
    if (ProjectLabels.isProject(change.spec().getAnnotations())
        && !HostPathMount.of(change.spec()).isEmpty()) {
      Service service = change.trialService();
      if (change.origin().restores() && change.old().isPresent()) {
        HostPathRollback.keepConstraints(change, service);
      }
      warnOfDelay(change, service);
    }
    return checkSharedPaths(change);
  }

  static Optional<Rejection> checkBackupLabel(SpecChange change) {
    List<BackupPathsLabel.Entry> added = new ArrayList<>(BackupPathsLabel.entries(change.spec()));
    change.old().ifPresent(old -> added.removeAll(BackupPathsLabel.entries(old.spec())));
    for (BackupPathsLabel.Entry entry : added) {
      if (!entry.isValid()) {
        return Optional.of(
            Refuse.invalid(
                "the label %s must list host paths, separated by commas; each may end with =pause, =stop, =live or =off, and a path in the container has the form target:/PATH=off"
                    .formatted(BackupPathsLabel.KEY)));
      }
      if (entry.isTarget()) {
        continue;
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
        .filter(outer ->
            mounts.stream().anyMatch(inner -> entry.names(inner) && inner.isInside(outer.path())))
        .findFirst()
        .ifPresent(outer ->
            change.warn(
                "a backup or a restore of host path %s includes %s, although the label %s says off."
                    .formatted(outer.path(), entry.path(), BackupPathsLabel.KEY)));
  }

  private static void warnOfDelay(SpecChange change, Service service) {
    if (change.origin().isRequested()
        && RescheduleDelay.configured(change.spec().getAnnotations())
            .flatMap(RescheduleDelay::limit)
            .isPresent()) {
      new HostPathRule(change.state(), service)
          .mounts().stream()
              .filter(HostPathMount::writes)
              .findFirst()
              .ifPresent(mount ->
                  change.warn(
                      "service %1$s waits for the node with host path %2$s despite --reschedule-after. If all nodes have the same files, set the label %3$s=%2$s."
                          .formatted(service.name(), mount.path(), ProjectLabels.SHARED_PATHS)));
    }
  }

  private static Optional<Rejection> checkSharedPaths(SpecChange change) {
    ServiceSpec old = change.old().map(Service::spec).orElse(ServiceSpec.getDefaultInstance());
    return Checks.refuseIf(
        HostPathMount.sharedPaths(change.spec()).stream()
            .anyMatch(
                path -> !path.startsWith("/") && !HostPathMount.sharedPaths(old).contains(path)),
        "the label "
            + ProjectLabels.SHARED_PATHS
            + " must list absolute host paths, separated by commas");
  }
}
