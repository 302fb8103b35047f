package dev.swarm.core.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.node.ForceNewCluster;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupControl;
import dev.swarm.core.operation.backup.BackupSteps;
import dev.swarm.core.operation.backup.BackupTargets;
import dev.swarm.core.operation.backup.RepositoryIdentity;
import dev.swarm.core.operation.backup.RepositoryMove;
import dev.swarm.core.operation.backup.VolumeRestores;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.BackupRepository;
import dev.swarm.v1.BackupSummary;
import dev.swarm.v1.BackupTarget;
import dev.swarm.v1.ContinueRestoreRequest;
import dev.swarm.v1.EnableBackupsRequest;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a repository is known by its ID, and keeps its backups at a new address. */
class RepositoryMoveTest extends BackupScenario {
  private static final String OLD = "s3:https://store/bucket";
  private static final String NEW = "s3:https://elsewhere/bucket";
  private static final BackupJobStatus INTACT = BackupJobStatus.getDefaultInstance();

  private final Instant start = cluster.now();

  private EnableBackupsRequest.Builder moving() {
    return EnableBackupsRequest.newBuilder().setNewAddress(NEW).setRecoveryFile(recoveryFile);
  }

  /** Returns the new recovery file. */
  private String move(
      EnableBackupsRequest.Builder request, Map<String, Boolean> copy, BackupJobStatus check) {
    String file = cluster.accept(CONTROL.enable(request.build(), FRESH)).getRecoveryFile();
    assertEquals(Optional.empty(), mismatch("id"));
    accept(new RepositoryMove("id", copy, check).finish(steps()));
    return file;
  }

  private Optional<String> mismatch(String id) {
    return RepositoryIdentity.mismatch(cluster.snapshot(), operation(), id);
  }

  private void backUpIn(String id) {
    accept(CONTROL.run(RunBackupRequest.getDefaultInstance()));
    assertEquals(Optional.empty(), mismatch(id));
    accept(RepositoryIdentity.opened(steps(), id));
    assertEquals(Phase.DONE, finishBackup().getPhase());
  }

  private void enableAt(EnableBackupsRequest.Builder request, String password, String id) {
    pass(Duration.ofHours(1));
    accept(CONTROL.enable(request.build(), FRESH.toBuilder().setPassword(password).build()));
    accept(RepositoryIdentity.opened(steps(), id));
    save();
  }

  /** Restores the first backup, and returns the URL and the S3 secret that its node got. */
  private List<String> restoreFirst() {
    accept(
        CONTROL.restoreVolume(
            RestoreVolumeRequest.newBuilder()
                .setName("data")
                .setAt(Durations.toWire(start))
                .build()));
    BackupRepository used =
        VolumeRestores.jobs(
                cluster.snapshot(), operation(), operation().getWork().getRestoresList())
            .getFirst()
            .getRepository();
    accept(VolumeRestores.freeze(steps()));
    install();
    return List.of(used.getUrl(), used.getCredentials().getS3SecretAccessKey());
  }

  private List<String> locations() {
    return status().getBackupsList().stream().map(BackupSummary::getEarlierRepository).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void movedRepositoryKeepsItsBackups(boolean idIsKnown) {
    enable();
    if (idIsKnown) {
      backUpIn("id");
    }
    assertEquals(recoveryFile.replace(OLD, NEW), move(moving(), repository, INTACT));
    assertEquals(Phase.DONE, operation().getPhase());
    assertEquals(List.of(NEW, "the-secret"), restoreFirst());
    backUpIn("id");
    assertEquals("", problems());
  }

  @Test
  void enableAtTheNewAddressNamesTheUpdateEvenAfterAnEditOfTheFile() {
    enable();
    for (String file : List.of(recoveryFile, recoveryFile.replace(OLD, NEW))) {
      assertContains(
          "swarm backup update --repository " + NEW,
          refusal(CONTROL.enable(request(NEW).setRecoveryFile(file).build(), FRESH)));
      move(moving().setRecoveryFile(file), repository, INTACT);
      assertEquals(NEW, status().getSettings().getRepository());
      move(moving().setNewAddress(OLD), repository, INTACT);
    }
  }

  @Test
  void missingOrOtherRepositoryIsRejected() {
    enable();
    backUpIn("id");
    accept(CONTROL.run(RunBackupRequest.getDefaultInstance()));
    assertContains("swarm backup update --repository", mismatch("").orElseThrow());
    assertContains("the ID other instead of id", mismatch("other").orElseThrow());
    accept(steps().fail("it has moved"));
    accept(CONTROL.enable(moving().build(), FRESH));
    assertContains("copy all files of " + OLD, mismatch("").orElseThrow());
    assertContains("another repository", mismatch("other").orElseThrow());
  }

  @Test
  void olderCopyNeedsForceAndThenHasOnlyItsOwnBackups() {
    enable();
    Map<String, Boolean> copy = Map.copyOf(repository);
    backUp();
    move(moving(), copy, INTACT);
    assertContains("lacks 2 of the swarm's snapshots", operation().getMessage());
    assertEquals(OLD, status().getSettings().getRepository());
    assertEquals(2, status().getBackupsCount());

    move(moving().setForce(true), copy, INTACT);
    assertEquals(1, status().getBackupsCount());
    assertEquals(List.of(NEW, "the-secret"), restoreFirst());
    repository.keySet().retainAll(copy.keySet());
    backUpIn("id");
  }

  @Test
  void damagedOrLockedCopyIsRejected() {
    enable();
    move(moving(), repository, BackupJobStatus.newBuilder().setLocked(true).build());
    assertContains("has locked", operation().getMessage());
    BackupJobStatus damaged = BackupJobStatus.newBuilder().setDamage("a pack is missing").build();
    move(moving(), repository, damaged);
    assertContains("a pack is missing", operation().getMessage());
    assertEquals(OLD, status().getSettings().getRepository());
    move(moving().setForce(true), repository, damaged);
    assertContains("BackupDamaged", problems());
  }

  @Test
  void forkOnlyReadsTheRepositoryAtItsNewAddressToo() {
    enable();
    accept(BackupControl.forking(ForceNewCluster.alone(b.value())));
    String file = move(moving(), repository, INTACT);
    assertContains("only reads it", operation().getMessage());
    assertEquals(List.of(NEW, "the-secret"), restoreFirst());
    assertContains("new repository", refusal(CONTROL.run(RunBackupRequest.getDefaultInstance())));
    accept(BackupControl.disable());
    assertContains(
        BackupCatalog.READ_ONLY,
        refusal(CONTROL.enable(request(NEW + "2").setRecoveryFile(file).build(), FRESH)));
  }

  @Test
  void repositoryThatMovedWhileBackupsWereDisabledKeepsItsBackups() {
    enable();
    accept(BackupControl.disable());
    assertContains("swarm backup enable", refusal(CONTROL.enable(moving().build(), FRESH)));
    enableAt(request(NEW).setRecoveryFile(recoveryFile), "unused", "id");
    assertEquals(List.of("", ""), locations());
    assertEquals(List.of(NEW, "the-secret"), restoreFirst());
  }

  @Test
  void newRepositoryDoesNotGetTheKeysOfARecoveryFileThatWasNamedByMistake() {
    enable();
    accept(BackupControl.disable());
    accept(CONTROL.enable(request(NEW).setRecoveryFile(recoveryFile).build(), FRESH));
    accept(steps().fail(mismatch("").orElseThrow()));
    BackupTarget fresh = FRESH.toBuilder().setPassword("second-password").build();
    assertContains(
        "second-password",
        cluster.accept(CONTROL.enable(request(NEW).build(), fresh)).getRecoveryFile());
  }

  @Test
  void repositoryThatWasCreatedAgainAtItsAddressHasNoneOfItsBackups() {
    enable();
    backUpIn("id");
    enableAt(request(OLD), "unused", "other");
    assertEquals(1, status().getBackupsCount());
  }

  @Test
  void earlierRepositoryKeepsItsKeysWhenThePresentOneMoves() {
    enable();
    repository.clear();
    enableAt(request(OLD + "2"), "second-password", "id");
    EnableBackupsRequest.Builder request = moving().clearRecoveryFile();
    request.getSettingsBuilder().getCredentialsBuilder().setS3SecretAccessKey("new-secret");
    move(request, repository, INTACT);
    assertEquals(List.of(OLD, "the-secret"), restoreFirst());
  }

  @Test
  void earlierRepositoryMovesWithItsOwnRecoveryFile() {
    enable();
    Map<String, Boolean> copy = Map.copyOf(repository);
    enableAt(request(OLD + "2"), "second-password", "second");
    assertContains(
        "keep it",
        refusal(CONTROL.enable(request(OLD + "2").setRecoveryFile(recoveryFile).build(), FRESH)));
    EnableBackupsRequest.Builder request = moving();
    request.getSettingsBuilder().setKeepDaily(1);
    assertContains("separate update", refusal(CONTROL.enable(request.build(), FRESH)));
    request
        .getSettingsBuilder()
        .clearKeepDaily()
        .getCredentialsBuilder()
        .setS3SecretAccessKey("new-secret");
    move(request, Map.of(), INTACT);
    assertEquals(Phase.FAILED, operation().getPhase());

    assertEquals(
        recoveryFile.replace(OLD, NEW).replace("the-secret", "new-secret"),
        move(request, copy, INTACT));
    assertTrue(RepositoryMove.onlyReads(cluster.snapshot(), operation()));
    assertEquals(OLD + "2", status().getSettings().getRepository());
    assertEquals(List.of(NEW, "new-secret"), restoreFirst());
  }

  @Test
  void updateReunitesARepositoryThatAnEarlierVersionCountedAsTwo() {
    enable();
    enableAt(request(NEW), FRESH.getPassword(), "id");
    assertEquals(List.of("", OLD), locations());
    move(moving(), repository, INTACT);
    assertEquals(List.of("", ""), locations());
    assertEquals(List.of(NEW, "the-secret"), restoreFirst());
  }

  @Test
  void restoredSwarmUsesTheAddressThatItWasReadFrom() throws RejectedException {
    enable();
    recoveryFile =
        BackupTargets.changed(recoveryFile, BackupRepository.newBuilder().setUrl(NEW).build());
    loseAll(ContinueRestoreRequest.newBuilder());
    assertEquals(NEW, BackupSteps.job(cluster.snapshot(), operation()).getRepository().getUrl());
  }

  @Test
  void invalidMovesAreRejected() {
    enable();
    assertContains(
        "must be like", refusal(CONTROL.enable(moving().setNewAddress("/srv").build(), FRESH)));
    assertContains(
        "--ssh-key", refusal(CONTROL.enable(moving().setNewAddress("sftp:u@h:p").build(), FRESH)));
    assertContains(
        "either", refusal(CONTROL.enable(request(OLD).setNewAddress(NEW).build(), FRESH)));
    String foreign = recoveryFile.replace("the-password", "other");
    assertContains(
        "another repository",
        refusal(CONTROL.enable(moving().setRecoveryFile(foreign).build(), FRESH)));
  }
}
