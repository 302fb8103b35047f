package dev.swarm.core.operation.backup;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.BackupRepository;
import dev.swarm.v1.BackupSettings;
import dev.swarm.v1.BackupTarget;
import dev.swarm.v1.BackupWork;
import dev.swarm.v1.EarlierRepository;
import dev.swarm.v1.EnableBackupsRequest;
import dev.swarm.v1.RecoveryKeys;
import dev.swarm.v1.StoredBackup;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the leader has found at a repository's new address. Every copy of a repository has the same
 * ID, so only the contents show whether the copy is complete, or is older or unfinished.
 *
 * @param listed has the IDs of the swarm's snapshots as keys
 * @param check the result of checking the structure; the default instance if nothing was checked
 */
public record RepositoryMove(String id, Map<String, Boolean> listed, BackupJobStatus check) {
  /** Describes the update for a request with a new address. */
  static void plan(Snapshot state, EnableBackupsRequest request, BackupWork.Builder work)
      throws RejectedException {
    BackupPlan plan = BackupCatalog.plan(state);
    Refuse.ifPresent(obstacle(state).map(Refuse::precondition));
    Refuse.ifPresent(
        Checks.refuseIf(
            !request.getSettings().getRepository().isEmpty(),
            "a request takes either a repository or a new address"));
    BackupSettings.Builder old = plan.getTarget().getSettings().toBuilder();
    if (!request.getRecoveryFile().isEmpty()) {
      RecoveryKeys keys = BackupTargets.ownKeys(state, request.getRecoveryFile());
      if (!keys.getRepository().getPassword().equals(plan.getTarget().getPassword())) {
        EarlierRepository earlier = earlierRepository(plan, keys, request.getSettings());
        work.setEarlierIndex(earlier.getLastIndex());
        old.setRepository(earlier.getRepository().getUrl());
        if (earlier.getRepository().hasCredentials()) {
          old.setCredentials(earlier.getRepository().getCredentials());
        }
      }
    }
    BackupSettings changes =
        request.getSettings().toBuilder().setRepository(request.getNewAddress()).build();
    work.setFormerAddress(old.getRepository())
        .setForce(request.getForce())
        .setSettings(BackupTargets.merged(old.build(), changes));
  }

  private static Optional<String> obstacle(Snapshot state) {
    if (!BackupCatalog.plan(state).getEnabled()) {
      return Optional.of(
          "backups are not enabled: run 'swarm backup enable' with the new address and the"
              + " repository's recovery file");
    }
    return Optional.empty();
  }

  private static EarlierRepository earlierRepository(
      BackupPlan plan, RecoveryKeys keys, BackupSettings changes) throws RejectedException {
    Optional<EarlierRepository> earlier =
        plan.getEarlierRepositoriesList().stream()
            .filter(
                one -> one.getRepository().getPassword().equals(keys.getRepository().getPassword()))
            .findFirst();
    Refuse.ifPresent(Checks.refuseIf(earlier.isEmpty(), BackupTargets.FOREIGN_FILE));
    Refuse.ifPresent(
        Checks.refuseIf(
            !changes.toBuilder()
                .clearCredentials()
                .build()
                .equals(BackupSettings.getDefaultInstance()),
            "the recovery file belongs to an earlier repository, which has only an address and"
                + " credentials: change the other settings in a separate update"));
    return earlier.orElseThrow();
  }

  /** Returns the moved repository's recovery file, also for a request that is repeated later. */
  static String recoveryFile(Snapshot state, BackupOperation update, EnableBackupsRequest request) {
    BackupTarget target = BackupSteps.target(state, update);
    if (update.getWork().getEarlierIndex() == 0) {
      return BackupTargets.recoveryFile(state, target);
    }
    BackupRepository moved =
        BackupCatalog.hasEnded(update)
            ? BackupHistory.repositoryAt(state, request.getNewAddress())
            : BackupTargets.repository(state, target);
    return BackupTargets.afterMove(request.getRecoveryFile(), moved);
  }

  /** Whether the swarm must not write to the repository that an update opens. */
  public static boolean onlyReads(Snapshot state, BackupOperation update) {
    return BackupCatalog.isReadOnly(state) || update.getWork().getEarlierIndex() != 0;
  }

  /** Ends the update, and stores the new address if the repository is complete there. */
  public Decision<Snapshot> finish(BackupSteps steps) {
    return steps.step((draft, context, operation) -> finish(draft, operation, context.now()));
  }

  private List<Change> finish(Snapshot draft, BackupOperation.Builder operation, Instant now) {
    BackupWork work = operation.getWork();
    boolean isEarlier = work.getEarlierIndex() != 0;
    List<StoredBackup> backups =
        isEarlier
            ? BackupHistory.backupsAt(draft, work.getFormerAddress())
            : BackupCatalog.backups(draft);
    BackupRetention retention = new BackupRetention(draft, listed);
    long missing = retention.missing(backups);
    Optional<String> flaw = flaw(missing, work);
    if (flaw.isPresent() && !work.getForce()) {
      return BackupSteps.failure(draft, operation, flaw.get(), now);
    }
    List<Change> changes = new ArrayList<>();
    BackupPlan.Builder plan = BackupCatalog.plan(draft).toBuilder();
    if (missing > 0) {
      BackupSteps.note(
          operation,
          "Warning: the swarm has forgotten the snapshots that the new address lacks (%d)."
              .formatted(missing));
      backups.forEach(
          backup -> changes.add(BackupCatalog.put(retention.onlyListed(backup).toBuilder())));
      BackupSeries.forgetAll(plan);
    }
    if (isEarlier) {
      BackupHistory.move(plan, work.getFormerAddress(), work.getSettings(), id);
    } else {
      movePresent(draft, plan, work.getSettings(), now);
    }
    changes.add(BackupCatalog.put(plan));
    changes.addAll(
        BackupSteps.end(draft, operation, Phase.DONE, outcome(draft, operation.build()), now));
    return changes;
  }

  private void movePresent(
      Snapshot draft, BackupPlan.Builder plan, BackupSettings settings, Instant now) {
    if (!check.getDamage().isEmpty()) {
      plan.setDamage(check.getDamage());
    }
    BackupHistory.keepCredentials(plan, settings);
    BackupHistory.reunite(draft, plan, listed);
    plan.getTargetBuilder().setRepositoryId(id);
    BackupSteps.store(settings, plan, now);
  }

  private Optional<String> flaw(long missing, BackupWork work) {
    String url = work.getSettings().getRepository();
    String remedy =
        "copy all files of %s to that address and repeat the command, or add --force to accept the copy as it is"
            .formatted(work.getFormerAddress());
    if (missing > 0) {
      return Optional.of(
          "%s is an older or unfinished copy of the repository, which lacks %d of the swarm's snapshots; %s"
              .formatted(url, missing, remedy));
    }
    if (!check.getDamage().isEmpty()) {
      return Optional.of(
          "the repository at %s is damaged: %s; %s".formatted(url, check.getDamage(), remedy));
    }
    if (check.getLocked()) {
      return Optional.of(
          "another restic process has locked the repository at %s; repeat the command when it has ended, or after 30 minutes"
              .formatted(url));
    }
    return Optional.empty();
  }

  private static String outcome(Snapshot state, BackupOperation update) {
    String moved =
        "The repository is now at %s.".formatted(update.getWork().getSettings().getRepository());
    return onlyReads(state, update)
        ? moved + " The swarm only reads it."
        : moved + " Before you delete the old copy, run 'swarm backup run --verify-all'.";
  }
}
