package dev.swarm.core.operation.backup;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.volume.RejectedBackups;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Kind;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.VolumeBackup;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Brings the choice of a {@code volume resolve} to the repository, because a restore of the whole
 * swarm knows only the last saved state. The resolve starts a backup of the state alone, and is
 * acknowledged when that backup is recorded.
 */
public final class ChoiceBackups {
  /** Leaves room for the rest of the error message. */
  private static final int CAUSE_BYTES_MAX = 160;

  private ChoiceBackups() {}

  /** Makes a resolve start a backup, if a restore from the last saved state would undo it. */
  static Decision<String> saving(String name, Decision<String> resolve) {
    return (draft, context) -> {
      Verdict<String> verdict = resolve.decide(draft, context);
      if (!(verdict instanceof Verdict.Accepted<String> accepted) || !canSave(draft)) {
        return verdict;
      }
      Snapshot resolved = BackupCatalog.after(draft, accepted.changes());
      Instant now = context.now();
      boolean isNew = !skipped(draft, name, now).equals(skipped(resolved, name, now));
      boolean isOverdue = isUnsaved(draft, name) && !isBeingSaved(draft, name);
      if (!isNew && !isOverdue) {
        return verdict;
      }

      List<Change> changes = new ArrayList<>(accepted.changes());
      changes.add(markUnsaved(resolved, name, now));
      // This fails while another kind of operation runs. The extra backup then saves the choice.
      Verdict<BackupOperation> start =
          BackupControl.saveState().decide(BackupCatalog.after(draft, changes), context);
      if (start instanceof Verdict.Accepted<BackupOperation> started) {
        changes.addAll(started.changes());
      }
      return Verdict.accept(changes, accepted.reply());
    };
  }

  private static boolean canSave(Snapshot state) {
    return state.has(ClusterFeature.DATA_SAFETY) && BackupControl.due(state).isPresent();
  }

  /**
   * Returns the snapshots of this data that a restore would skip. A backup that is already
   * uploading its state counts as recorded, because that state cannot get the choice.
   */
  private static List<VolumeBackup> skipped(Snapshot state, String name, Instant now) {
    Snapshot saved =
        BackupCatalog.running(state)
            .filter(operation -> operation.getPhase() == Phase.SAVING_STATE)
            .map(operation -> BackupSteps.of(operation).stateToSave(state, now))
            .orElse(state);
    List<VolumeBackup> snapshots =
        BackupHistory.snapshots(saved).getOrDefault(key(name), List.of());
    return snapshots.stream()
        .filter(volume -> BackupCatalog.lacksMissedData(saved, volume))
        .toList();
  }

  private static Change markUnsaved(Snapshot state, String name, Instant now) {
    BackupPlan.Builder plan = BackupCatalog.plan(state).toBuilder();
    if (!plan.getUnsavedChoicesList().contains(key(name))) {
      plan.addUnsavedChoices(key(name));
    }
    RejectedBackups.scheduleExtraBackup(plan, now);
    return BackupCatalog.put(plan);
  }

  /** Returns the name that backups have for a volume or host path. */
  private static String key(String name) {
    return switch (TaskData.named(name)) {
      case TaskData.HostPath(String path) -> HostPathMount.normalize(path);
      case TaskData.Volume(String volume) -> volume;
    };
  }

  private static boolean isUnsaved(Snapshot state, String name) {
    return canSave(state) && BackupCatalog.plan(state).getUnsavedChoicesList().contains(key(name));
  }

  /** Whether the reply to a resolve of this volume or host path must wait. */
  public static boolean isBeingSaved(Snapshot state, String name) {
    return isUnsaved(state, name)
        && BackupCatalog.running(state).filter(one -> one.getKind() == Kind.BACKUP).isPresent();
  }

  /** Returns the error for a resolve whose choice the repository lacks. */
  public static Optional<Rejection> failure(Snapshot state, String name) {
    if (!isUnsaved(state, name)) {
      return Optional.empty();
    }
    return Optional.of(
        Refuse.precondition(
            "the choice for %s is in effect, but is not in the backup repository yet, so a restore of the swarm would undo it: %s; Swarm keeps trying, see 'swarm backup ls'"
                .formatted(
                    HostData.describe(key(name)), Excerpt.of(cause(state), CAUSE_BYTES_MAX))));
  }

  private static String cause(Snapshot state) {
    BackupOperation last = BackupCatalog.operations(state).findFirst().orElseThrow();
    if (last.getKind() != Kind.BACKUP) {
      return "a restore or a change of the backup settings has delayed its backup";
    }
    return BackupCatalog.hasEnded(last) ? last.getMessage() : "its backup is still running";
  }

  /**
   * Returns the entries for a backup of the state alone, which repeats those of the last backup.
   */
  static List<VolumeBackup> repeatedVolumes(Snapshot state) {
    StoredBackup last = BackupCatalog.latest(state).orElse(StoredBackup.getDefaultInstance());
    return last.getVolumesList().stream().map(ChoiceBackups::withoutAddedBytes).toList();
  }

  private static VolumeBackup withoutAddedBytes(VolumeBackup volume) {
    if (!volume.hasSnapshot()) {
      return volume;
    }
    return volume.toBuilder()
        .setSnapshot(volume.getSnapshot().toBuilder().clearAddedBytes())
        .build();
  }
}
