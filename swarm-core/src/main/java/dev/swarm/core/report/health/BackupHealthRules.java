package dev.swarm.core.report.health;

import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupGaps;
import dev.swarm.core.operation.backup.BackupReport;
import dev.swarm.core.operation.backup.EmptiedData;
import dev.swarm.core.operation.backup.Gap;
import dev.swarm.core.operation.backup.PathConflicts;
import dev.swarm.core.store.Drill;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.BackupPlan;
import dev.swarm.v1.RemedyAction;
import dev.swarm.v1.VolumeBackup;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports the backups in a repository that failed or are incomplete, and damage to the repository.
 */
final class BackupHealthRules {
  private static final String RETRY = "fix the cause, and run 'swarm backup run'";

  private BackupHealthRules() {}

  static void check(Snapshot state, ProblemList problems) {
    PathConflicts.open(state)
        .forEach(held ->
            problems.add(
                ProblemKind.VOLUME_CONFLICT,
                held.getPath(),
                PathConflicts.describe(state, held),
                "; ",
                PathConflicts.remedy(state, held)));
    BackupPlan plan = BackupCatalog.plan(state);
    if (plan.getDrill()) {
      problems.add(
          ProblemKind.BACKUP_FAILED,
          "",
          Drill.REASON
              + ", so it takes no backups, starts no scheduled runs and orders no certificates",
          "; ",
          "for a real recovery, run 'swarm leave --force', and restore without --drill");
      return;
    }
    if (!plan.getEnabled()) {
      return;
    }
    if (BackupCatalog.isReadOnly(state)) {
      if (!state.holdsStill()) {
        problems.add(
            ProblemKind.BACKUP_FAILED,
            "",
            BackupCatalog.READ_ONLY,
            "; ",
            BackupCatalog.READ_ONLY_REMEDY);
      }
      return;
    }
    if (!plan.getFailure().isEmpty()) {
      problems
          .add(ProblemKind.BACKUP_FAILED, "", plan.getFailure(), "; ", RETRY)
          .offer(RemedyAction.Kind.RUN_BACKUP, "");
    }
    if (!plan.getDamage().isEmpty()) {
      problems.add(
          ProblemKind.BACKUP_DAMAGED,
          "",
          "the backup repository is damaged: " + plan.getDamage(),
          "; ",
          "enable backups in a new repository, or repair this one with restic and run 'swarm backup"
              + " run'");
    }
    checkVolumes(state, problems);
    checkUndecided(state, problems);
  }

  private static void checkUndecided(Snapshot state, ProblemList problems) {
    List<Gap> gaps = BackupGaps.undecided(state);
    if (gaps.isEmpty()) {
      return;
    }
    String others = "; that settles the first, and 'swarm backup ls' has the commands for the rest";
    problems.add(
        ProblemKind.BACKUP_INCOMPLETE,
        "",
        "backups are incomplete, because some data needs your decision: "
            + BackupGaps.summary(gaps),
        "; ",
        gaps.getFirst().remedy().orElseThrow() + (gaps.size() > 1 ? others : ""));
  }

  /** Reports one problem for each name, because alerts identify a problem by its kind and name. */
  private static void checkVolumes(Snapshot state, ProblemList problems) {
    Map<String, List<VolumeBackup>> emptied = byName(EmptiedData.inLastBackup(state));
    emptied.forEach((path, copies) ->
        problems.add(
            ProblemKind.VOLUME_BACKUP_FAILED,
            path,
            EmptiedData.describe(path, nodeNames(copies)),
            "; ",
            EmptiedData.remedy(path)));

    Map<String, List<VolumeBackup>> failed = byName(BackupReport.failures(state));
    failed.keySet().removeAll(emptied.keySet());
    failed.forEach((name, copies) ->
        problems
            .add(
                ProblemKind.VOLUME_BACKUP_FAILED,
                name,
                "the last backup lacks %s on node %s: %s"
                    .formatted(
                        HostData.describe(name), nodeNames(copies), copies.getFirst().getError()),
                "; ",
                RETRY)
            .offer(RemedyAction.Kind.RUN_BACKUP, ""));
  }

  private static Map<String, List<VolumeBackup>> byName(List<VolumeBackup> copies) {
    return copies.stream()
        .collect(Collectors.groupingBy(VolumeBackup::getName, TreeMap::new, Collectors.toList()));
  }

  private static String nodeNames(List<VolumeBackup> copies) {
    return copies.stream().map(VolumeBackup::getNodeName).collect(Collectors.joining(", "));
  }

  /** Returns the start of a remedy that restores one of the volumes; empty if none has a backup. */
  static String restoreRemedy(Snapshot state, Stream<String> volumes) {
    return volumes
        .filter(name -> BackupCatalog.plan(state).getEnabled())
        .flatMap(name -> BackupCatalog.lastGood(state, name).stream())
        .findFirst()
        .map(backup ->
            "to return to the backup of %s, run 'swarm volume restore %s'; "
                .formatted(
                    Instant.ofEpochSecond(backup.getTakenAt().getSeconds()), backup.getName()))
        .orElse("");
  }
}
