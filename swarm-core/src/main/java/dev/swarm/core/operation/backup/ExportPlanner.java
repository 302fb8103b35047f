package dev.swarm.core.operation.backup;

import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.spec.DefaultImage;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.BackupSettings;
import dev.swarm.v1.ExportPause;
import dev.swarm.v1.ExportVolumeRequest;
import dev.swarm.v1.VolumeInvitation;
import java.util.Optional;

/** Decides how a node keeps an exported archive consistent. */
public final class ExportPlanner {
  /** Ends the message of an export that cannot pause the volume's writers. */
  public static final String REMEDY =
      "stop the tasks during the export with --stop, or use --live if the volume has no database";

  private ExportPlanner() {}

  public static Optional<Rejection> refusal(ExportVolumeRequest request) {
    return request.getLive() && request.getStopWriters()
        ? Optional.of(
            Rejection.invalid("an export cannot both be live and stop the tasks; choose one"))
        : Optional.empty();
  }

  /** Returns the request for the node that has the copy. */
  public static VolumeInvitation.Builder invitation(
      Snapshot snapshot, ExportVolumeRequest request, NodeId node) {
    VolumeInvitation.Builder invitation =
        VolumeInvitation.newBuilder()
            .setRole(VolumeInvitation.Role.EXPORT)
            .setExclusive(request.getStopWriters())
            .setSparse(request.getSparse());
    if (request.getStopWriters() || request.getLive()) {
      return invitation;
    }
    BackupPlan plan = BackupCatalog.plan(snapshot);
    BackupSettings settings =
        plan.hasTarget() ? plan.getTarget().getSettings() : BackupTargets.DEFAULTS;
    return invitation.setPause(
        ExportPause.newBuilder()
            .setImage(DefaultImage.RESTIC.resolve(settings.getImage()))
            .setLimit(settings.getPauseLimit())
            .setExpectsWriters(expectsWriters(snapshot, request.getVolume().getName(), node)));
  }

  /**
   * Whether a task may begin to write the copy during the export, such as a job's next run or a
   * restarted task.
   */
  private static boolean expectsWriters(Snapshot snapshot, String name, NodeId node) {
    return Volumes.find(snapshot, name, node).filter(NodeVolume::isLatest).isPresent()
        && Volumes.users(snapshot, name).stream()
            .anyMatch(user -> user.writes() && !isStopped(user.service().mode()));
  }

  private static boolean isStopped(ServiceMode mode) {
    return mode instanceof ServiceMode.Replicated replicated && replicated.replicas() == 0;
  }
}
