package dev.swarm.core.loop.whatif;

import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupCoverage;
import dev.swarm.core.operation.backup.BackupSteps;
import dev.swarm.core.operation.backup.BackupStop;
import dev.swarm.core.operation.backup.VolumeRestores;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Kind;
import dev.swarm.v1.BackupOperation.Phase;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The steps of a running backup or volume restore that stop and start tasks, for one simulation.
 * The nodes' jobs always succeed, and take no time.
 */
final class SimulatedBackups {
  private final Deque<Decision<Snapshot>> steps = new ArrayDeque<>();
  private boolean planned;

  /** Returns the next step, which the caller must take only when the tasks have settled. */
  Optional<Decision<Snapshot>> next(Snapshot state) {
    if (!planned) {
      planned = true;
      BackupCatalog.running(state).ifPresent(operation -> plan(state, operation));
    }
    return Optional.ofNullable(steps.poll());
  }

  private void plan(Snapshot state, BackupOperation operation) {
    BackupSteps current = BackupSteps.of(operation);
    if (operation.getKind() == Kind.RESTORE_VOLUME) {
      if (current.phase() != Phase.INSTALLING) {
        steps.add(VolumeRestores.freeze(current));
      }
      BackupSteps installing = new BackupSteps(current.id(), Phase.INSTALLING);
      steps.add(
          VolumeRestores.installed(installing, operation.getWork().getRestoresList(), List.of()));
    } else if (operation.getKind() == Kind.BACKUP && hasVolumesToSave(operation)) {
      BackupCoverage.groups(state).stream()
          .filter(group -> group.getFirst().getError().isEmpty())
          .map(group -> new BackupStop(current, group))
          .filter(BackupStop::isNeeded)
          .forEach(stop -> steps.addAll(List.of(stop.begin(), stop.end())));
    }
  }

  private static boolean hasVolumesToSave(BackupOperation backup) {
    return !backup.getWork().getStateOnly()
        && (backup.getPhase() == Phase.OPENING || backup.getPhase() == Phase.SAVING_VOLUMES);
  }
}
