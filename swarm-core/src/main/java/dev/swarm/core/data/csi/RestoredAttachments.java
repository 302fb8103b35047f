package dev.swarm.core.data.csi;

import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.ClusterVolumeState;
import dev.swarm.v1.ClusterVolumeState.Attachment;
import dev.swarm.v1.ClusterVolumeState.Attachment.Phase;
import docker.swarmkit.v1.VolumeAccessMode.Sharing;
import java.util.Comparator;
import java.util.List;

/**
 * Corrects a volume's record from a backup. Since the backup, any node may have mounted the volume
 * for a task that the managers do not know, and not every driver would report that.
 */
public final class RestoredAttachments {
  static final String UNKNOWN_TASK = "unknown";

  private RestoredAttachments() {}

  /** Marks the volumes of a backup, to be corrected once the nodes have reported their tasks. */
  public static List<Change> mark(Snapshot backup) {
    return ClusterVolumes.all(backup).map(RestoredAttachments::marked).toList();
  }

  /**
   * Marks one volume, and cancels its pending deletion. The disk may have been deleted since the
   * backup, and a driver may have given its ID to a later disk with the same name.
   */
  private static Change marked(ClusterVolume volume) {
    ClusterVolumeState.Builder next = volume.state().toBuilder().setRestored(true);
    return ClusterVolumes.put(next.hasInfo() ? next.clearPendingDelete().clearError() : next);
  }

  /**
   * Makes each node that has the plugin, but no known task with the volume, release the volume.
   * Until then, the node counts as running an unknown task that uses it.
   */
  static Change correct(Snapshot state, ClusterVolume volume) {
    ClusterVolumeState.Builder next = volume.state().toBuilder().clearRestored().clearAttachments();
    for (Attachment recorded : volume.state().getAttachmentsList()) {
      if (isInUse(state, volume, recorded.getNodeId())) {
        next.addAttachments(recorded);
      } else {
        suspect(next, recorded.getNodeId(), recorded.getDriverNodeId());
      }
    }
    for (Node node : state.nodes().stream().sorted(Comparator.comparing(Node::id)).toList()) {
      String id = node.id().value();
      if (volume.attachment(id).isEmpty() && !isInUse(state, volume, id)) {
        ClusterVolumes.driverOn(node, volume.spec())
            .ifPresent(driver -> suspect(next, id, driver.getNodeId()));
      }
    }
    return ClusterVolumes.put(next);
  }

  private static boolean isInUse(Snapshot state, ClusterVolume volume, String node) {
    return volume.state().getUsesList().stream()
        .filter(use -> use.getNodeId().equals(node))
        .anyMatch(use ->
            ClusterVolumes.liveTask(state, use)
                .filter(task -> use.getGranted() || !task.state().isBefore(TaskState.STARTING))
                .isPresent());
  }

  private static void suspect(ClusterVolumeState.Builder volume, String node, String driverNode) {
    volume
        .addAttachmentsBuilder()
        .setNodeId(node)
        .setDriverNodeId(driverNode)
        .setPhase(Phase.LEAVING);
    volume
        .addUsesBuilder()
        .setTaskId(UNKNOWN_TASK)
        .setNodeId(node)
        .setWrites(volume.getSpec().getAccessMode().getSharing() != Sharing.READ_ONLY)
        .setGranted(true);
  }
}
