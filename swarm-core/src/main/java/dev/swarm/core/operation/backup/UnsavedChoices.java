package dev.swarm.core.operation.backup;

import dev.swarm.core.data.volume.RejectedBackups;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.VolumeBackup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reports that the repository may lack an operator's choice between two copies. The repository gets
 * the choice only with the next backup, but a saved state shows which choices were possible.
 */
final class UnsavedChoices {
  private static final String NOT_SAVED_YET =
      "; a restore of the whole swarm would undo this choice until an extra backup has ended: see"
          + " 'swarm backup ls'";

  private UnsavedChoices() {}

  /** Extends the reply of a resolve that has scheduled a backup. */
  static Decision<String> announcing(Decision<String> resolve) {
    return (draft, context) -> {
      Verdict<String> verdict = resolve.decide(draft, context);
      if (!(verdict instanceof Verdict.Accepted<String> accepted)) {
        return verdict;
      }
      Snapshot resolved = BackupCatalog.after(draft, accepted.changes());
      boolean changesPlan = !BackupCatalog.plan(resolved).equals(BackupCatalog.plan(draft));
      if (!changesPlan || BackupControl.due(resolved).isEmpty()) {
        return verdict;
      }
      return Verdict.accept(
          accepted.changes(), after -> accepted.reply().apply(after) + NOT_SAVED_YET);
    };
  }

  /** Names the copies that the operator may have chosen after the backup that is restored. */
  static List<String> warnings(Snapshot state, StoredBackup restored) {
    BackupChooser chooser = new BackupChooser(state);
    List<String> warnings = new ArrayList<>();
    for (VolumeBackup saved : restored.getVolumesList()) {
      if (!saved.hasSnapshot()) {
        continue;
      }
      for (NodeId rival : RejectedBackups.rivalNodes(state, saved)) {
        String used = chooser.goodBefore(saved).orElse(saved).getSnapshot().getId();
        Optional<VolumeBackup> ofRival = lastTakenOn(state, saved.getName(), rival);
        if (ofRival.filter(last -> last.getSnapshot().getId().equals(used)).isEmpty()) {
          warnings.add(
              describe(state, saved, rival)
                  + ofRival.map(UnsavedChoices::remedy).orElse("No backup is from that node."));
        }
      }
    }
    return warnings;
  }

  private static Optional<VolumeBackup> lastTakenOn(Snapshot state, String name, NodeId node) {
    return BackupCatalog.stored(state).stream()
        .flatMap(backup -> backup.getVolumesList().stream())
        .filter(saved -> saved.hasSnapshot() && saved.getError().isEmpty())
        .filter(saved -> saved.getName().equals(name) && saved.getNodeId().equals(node.value()))
        .findFirst();
  }

  private static String describe(Snapshot state, VolumeBackup saved, NodeId rival) {
    return "Warning: that backup has %s from node %s, but node %s had another copy. If you chose that copy after the backup, this restore undoes your choice. "
        .formatted(
            HostData.describe(saved.getName()),
            saved.getNodeName(),
            NodeNames.distinct(state, rival));
  }

  private static String remedy(VolumeBackup ofRival) {
    return "To get that copy's last backup, run 'swarm volume restore --at %s --from %s %s' afterwards."
        .formatted(
            BackupChooser.time(ofRival.getTakenAt()), ofRival.getNodeId(), ofRival.getName());
  }
}
