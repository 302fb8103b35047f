package dev.swarm.core.operation.backup;

import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.data.volume.AnonymousVolumeRule;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.core.model.spec.BackupPathsLabel;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.KeptMounts;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.model.spec.VolumeBackupLabel;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.VolumeBackup.Mode;
import docker.swarmkit.v1.Mount;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the written mounts that no backup can save, and whether their owner has accepted that. */
final class UnsavedMounts {
  private final Snapshot state;

  /**
   * The mount sources that a label turns backups off for. One service's label applies to all
   * services that mount the same source.
   */
  private final Set<String> sourcesSwitchedOff;

  UnsavedMounts(Snapshot state) {
    this.state = state;
    sourcesSwitchedOff =
        state.services().stream()
            .flatMap(service -> mountsOf(service).filter(mount -> isSwitchedOff(service, mount)))
            .map(Mount::getSource)
            .collect(Collectors.toSet());
  }

  private static Stream<Mount> mountsOf(Service service) {
    return service.template().spec().getContainer().getMountsList().stream();
  }

  private boolean isSwitchedOff(Service service, Mount mount) {
    return BackupPathsLabel.excludesTarget(service.spec(), mount.getTarget())
        || saysOff(mount.getVolumeOptions().getLabelsMap())
        || hostPath(mount)
            .flatMap(path -> BackupPathsLabel.of(service.spec(), path))
            .equals(Optional.of(Mode.OFF))
        || (mount.getType() == Mount.Type.CLUSTER
            && ClusterVolumes.named(state, mount.getSource())
                .filter(volume -> saysOff(volume.spec().getAnnotations().getLabelsMap()))
                .isPresent());
  }

  private static boolean saysOff(Map<String, String> labels) {
    return VolumeBackupLabel.of(labels).equals(Optional.of(Mode.OFF));
  }

  private static Optional<HostPathMount> hostPath(Mount mount) {
    Optional<String> path =
        mount.getType() == Mount.Type.BIND
            ? Optional.of(HostPathMount.normalize(mount.getSource()))
            : HostData.boundPath(mount);
    return path.map(source -> new HostPathMount(source, true, false));
  }

  Stream<Gap> of(Service service) {
    return mountsOf(service)
        .filter(mount -> !mount.getReadonly())
        .flatMap(mount -> gap(service, mount).stream());
  }

  private Optional<Gap> gap(Service service, Mount mount) {
    Optional<HostPathMount> path = hostPath(mount);
    if (path.isPresent()) {
      return ofHostPath(service, mount, path.get());
    }
    if (mount.getType() == Mount.Type.CLUSTER) {
      return Optional.of(ofMount(service, mount, "cluster volume " + mount.getSource()));
    }
    if (mount.getType() == Mount.Type.VOLUME && mount.getSource().isEmpty()) {
      String what = writes(service.name(), "an anonymous volume", mount.getTarget());
      if (isKeptOnceWritten(state, service, mount.getTarget())) {
        return Optional.empty();
      }
      return Optional.of(
          isSwitchedOff(service, mount)
              ? Gap.accepted(what)
              : ofAnonymous(service, mount.getTarget(), what));
    }
    boolean shared =
        Storage.of(mount) == Storage.SHARED
            || Volumes.named(state, mount.getSource()).stream()
                .anyMatch(copy -> Volumes.isShared(state, copy.name(), copy.node()));
    return shared
        ? Optional.of(ofMount(service, mount, "a plugin or network volume"))
        : Optional.empty();
  }

  /**
   * Returns the gap of a host path that {@link PathCoverage} does not track, because it is labelled
   * as shared or contains a template.
   */
  private Optional<Gap> ofHostPath(Service service, Mount mount, HostPathMount path) {
    boolean untracked =
        HostData.isData(path) ? path.isSharedBy(service.spec()) : path.path().contains("{{");
    if (!untracked) {
      return Optional.empty();
    }
    Gap gap = ofMount(service, mount, "host path " + path.path());
    boolean isExempt =
        service.mode().isGlobal() || SystemPaths.includes(path.path().replace("{{", ""));
    return Optional.of(isExempt ? Gap.accepted(gap.what()) : gap);
  }

  private Gap ofMount(Service service, Mount mount, String data) {
    return unlessSwitchedOff(writes(service.name(), data, mount.getTarget()), service, mount);
  }

  private Gap unlessSwitchedOff(String what, Service service, Mount mount) {
    return sourcesSwitchedOff.contains(mount.getSource())
        ? Gap.accepted(what)
        : Gap.unsavable(what, List.of(service), BackupPathsLabel.target(mount.getTarget()));
  }

  /** Returns the gap of a volume that its node cannot save. */
  Gap ofVolume(NodeVolume copy, String what) {
    for (Service service : Volumes.services(state, copy)) {
      Optional<Mount> mount = BackupCoverage.mountsOf(state, copy, service).findFirst();
      if (mount.isPresent()) {
        return unlessSwitchedOff(what, service, mount.get());
      }
    }
    return Gap.accepted(what);
  }

  /** Returns the gap of an anonymous volume that is new for each task. */
  static Gap ofAnonymous(Service service, String target, String what) {
    boolean isScratch =
        service.mode().isGlobal()
            || service.mode().isJob()
            || AnonymousVolumePolicy.isTemporary(target)
            || AnonymousVolumePolicy.isOptedOut(service.spec().getAnnotations())
            || BackupPathsLabel.excludesTarget(service.spec(), target);
    String advised = what + ": to include it, mount a named volume there";
    return isScratch
        ? Gap.accepted(advised)
        : Gap.unsavable(advised, List.of(service), BackupPathsLabel.target(target));
  }

  static boolean isKeptOnceWritten(Snapshot state, Service service, String target) {
    return AnonymousVolumeRule.covers(state, service)
        && KeptMounts.isAnonymousAt(service.spec().getTask(), target)
        && !AnonymousVolumePolicy.isTemporary(target);
  }

  static String writes(String service, String what, String target) {
    return "service %s writes %s at %s".formatted(service, what, target);
  }
}
