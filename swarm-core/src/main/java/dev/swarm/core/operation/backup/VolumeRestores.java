package dev.swarm.core.operation.backup;

import dev.swarm.core.data.volume.UnfinishedInstalls;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.orchestration.move.VolumeOperations;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.BackupWork;
import dev.swarm.v1.VolumeRestore;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records the steps that install restored volumes. The nodes download while the tasks run, and
 * install the data while they are stopped, as for an export.
 */
public final class VolumeRestores {
  private VolumeRestores() {}

  /** Returns one job for each node and repository. */
  public static List<BackupJob> jobs(
      Snapshot state, BackupOperation operation, List<VolumeRestore> restores) {
    Map<String, BackupJob.Builder> jobs = new LinkedHashMap<>();
    for (VolumeRestore restore : restores) {
      String key = restore.getNodeId() + " " + restore.getBackup().getEarlierRepository();
      jobs.computeIfAbsent(key, _ -> newJob(state, operation, restore)).addRestores(restore);
    }
    return jobs.values().stream().map(BackupJob.Builder::build).toList();
  }

  private static BackupJob.Builder newJob(
      Snapshot state, BackupOperation operation, VolumeRestore first) {
    return BackupSteps.job(state, operation).toBuilder()
        .setKind(BackupJob.Kind.RESTORE_VOLUMES)
        .setRepository(BackupHistory.repositoryAt(state, first.getBackup().getEarlierRepository()))
        .setName("restore/" + first.getName());
  }

  static boolean isLost(Snapshot state, NodeId node) {
    return state.nodes().find(node).map(Node::isDown).orElse(true);
  }

  /**
   * Stops the tasks that use the restored volumes, on their former nodes and on the destinations.
   */
  public static Decision<Snapshot> freeze(BackupSteps steps) {
    return steps.step((draft, context, operation) -> {
      List<VolumeRestore> restores = operation.getWork().getRestoresList();
      for (VolumeRestore restore : restores) {
        Optional<String> obstacle = RestoreFreeze.obstacle(draft, restore);
        if (obstacle.isPresent()) {
          return BackupSteps.failure(draft, operation, obstacle.get(), context.now());
        }
      }
      operation.setPhase(Phase.INSTALLING);
      List<Change> frozen = RestoreFreeze.begin(draft, steps.id(), restores);
      return BackupSteps.concat(
          frozen, RepeatedRestores.begin(BackupCatalog.after(draft, frozen), restores));
    });
  }

  /** Returns the end of a failed restore's message; empty if no tasks wait for the restore. */
  static String remedy(Snapshot state, BackupWork work) {
    return BackupCoverage.unfinishedRestore(
            state,
            work.getRestoresList().stream()
                .map(one -> NodeVolume.of(one.getName(), new NodeId(one.getNodeId())))
                .toList())
        .map(why -> "; tasks cannot use the volumes while " + why)
        .orElse("");
  }

  private static Stream<VolumeOperation> freezes(Snapshot state, String operation) {
    return VolumeOperations.all(state).filter(one -> one.id().startsWith(operation + "/"));
  }

  /** Whether the running restore, and no export, has stopped these tasks. */
  public static boolean owns(Snapshot state, VolumeOperation freeze) {
    return BackupCatalog.running(state)
        .filter(one -> freeze.id().startsWith(one.getId() + "/"))
        .isPresent();
  }

  public static boolean isQuiet(Snapshot state, String operation) {
    return freezes(state, operation).allMatch(freeze -> VolumeOperations.isQuiet(state, freeze));
  }

  static List<Change> release(Snapshot state, String operation) {
    return freezes(state, operation)
        .<Change>map(freeze -> new Change.Remove(StoredKinds.VOLUME_OPERATIONS, freeze.id()))
        .toList();
  }

  /**
   * Makes the installed copies current. A volume restore ends with this step.
   *
   * @param kept the IDs of the copies whose earlier data the nodes have kept
   */
  public static Decision<Snapshot> installed(
      BackupSteps steps, List<VolumeRestore> restores, List<String> kept) {
    return steps.step((draft, context, operation) -> {
      List<Change> changes = new ArrayList<>();
      for (VolumeRestore restore : restores) {
        if (!draft.nodes().contains(new NodeId(restore.getNodeId()))) {
          return BackupSteps.failure(draft, operation, "the node was removed", context.now());
        }
        changes.addAll(recordInstall(draft, restore, kept, operation));
      }
      changes.addAll(RepeatedRestores.end(draft, restores));
      BackupWork.Builder work = operation.getWorkBuilder();
      List<VolumeRestore> left =
          work.getRestoresList().stream().filter(one -> !restores.contains(one)).toList();
      work.clearRestores().addAllRestores(left);
      if (operation.getKind() == BackupOperation.Kind.RESTORE_VOLUME) {
        changes.addAll(
            BackupSteps.end(draft, operation, Phase.DONE, summary(restores), context.now()));
      }
      return changes;
    });
  }

  private static List<Change> recordInstall(
      Snapshot state, VolumeRestore restore, List<String> kept, BackupOperation.Builder operation) {
    return switch (TaskData.named(restore.getName())) {
      case TaskData.HostPath _ -> PathRestores.installed(state, restore, kept, operation);
      case TaskData.Volume _ -> recordVolumeInstall(state, restore, kept, operation);
    };
  }

  private static List<Change> recordVolumeInstall(
      Snapshot state, VolumeRestore restore, List<String> kept, BackupOperation.Builder operation) {
    NodeId node = new NodeId(restore.getNodeId());
    if (kept.contains(NodeVolume.id(restore.getName(), node))) {
      BackupSteps.note(
          operation,
          "The data that node %s had in volume %s is now in volume %s."
              .formatted(state.nodeName(node), restore.getName(), restore.getKeepAs()));
    }
    return BackupSteps.concat(
        RestoredCopies.installed(state, restore, operation.getKind()),
        UnfinishedInstalls.end(state, restore.getName(), node));
  }

  private static String summary(List<VolumeRestore> restores) {
    return restores.stream()
        .filter(VolumeRestore::hasBackup)
        .map(VolumeRestore::getName)
        .distinct()
        .collect(Collectors.joining(", ", "Restored volume ", "."));
  }
}
