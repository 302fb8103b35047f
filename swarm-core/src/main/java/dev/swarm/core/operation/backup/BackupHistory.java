package dev.swarm.core.operation.backup;

import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.BackupRepository;
import dev.swarm.v1.BackupSettings;
import dev.swarm.v1.BackupTarget;
import dev.swarm.v1.BackupWork;
import dev.swarm.v1.EarlierRepository;
import dev.swarm.v1.StoredBackup;
import dev.swarm.v1.VolumeBackup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Keeps the backups in the repositories that the swarm used before the present one, so that they
 * can still be restored. They expire from the catalog like any other backup, but nothing is ever
 * written to or deleted from those repositories.
 *
 * <p>An {@link EarlierRepository} omits its credentials if they equal the present repository's, so
 * that it also gets new ones after a key rotation. If the swarm has returned to that repository,
 * the record omits the whole repository.
 */
public final class BackupHistory {
  /** Limits the earlier repositories, because the plan stores the credentials of each. */
  private static final int REPOSITORIES_MAX = 10;

  private BackupHistory() {}

  private static Optional<EarlierRepository> find(
      List<EarlierRepository> all, StoredBackup backup) {
    return all.stream().filter(one -> backup.getIndex() <= one.getLastIndex()).findFirst();
  }

  /** Returns the URL of a backup's repository; empty for the present one. */
  static String earlierRepository(Snapshot state, StoredBackup backup) {
    return find(BackupCatalog.plan(state).getEarlierRepositoriesList(), backup)
        .map(one -> one.getRepository().getUrl())
        .orElse("");
  }

  /**
   * Returns all backups, newest first. Each volume names its repository if that is an earlier one.
   */
  static List<StoredBackup> backups(Snapshot state) {
    Set<String> rejected = Set.copyOf(BackupCatalog.plan(state).getRejectedSnapshotsList());
    return BackupCatalog.stored(state).stream()
        .map(backup -> locate(backup, earlierRepository(state, backup)))
        .map(backup -> markRejected(backup, rejected))
        .toList();
  }

  private static StoredBackup markRejected(StoredBackup backup, Set<String> rejected) {
    if (rejected.isEmpty()) {
      return backup;
    }
    StoredBackup.Builder marked = backup.toBuilder();
    for (VolumeBackup.Builder volume : marked.getVolumesBuilderList()) {
      volume.setRejected(rejected.contains(volume.getSnapshot().getId()));
    }
    return marked.build();
  }

  private static StoredBackup locate(StoredBackup backup, String url) {
    if (url.isEmpty()) {
      return backup;
    }
    StoredBackup.Builder located = backup.toBuilder();
    located.getVolumesBuilderList().forEach(volume -> volume.setEarlierRepository(url));
    return located.build();
  }

  /** Returns the snapshots of each volume name in all repositories, newest first. */
  static Map<String, List<VolumeBackup>> snapshots(Snapshot state) {
    return BackupCatalog.snapshots(backups(state));
  }

  /** Returns the earlier repository with a URL, or else the present one. */
  static BackupRepository repositoryAt(Snapshot state, String url) {
    BackupPlan plan = BackupCatalog.plan(state);
    BackupRepository present = BackupTargets.repository(state, plan.getTarget());
    return plan.getEarlierRepositoriesList().stream()
        .filter(one -> one.getRepository().getUrl().equals(url))
        .map(one -> complete(one, present))
        .findFirst()
        .orElse(present);
  }

  private static BackupRepository complete(EarlierRepository earlier, BackupRepository present) {
    BackupRepository.Builder repository = present.toBuilder();
    if (earlier.getRepository().hasCredentials()) {
      repository.clearCredentials();
    }
    return repository.mergeFrom(earlier.getRepository()).setImage(present.getImage()).build();
  }

  /**
   * Records the plan's repository as an earlier one, before the swarm changes to {@code next}.
   * Returns the removals of the backups that can no longer be restored.
   */
  static List<Change> leave(Snapshot state, BackupPlan.Builder plan, BackupTarget next) {
    List<StoredBackup> stored = BackupCatalog.stored(state);
    if (!plan.getEnabled()) {
      return stored.stream().map(BackupCatalog::remove).toList();
    }
    BackupRepository left = BackupTargets.repository(state, plan.getTarget());
    BackupRepository entered = BackupTargets.repository(state, next);
    plan.addEarlierRepositoriesBuilder().setLastIndex(state.index() - 1);
    for (EarlierRepository.Builder earlier : plan.getEarlierRepositoriesBuilderList()) {
      if (!earlier.hasRepository()) {
        earlier.setRepositoryId(plan.getTarget().getRepositoryId());
      }
      BackupRepository repository = complete(earlier.build(), left);
      earlier.setRepository(repository);
      if (isSame(earlier.build(), next)) {
        earlier.clearRepository();
      } else if (repository.getCredentials().equals(entered.getCredentials())) {
        earlier.getRepositoryBuilder().clearCredentials();
      }
    }
    List<EarlierRepository> newestFirst = List.copyOf(plan.getEarlierRepositoriesList()).reversed();
    // Forget a different repository that had the new one's URL, because its snapshots are gone, and
    // the oldest repositories beyond the limit.
    return forget(
        state,
        plan,
        one ->
            one.getRepository().getUrl().equals(entered.getUrl())
                || newestFirst.indexOf(one) >= REPOSITORIES_MAX);
  }

  private static boolean isSame(EarlierRepository earlier, BackupTarget target) {
    BackupTarget.Builder described =
        BackupTarget.newBuilder().setRepositoryId(earlier.getRepositoryId());
    described.getSettingsBuilder().setRepository(earlier.getRepository().getUrl());
    return RepositoryIdentity.isSame(described.build(), target)
        && earlier.getRepository().getPassword().equals(target.getPassword());
  }

  /** Returns the earlier repository whose address an operation changes. */
  static Optional<EarlierRepository> movedBy(BackupPlan plan, BackupWork work) {
    return plan.getEarlierRepositoriesList().stream()
        .filter(one -> work.getEarlierIndex() != 0 && one.getLastIndex() == work.getEarlierIndex())
        .findFirst();
  }

  /**
   * Copies the present credentials to the earlier repositories that share them, before the present
   * repository gets a new address and new credentials. The earlier ones stay in the old store,
   * where the new credentials would not work.
   */
  static void keepCredentials(BackupPlan.Builder plan, BackupSettings next) {
    BackupSettings old = plan.getTarget().getSettings();
    if (old.getRepository().equals(next.getRepository())
        || old.getCredentials().equals(next.getCredentials())) {
      return;
    }
    for (EarlierRepository.Builder earlier : plan.getEarlierRepositoriesBuilderList()) {
      if (earlier.hasRepository() && !earlier.getRepository().hasCredentials()) {
        earlier.getRepositoryBuilder().setCredentials(old.getCredentials());
      }
    }
  }

  /**
   * Treats an earlier repository as the present one if {@code listed} has all its snapshots. Before
   * feature level 11, enabling backups at a repository's new address recorded it as a second
   * repository.
   */
  static void reunite(Snapshot state, BackupPlan.Builder plan, Map<String, Boolean> listed) {
    for (EarlierRepository.Builder earlier : plan.getEarlierRepositoriesBuilderList()) {
      List<StoredBackup> backups = backupsAt(state, earlier.getRepository().getUrl());
      if (new BackupRetention(state, listed).missing(backups) == 0) {
        earlier.clearRepository();
      }
    }
  }

  /** Returns the backups in the earlier repository with a URL. */
  static List<StoredBackup> backupsAt(Snapshot state, String url) {
    return BackupCatalog.stored(state).stream()
        .filter(backup -> earlierRepository(state, backup).equals(url))
        .toList();
  }

  /** Gives an earlier repository the address and the credentials in {@code settings}. */
  static void move(BackupPlan.Builder plan, String url, BackupSettings settings, String id) {
    for (EarlierRepository.Builder earlier : plan.getEarlierRepositoriesBuilderList()) {
      if (earlier.getRepository().getUrl().equals(url)) {
        BackupRepository.Builder repository = earlier.setRepositoryId(id).getRepositoryBuilder();
        repository.setUrl(settings.getRepository()).setCredentials(settings.getCredentials());
        if (settings.getCredentials().equals(plan.getTarget().getSettings().getCredentials())) {
          repository.clearCredentials();
        }
      }
    }
  }

  /** Removes the earlier repositories, with their keys and backups. */
  static List<Change> forgetAll(Snapshot state, BackupPlan.Builder plan) {
    List<Change> changes = forget(state, plan, EarlierRepository::hasRepository);
    plan.clearEarlierRepositories();
    return changes;
  }

  private static List<Change> forget(
      Snapshot state, BackupPlan.Builder plan, Predicate<EarlierRepository> unwanted) {
    List<Change> changes = new ArrayList<>();
    List<StoredBackup> kept = new ArrayList<>();
    for (StoredBackup backup : BackupCatalog.stored(state)) {
      if (find(plan.getEarlierRepositoriesList(), backup).filter(unwanted).isPresent()) {
        changes.add(BackupCatalog.remove(backup));
      } else {
        kept.add(backup);
      }
    }
    retainRepositoriesOf(kept, plan);
    return changes;
  }

  static void retainRepositoriesOf(List<StoredBackup> newestFirst, BackupPlan.Builder plan) {
    List<EarlierRepository> needed =
        newestFirst.reversed().stream()
            .flatMap(backup -> find(plan.getEarlierRepositoriesList(), backup).stream())
            .distinct()
            .toList();
    plan.clearEarlierRepositories().addAllEarlierRepositories(needed);
  }

  /**
   * Returns a saved state without the older backups that have expired since it was saved.
   *
   * @param listed has the IDs of the repository's snapshots as keys
   */
  public static Snapshot withoutExpired(Snapshot saved, Map<String, Boolean> listed) {
    BackupRetention retention = new BackupRetention(saved, listed);
    return BackupCatalog.after(
        saved,
        BackupCatalog.backups(saved).stream()
            .skip(1)
            .map(backup -> BackupCatalog.put(retention.withoutMissing(backup).toBuilder()))
            .toList());
  }
}
