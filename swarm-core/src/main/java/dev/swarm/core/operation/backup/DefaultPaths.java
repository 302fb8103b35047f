package dev.swarm.core.operation.backup;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupSettings;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeBackup.Mode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Decides about the host paths that have no label. */
final class DefaultPaths {
  /** With the volumes, these keep a backup's record within a Raft entry. */
  static final int COUNT_MAX = 200;

  private final Snapshot state;

  /** One copy for each path and node, with the mode of its labels. */
  private final Collection<PathCopy> copies;

  private final List<VolumeBackup> lastSaved;
  private final BackupSettings settings;

  /** Whether written paths are saved. A restore must expect no backup of them otherwise. */
  private final boolean savesWritten;

  DefaultPaths(Snapshot state, Collection<PathCopy> copies, List<VolumeBackup> lastSaved) {
    this.state = state;
    this.copies = copies;
    this.lastSaved = lastSaved;
    BackupOperation running =
        BackupCatalog.running(state).orElse(BackupOperation.getDefaultInstance());
    settings = BackupSteps.target(state, running).getSettings();
    savesWritten =
        state.has(ClusterFeature.DATA_SAFETY)
            && (BackupCatalog.plan(state).getEnabled()
                || running.getKind() == BackupOperation.Kind.ENABLE);
  }

  /** Returns the copies, each with a mode or with the reason why it has none. */
  List<PathCopy> decided() {
    List<PathCopy> decided = new ArrayList<>();
    // The paths that backups already have keep their places.
    long count = lastSaved.stream().filter(VolumeBackup::getByDefault).count();
    for (PathCopy copy : copies) {
      PathCopy next = copy.mode().isPresent() ? copy : decide(copy);
      if (next.byDefault() && !wasSaved(next) && ++count > COUNT_MAX) {
        next = copy.omitted(PathOmission.TOO_MANY);
      }
      decided.add(next);
    }
    return decided;
  }

  private boolean wasSaved(PathCopy copy) {
    return lastSaved.stream().anyMatch(saved -> copy.is(saved) && saved.hasSnapshot());
  }

  /** Returns the paths that their nodes must check before a backup, whatever the last result. */
  List<PathCopy> toCheck() {
    return copies.stream()
        .filter(copy -> savesWritten && copy.mode().isEmpty() && !copy.services().isEmpty())
        .filter(copy -> knownOmission(copy).isEmpty())
        .filter(copy -> state.nodes().find(copy.node()).filter(DefaultPaths::measures).isPresent())
        .toList();
  }

  private PathCopy decide(PathCopy copy) {
    if (copy.services().isEmpty()) {
      return asLastSaved(copy);
    }
    Optional<PathOmission> omission = knownOmission(copy);
    if (omission.isEmpty()) {
      omission = PathChecks.omission(state, copy).filter(found -> counts(found, copy));
    }
    return omission.isPresent()
        ? copy.omitted(omission.get())
        : copy.saved(Mode.PAUSE, savesWritten);
  }

  /**
   * Gives a path that no service mounts the settings of its last backup, because its labels were
   * removed with its services. Without such a backup, the path is omitted.
   */
  private PathCopy asLastSaved(PathCopy copy) {
    return lastSaved.stream()
        .filter(saved -> saved.getName().equals(copy.path()))
        .findFirst()
        .map(saved -> copy.saved(saved.getMode(), saved.getByDefault()))
        .orElseGet(() -> copy.omitted(PathOmission.UNMOUNTED));
  }

  /** Returns the reason that the state shows, without a check by the node. */
  private Optional<PathOmission> knownOmission(PathCopy copy) {
    Optional<PathOmission> omission =
        PathCoverage.isInProjectDirectory(state, copy) ? ofProjectPath() : ofOtherPath(copy);
    if (omission.isPresent() || !savesWritten) {
      return omission;
    }
    return state
        .nodes()
        .find(copy.node())
        .filter(node -> HostData.isOnSharedMount(node.description(), copy.path()))
        .map(node -> PathOmission.SHARED)
        .filter(found -> counts(found, copy));
  }

  /** A project's directory on a network file system stays in the backups that already have it. */
  private boolean counts(PathOmission omission, PathCopy copy) {
    return omission != PathOmission.SHARED
        || !PathCoverage.isInProjectDirectory(state, copy)
        || !wasSaved(copy);
  }

  private Optional<PathOmission> ofProjectPath() {
    if (settings.getProjectPaths() || (savesWritten && !settings.hasProjectPaths())) {
      return Optional.empty();
    }
    return Optional.of(
        BackupCatalog.plan(state).getEnabled() || settings.hasProjectPaths()
            ? PathOmission.PROJECT_PATHS_OFF
            : PathOmission.UNLABELLED);
  }

  private Optional<PathOmission> ofOtherPath(PathCopy copy) {
    Optional<PathOmission> exemption = exemption(copy);
    if (exemption.isPresent()) {
      return exemption;
    }
    if (!savesWritten) {
      return Optional.of(PathOmission.UNLABELLED);
    }
    if (SystemPaths.isHome(copy.path())) {
      return Optional.of(PathOmission.HOME);
    }
    if (copies.stream().anyMatch(inner -> isSeparatePart(inner, copy))) {
      return Optional.of(PathOmission.NESTED);
    }
    return state
        .nodes()
        .find(copy.node())
        .filter(node -> !measures(node))
        .map(node -> node.runsDaemon() ? PathOmission.OLDER_DAEMON : PathOmission.NO_DAEMON);
  }

  /** Returns why the path is no application's data. */
  private static Optional<PathOmission> exemption(PathCopy copy) {
    List<Service> writers = copy.writers();
    if (writers.isEmpty()) {
      return Optional.of(PathOmission.NOT_WRITTEN);
    }
    if (SystemPaths.includes(copy.path())) {
      return Optional.of(PathOmission.SYSTEM);
    }
    return writers.stream().allMatch(service -> service.mode().isGlobal())
        ? Optional.of(PathOmission.GLOBAL)
        : Optional.empty();
  }

  /**
   * A path's backup includes the paths inside it. A default must neither override their labels, nor
   * make another application's data fail and be restored with it.
   */
  private boolean isSeparatePart(PathCopy inner, PathCopy outer) {
    if (!inner.node().equals(outer.node()) || !inner.path().startsWith(outer.path() + "/")) {
      return false;
    }
    if (inner.mode().isPresent()) {
      return true;
    }
    boolean isSameApplication =
        inner.stacks().isEmpty()
            ? outer.services().containsAll(inner.services())
            : outer.stacks().containsAll(inner.stacks());
    boolean isData =
        inner.services().isEmpty()
            || exemption(inner).isEmpty()
            || PathCoverage.isInProjectDirectory(state, inner);
    return isData && !isSameApplication;
  }

  private static boolean measures(Node node) {
    return node.description().getFeatureLevel() >= ClusterFeature.DATA_SAFETY.level();
  }
}
