package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.remedy.Follows;
import dev.swarm.cli.remedy.Remedy;
import dev.swarm.cli.remedy.Repairs;
import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.cli.sim.outcome.WrittenData;
import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Meta;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.BackupData;
import dev.swarm.v1.BackupPlan;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Follows the remedies for missing, failed and damaged backups. */
class BackupRemedyTest extends SimRemedyScenario {
  @Test
  @Repairs(ProblemKind.NO_BACKUP)
  void enablingBackupsEndsTheAdvice() {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted(""));
          repair(remedy ->
              remedy
                  .with("REPOSITORY", "s3:https://store/bucket")
                  .with("FILE", folder.resolve("recovery"))
                  .run());
        });
  }

  @Test
  @Repairs(ProblemKind.BACKUP_OLD)
  void newStateFileReplacesAnOldOne() {
    simulate(
        "",
        () -> {
          run("swarm backup swarm.backup");
          leap(Duration.ofDays(9));
          repair(
              remedy -> remedy.with("DIRECTORY", folder).with("FILE", folder.resolve("key")).run());
        });
  }

  @Test
  @Repairs({ProblemKind.BACKUP_OLD, ProblemKind.BACKUP_FAILED})
  void runAfterAnOutageOfTheRepositoryEndsBothProblems() {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted("") + ENABLE_BACKUPS);
          simulation.repository().fails = _ -> true;
          leap(Duration.ofDays(3));
          run("swarm backup run\nidle");
          repair(this::fixTheRepositoryAndRun);
        });
  }

  @Test
  @Repairs(ProblemKind.VOLUME_BACKUP_FAILED)
  void runAfterTheNodeHasReturnedSavesItsVolume() {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted("--reschedule-after=never") + ENABLE_BACKUPS);
          SimWorkerHost host = dataHost();
          run("fault crash --for=200s " + host + "\nsleep 20s\nswarm backup run");
          repair(remedy -> {
            remedy.obey("fix the cause", host::start);
            run("idle");
            remedy.run();
          });
        });
  }

  @Test
  @Repairs(ProblemKind.BACKUP_INCOMPLETE)
  @Follows("Gap: to save it, run")
  void labelIncludesALargePath() {
    labelEndsTheProblem("type=bind,source=" + WrittenData.LARGE_PATH);
  }

  @Test
  @Repairs(ProblemKind.BACKUP_INCOMPLETE)
  @Follows("Gap: if you save it in another way")
  void labelExcludesANetworkVolume() {
    labelEndsTheProblem("source=nfs,volume-driver=local,volume-opt=type=nfs");
  }

  private void labelEndsTheProblem(String source) {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted("--mount=target=/media," + source) + ENABLE_BACKUPS);
          assertEquals(Operation.Result.FAILED, attempt("swarm backup run").result());
          repair(Remedy::run);
          assertEquals(Operation.Result.SUCCEEDED, attempt("swarm backup run").result());
        });
  }

  @Test
  @Repairs(ProblemKind.BACKUP_FAILED)
  @Follows("BackupCatalog: with a new repository path")
  void restoredSwarmGetsANewRepository() {
    simulate(
        "",
        () -> {
          run(
              DATABASE.formatted("")
                  + ENABLE_BACKUPS
                  + "swarm backup swarm.backup\n"
                  + "swarm restore swarm.backup\n"
                  + "idle\n"
                  + "swarm restore --finish\n"
                  + "idle");
          repair(remedy ->
              remedy
                  .completing(
                      "swarm backup enable",
                      "s3:https://store/second --recovery-file " + folder.resolve("recovery"))
                  .run());
        });
  }

  @Test
  @Repairs(ProblemKind.BACKUP_DAMAGED)
  void newRepositoryReplacesADamagedOne() {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted("") + ENABLE_BACKUPS);
          recordDamage();
          repair(remedy ->
              remedy.obey(
                  "enable backups in a new repository",
                  () -> run("swarm backup enable s3:https://store/second")));
        });
  }

  @Test
  @Repairs(ProblemKind.BACKUP_DAMAGED)
  void runAfterARepairWithResticEndsTheDamage() {
    simulate(
        "",
        () -> {
          run(DATABASE.formatted("") + ENABLE_BACKUPS);
          recordDamage();
          repair(remedy -> remedy.from("repair this one with restic").run());
        });
  }

  private void fixTheRepositoryAndRun(Remedy remedy) {
    remedy.obey("fix the cause", () -> simulation.repository().fails = _ -> false);
    remedy.run();
  }

  /**
   * Stores the result of a check that has found damage. The simulation's later checks find none.
   */
  private void recordDamage() {
    BackupPlan.Builder plan =
        BackupCatalog.plan(state()).toBuilder().setDamage("a pack is missing");
    BackupObject stored =
        new BackupObject(Meta.NONE, BackupData.newBuilder().setPlan(plan).build());
    apply(List.of(new Change.Put<>(StoredKinds.BACKUPS, stored)));
  }
}
