package dev.swarm.core.report.health;

import dev.swarm.core.data.csi.ClusterVolumeController;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.data.csi.Disks;
import dev.swarm.core.data.volume.VolumeRemedy;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.ClusterVolumeState.Attachment;
import java.util.List;
import java.util.stream.Stream;

/** Reports the cluster volumes whose driver fails, or that only the operator can move. */
final class ClusterVolumeHealthRules {
  private ClusterVolumeHealthRules() {}

  static void check(Snapshot state, ProblemList problems) {
    for (ClusterVolume volume : ClusterVolumes.all(state).toList()) {
      List<Node> withoutEngine = ClusterVolumeController.awaitingEngine(state, volume);
      if (!withoutEngine.isEmpty()) {
        reportStoppedEngine(volume, withoutEngine.getFirst(), problems);
        continue; // the driver's errors have the same cause
      }
      Stream.concat(
              Stream.of(volume.state().getError()),
              volume.state().getAttachmentsList().stream().map(Attachment::getError))
          .filter(error -> !error.isEmpty())
          .findFirst()
          .ifPresent(error ->
              problems.add(
                  ProblemKind.CLUSTER_VOLUME_FAILING,
                  volume.name(),
                  TaskPhrase.DRIVER_ERROR.text(volume.name(), error),
                  "; ",
                  remedy(volume)));
      ClusterVolumeController.awaitingOperator(state, volume).stream()
          .findFirst()
          .ifPresent(node -> reportLostNode(state, volume, node, problems));
    }
  }

  private static String remedy(ClusterVolume volume) {
    if (volume.state().getPendingDelete() && volume.state().getInUseElsewhere()) {
      return Disks.inUseElsewhere(volume.name());
    }
    String retry =
        "the leader retries, so check plugin %s and its storage system"
            .formatted(volume.spec().getDriver().getName());
    if (volume.state().getPendingDelete()) {
      return "%s. To forget the volume without deleting its data, run 'swarm volume rm --force %s'"
          .formatted(retry, volume.name());
    }
    return volume.state().hasInfo()
        ? retry
        : "%s. To create it with other settings, first run 'swarm volume rm %s'"
            .formatted(retry, volume.name());
  }

  private static void reportStoppedEngine(ClusterVolume volume, Node node, ProblemList problems) {
    problems
        .add(
            ProblemKind.CLUSTER_VOLUME_STRANDED,
            volume.name(),
            "cluster volume %s cannot leave node %s, whose container engine does not respond"
                .formatted(volume.name(), node.name()),
            "start that engine, or shut the machine down and then drain its node")
        .concernsNode(node.id());
  }

  private static void reportLostNode(
      Snapshot state, ClusterVolume volume, Node node, ProblemList problems) {
    problems
        .add(
            ProblemKind.CLUSTER_VOLUME_STRANDED,
            volume.name(),
            "node %s is down and may still write to cluster volume %s"
                .formatted(node.name(), volume.name()),
            VolumeRemedy.confirmOff(state, node))
        .concernsNode(node.id());
  }
}
