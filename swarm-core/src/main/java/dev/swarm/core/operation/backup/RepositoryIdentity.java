package dev.swarm.core.operation.backup;

import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Kind;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.BackupTarget;
import java.util.List;
import java.util.Optional;

/**
 * Identifies a repository by restic's ID, which stays the same in a copy at another address. The ID
 * is stored by the first backup at feature level 11 or higher. Until then, the address identifies
 * the repository.
 */
public final class RepositoryIdentity {
  private static final int SHOWN_ID_CHARS = 10;

  private RepositoryIdentity() {}

  static boolean isSame(BackupTarget one, BackupTarget other) {
    return (one.getRepositoryId().isEmpty() || other.getRepositoryId().isEmpty())
        ? BackupTargets.isFor(one, other.getSettings())
        : one.getRepositoryId().equals(other.getRepositoryId());
  }

  /** Whether an operation expects an existing repository at a new address. */
  public static boolean hasMoved(BackupOperation operation) {
    return !operation.getWork().getFormerAddress().isEmpty();
  }

  /**
   * Returns why an operation must not use the repository at its address.
   *
   * @param id the ID of the repository that was found there; empty if none could be opened
   */
  public static Optional<String> mismatch(Snapshot state, BackupOperation operation, String id) {
    BackupTarget target = BackupSteps.target(state, operation);
    String url = target.getSettings().getRepository();
    String known = operation.getKind() == Kind.ENABLE ? "" : target.getRepositoryId();
    if (id.isEmpty()) {
      return Optional.of(
          "there is no repository at %s that the swarm's password opens; %s"
              .formatted(url, remedy(operation, url)));
    }
    if (!known.isEmpty() && !known.equals(id)) {
      return Optional.of(
          "%s has another repository, with the ID %s instead of %s; %s"
              .formatted(url, shown(id), shown(known), remedy(operation, url)));
    }
    return Optional.empty();
  }

  private static String shown(String id) {
    return id.substring(0, Math.min(id.length(), SHOWN_ID_CHARS));
  }

  private static String remedy(BackupOperation operation, String url) {
    if (!hasMoved(operation)) {
      return "if the repository has moved, %s; if it is lost, %s"
          .formatted(moveRemedy("ADDRESS"), BackupCatalog.READ_ONLY_REMEDY);
    }
    String former = operation.getWork().getFormerAddress();
    if (operation.getKind() == Kind.ENABLE) {
      return "the recovery file belongs to another repository, %s: copy all its files to %s, or keep the file and name a new one"
          .formatted(former, url);
    }
    return "copy all files of %s to that address and repeat the command, or %s"
        .formatted(former, BackupCatalog.READ_ONLY_REMEDY);
  }

  static String moveRemedy(String url) {
    return "run 'swarm backup update --repository %s --recovery-file FILE'".formatted(url);
  }

  /** Stores the ID of the repository that a backup has opened. */
  public static Decision<Snapshot> opened(BackupSteps steps, String id) {
    return steps.step((draft, context, operation) -> {
      operation.setPhase(
          operation.getWork().getStateOnly() ? Phase.SAVING_STATE : Phase.SAVING_VOLUMES);
      BackupPlan.Builder plan = BackupCatalog.plan(draft).toBuilder();
      BackupTarget.Builder present = plan.getTargetBuilder();
      if (operation.getKind() != Kind.ENABLE) {
        present.setRepositoryId(id);
        return List.of(BackupCatalog.put(plan));
      }
      plan.getCandidateBuilder().setRepositoryId(id);
      if (hasMoved(operation.build())
          && present.getRepositoryId().isEmpty()
          && present.getSettings().getRepository().equals(operation.getWork().getFormerAddress())) {
        present.setRepositoryId(id);
      }
      return List.of(BackupCatalog.put(plan));
    });
  }
}
