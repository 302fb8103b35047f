package dev.swarm.core.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupControl;
import dev.swarm.core.operation.backup.BackupDates;
import dev.swarm.core.operation.backup.BackupSteps;
import dev.swarm.core.operation.backup.BackupTargets;
import dev.swarm.core.operation.backup.SavedStateChooser;
import dev.swarm.core.operation.backup.SavedStateChooser.Listed;
import dev.swarm.core.operation.backup.SwarmRecovery;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.TimeRewind;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.ContinueRestoreRequest;
import dev.swarm.v1.EnableBackupsRequest;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the order in which the swarm recorded its backups counts, and not their dates. */
class BackupOrderTest extends BackupScenario {
  private static final Duration YEAR = Duration.ofDays(365);

  private final List<Listed> saved = new ArrayList<>();
  private final Map<String, Snapshot> states = new HashMap<>();
  private String history = "";
  private int reads;

  private Listed remember() {
    Listed listed =
        new Listed(stateSnapshot, cluster.now().plus(clockError).truncatedTo(ChronoUnit.SECONDS));
    saved.add(listed);
    states.put(stateSnapshot.getId(), savedState);
    clockError = Duration.ZERO;
    return listed;
  }

  private Listed first() {
    enable();
    return remember();
  }

  private Listed next(Duration error) {
    pass(Duration.ofHours(1));
    clockError = error;
    backUp();
    return remember();
  }

  /** Saves the state of a backup that starts from another state than the test cluster's. */
  private void saveFrom(Snapshot state, String id) {
    Decision.Context context = new Decision.Context(cluster.now(), state.index() + 1, () -> id);
    var started =
        (Verdict.Accepted<BackupOperation>)
            CONTROL.run(RunBackupRequest.getDefaultInstance()).decide(state, context);
    Snapshot running = state.apply(context.index(), context.now(), started.changes()).snapshot();
    savedState =
        BackupSteps.of(BackupCatalog.running(running).orElseThrow())
            .stateToSave(running, cluster.now());
    stateSnapshot = ResticSnapshot.newBuilder().setId(id).build();
  }

  private Snapshot read(ResticSnapshot snapshot) throws IOException {
    reads++;
    Snapshot state = states.get(snapshot.getId());
    if (state == null) {
      throw new IOException("wrong key");
    }
    try {
      return SwarmRecovery.opened(state, snapshot, BackupTargets.parse(recoveryFile));
    } catch (RejectedException e) {
      throw new IOException(e);
    }
  }

  private Snapshot choose(Instant at) throws IOException {
    return SavedStateChooser.choose(saved, this::read, history, at, cluster.now());
  }

  private void assertChooses(Listed expected, Instant at) throws IOException {
    assertEquals(expected.snapshot(), BackupCatalog.latest(choose(at)).orElseThrow().getState());
  }

  private String notes() {
    return String.join("\n", operation().getNotesList());
  }

  @Test
  void onlyOneStateIsReadIfTheDatesAreRight() throws IOException {
    first();
    next(Duration.ZERO);
    assertChooses(next(Duration.ZERO), Instant.MAX);
    assertEquals(1, reads);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 9000})
  void laterBackupIsChosenOverOneFromAClockThatWasAhead(int hours) throws IOException {
    Listed first = first();
    Listed ahead = next(Duration.ofHours(hours));
    Listed last = next(Duration.ZERO);

    assertChooses(last, Instant.MAX);
    assertChooses(last, ahead.date().plusSeconds(1));
    assertChooses(ahead, ahead.date());
    assertChooses(first, last.date().minusSeconds(1));
    assertThrows(IOException.class, () -> choose(first.date().minusSeconds(1)));
  }

  @Test
  void lastBackupIsChosenAlthoughItsClockWasBehind() throws IOException {
    first();
    assertChooses(next(YEAR.negated()), Instant.MAX);
  }

  @Test
  void stateOfARunThatFailedAtAFutureDateIsNotChosenOverALaterBackup() throws IOException {
    first();
    clockError = YEAR;
    accept(CONTROL.run(RunBackupRequest.getDefaultInstance()));
    accept(steps().advance(BackupOperation.Phase.SAVING_STATE));
    savedState = steps().stateToSave(cluster.snapshot(), cluster.now().plus(YEAR));
    stateSnapshot = ResticSnapshot.newBuilder().setId("unconfirmed").build();
    remember();
    accept(steps().fail("the store is unreachable"));
    assertChooses(next(Duration.ZERO), Instant.MAX);
  }

  @Test
  void managerThatWasRolledBackHasAHistoryOfItsOwn() throws IOException {
    first();
    Snapshot disk = cluster.snapshot();
    next(Duration.ZERO);
    Listed abandoned = next(Duration.ZERO);
    pass(Duration.ofHours(1));
    saveFrom(disk, "after-rollback");
    assertTrue(savedState.index() < read(abandoned.snapshot()).index());

    Listed rolledBack = remember();
    assertContains(
        "2 histories", assertThrows(IOException.class, () -> choose(Instant.MAX)).toString());
    history = rolledBack.snapshot().getId();
    assertChooses(rolledBack, Instant.MAX);
    history = abandoned.snapshot().getId();
    assertChooses(abandoned, Instant.MAX);
  }

  @Test
  void dateThatTheSwarmHasCorrectedSelectsItsBackup() throws IOException {
    first();
    Listed ahead = next(YEAR);
    Instant now = cluster.now();
    Snapshot wrong = cluster.snapshot();
    Snapshot corrected =
        TimeRewind.apply(wrong.apply(wrong.index() + 1, now.plus(YEAR), List.of()).snapshot(), now);
    pass(Duration.ofHours(1));
    saveFrom(corrected, "later");
    remember();

    assertChooses(ahead, now);
    assertEquals(
        now, Durations.toJava(BackupCatalog.latest(choose(now)).orElseThrow().getTakenAt()));
  }

  @Test
  void unreadableStateFailsTheRestoreOnlyIfItMayBeTheLast() throws IOException {
    first();
    Listed ahead = next(YEAR);
    Listed good = next(Duration.ZERO);
    states.remove(ahead.snapshot().getId());
    assertChooses(good, Instant.MAX);

    for (int i = 0; i < 5; i++) {
      states.remove(next(Duration.ZERO).snapshot().getId());
    }
    reads = 0;
    assertContains(
        "with --at", assertThrows(IOException.class, () -> choose(Instant.MAX)).toString());
    assertEquals(3, reads);
    assertChooses(good, good.date());
  }

  @Test
  void unreadableStateIsNotSkippedForOneWithAFutureDate() throws IOException {
    first();
    Listed ahead = next(YEAR);
    states.remove(next(Duration.ZERO).snapshot().getId());
    assertThrows(IOException.class, () -> choose(Instant.MAX));
    assertChooses(ahead, ahead.date());
  }

  @Test
  void restoreOfTheSwarmNamesAnEarlierBackupWithALaterDate() throws RejectedException {
    first();
    Listed ahead = next(YEAR);
    next(Duration.ZERO);
    loseAll(ContinueRestoreRequest.newBuilder());
    assertContains("the backup of %s was taken before this one".formatted(ahead.date()), notes());
  }

  @Test
  void restoresWarnOfAFutureDateEvenIfTheRaftLogHasThatTime() throws IOException {
    first();
    Instant clock = cluster.now().minus(YEAR);
    RestoreVolumeRequest request = RestoreVolumeRequest.newBuilder().setName("data").build();
    accept(BackupDates.byClock(clock, CONTROL.restoreVolume(request)));
    assertContains("that date is in the future", notes());
    assertFalse(notes().contains(" old."), notes());

    cluster.restore(choose(Instant.MAX), new NodeId("manager"));
    accept(
        BackupDates.byClock(
            clock, CONTROL.continueRestore(ContinueRestoreRequest.getDefaultInstance())));
    assertContains("that date is in the future", notes());
  }

  private Instant restoredVolumeAt(Instant at) {
    accept(
        CONTROL.restoreVolume(
            RestoreVolumeRequest.newBuilder().setName("data").setAt(Durations.toWire(at)).build()));
    Instant taken = Durations.toJava(operation().getWork().getRestores(0).getBackup().getTakenAt());
    accept(steps().fail("cancelled"));
    return taken;
  }

  @Test
  void volumeRestoreReachesABackupWithAFutureDateOnlyByThatDate() {
    first();
    Listed ahead = next(YEAR);
    Listed last = next(Duration.ZERO);
    assertEquals(last.date(), restoredVolumeAt(ahead.date().plusSeconds(1)));
    assertEquals(ahead.date(), restoredVolumeAt(ahead.date()));
  }

  @Test
  void futureDateOfTheLastBackupIsAProblemUntilTheNextBackup() {
    first();
    next(YEAR);
    assertContains("BackupOld correct the managers' clocks", problems());
    next(Duration.ZERO);
    assertEquals("", problems());
  }

  @Test
  void backupWithAFutureDateDisplacesNoOtherAndExpires() {
    EnableBackupsRequest.Builder settings = request("s3:https://store/bucket");
    settings.getSettingsBuilder().setKeepDaily(3).setKeepWeekly(0).setKeepMonthly(0);
    accept(CONTROL.enable(settings.build(), FRESH));
    save();
    Listed oldest = remember();
    pass(Duration.ofDays(1));
    Listed ahead = next(YEAR);
    pass(Duration.ofDays(1));
    next(Duration.ZERO);
    pass(Duration.ofDays(1));
    next(Duration.ZERO);
    assertTrue(repository.containsKey(oldest.snapshot().getId()));
    assertTrue(repository.containsKey(ahead.snapshot().getId()));
    for (int i = 0; i < 24; i++) {
      next(Duration.ZERO);
    }
    assertFalse(repository.containsKey(ahead.snapshot().getId()));
  }

  @Test
  void recentBackupsStayWhileTheRaftLogIsAheadOfTheClock() {
    pass(YEAR);
    clockError = YEAR.negated();
    first();
    next(YEAR.negated());
    next(YEAR.negated());
    assertEquals(3, status().getBackupsCount());
  }

  @Test
  void scheduleContinuesFromTheClockAfterABackupWithAFutureDate() {
    clockError = YEAR;
    first();
    Instant clock = cluster.now();
    assertTrue(BackupDates.isScheduleAhead(cluster.snapshot(), clock));
    accept(BackupDates.rewindSchedule(clock));
    assertFalse(BackupDates.isScheduleAhead(cluster.snapshot(), clock));
    Instant due = BackupControl.due(cluster.snapshot()).orElseThrow();
    assertTrue(due.isAfter(clock) && !due.isAfter(clock.plus(Duration.ofDays(1))));
  }
}
