package dev.swarm.core.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Meta;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupControl;
import dev.swarm.core.operation.backup.BackupSteps;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.BackupData;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.EnableBackupsRequest;
import dev.swarm.v1.RunBackupRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows which pack files the backups read back, by restic's rule for "n/t". */
class ReadBackRotationTest extends BackupScenario {
  private static final String NIGHTLY = "30 3 * * *";
  private static final BackupJobStatus INTACT = BackupJobStatus.getDefaultInstance();
  private static final List<String> ALL = List.of("1/1");

  /** When the pack files were last read, by the first byte of their IDs. */
  private final Instant[] readAt = new Instant[256];

  private int reads;

  private void enable(String schedule, long megabytes) {
    resize(megabytes);
    EnableBackupsRequest.Builder request = request("s3:https://store/bucket");
    request.getSettingsBuilder().setSchedule(schedule);
    accept(CONTROL.enable(request.build(), FRESH));
    save();
    Arrays.fill(readAt, cluster.now());
  }

  /** A backup has two snapshots: the volume and the state. */
  private void resize(long megabytes) {
    contents.setSizeBytes(megabytes * 1_000_000 / 2);
  }

  private Instant due() {
    return BackupControl.due(cluster.snapshot()).orElseThrow();
  }

  private List<String> runWhenDue(BackupJobStatus result) {
    cluster.advanceTime(Duration.between(cluster.now(), due()));
    return run(false, result);
  }

  /** Takes a backup, and returns the parts that it has verified. */
  private List<String> run(boolean verifyAll, BackupJobStatus result) {
    accept(CONTROL.run(RunBackupRequest.newBuilder().setVerifyAll(verifyAll).build()));
    save();
    List<String> parts = new ArrayList<>();
    while (operation().getPhase() == Phase.VERIFYING) {
      parts.add(BackupSteps.partToVerify(cluster.snapshot(), operation()));
      assertTrue(parts.size() <= 28, parts::toString);
      accept(steps().verified(result));
    }
    if (result.equals(INTACT)) {
      parts.stream().filter(part -> !part.isEmpty()).forEach(this::read);
      accept(steps().expire(Map.copyOf(repository)));
      accept(steps().expired(false));
    }
    return parts;
  }

  private void read(String part) {
    String[] numbers = part.split("/", -1);
    int step = Integer.parseInt(numbers[1]);
    for (int first = Integer.parseInt(numbers[0]) - 1; first < readAt.length; first += step) {
      readAt[first] = cluster.now();
      reads++;
    }
  }

  private void assertNothingIsOverdueBeforeTheNextBackup() {
    Instant oldest = Collections.min(List.of(readAt));
    boolean allWasJustRead = oldest.equals(cluster.now());
    assertTrue(
        allWasJustRead || !oldest.plus(Duration.ofDays(30)).isBefore(due()),
        "data is unread from %s until %s".formatted(oldest, due()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {NIGHTLY, "0 */6 * * *", "0 3 * * 0", "0 3 * * 1-5", "0 3 1-9 * *", "0 3 1 */2 *"})
  void allDataIsReadWithinAMonthDespiteOutagesLocksManualRunsAndGrowth(String schedule) {
    Random random = new Random(schedule.hashCode());
    enable(schedule, 10);
    for (int round = 0; round < 60; round++) {
      resize(30L * round);
      switch (random.nextInt(10)) {
        case 0 -> cluster.advanceTime(Duration.ofDays(random.nextInt(25)));
        case 1 -> runWhenDue(BackupJobStatus.newBuilder().setLocked(true).build());
        case 2 -> cluster.advanceTime(Duration.ofMinutes(5));
        default -> cluster.advanceTime(Duration.between(cluster.now(), due()));
      }
      run(false, INTACT);
      assertNothingIsOverdueBeforeTheNextBackup();
    }
  }

  @ParameterizedTest
  @CsvSource({"30 3 * * *, 56, 28", "0 3 * * 0, 8, 4", "0 */12 * * *, 112, 28"})
  void eightWeeksReadAllDataTwiceInEqualParts(String schedule, int backups, int partCount) {
    enable(schedule, 2000);
    for (int i = 0; i < backups; i++) {
      String parts = String.join(" ", runWhenDue(INTACT));
      assertTrue(parts.isEmpty() || parts.matches("\\d+/" + partCount), parts);
      assertNothingIsOverdueBeforeTheNextBackup();
    }
    assertEquals(2 * readAt.length, reads);
  }

  @ParameterizedTest
  @CsvSource({"60, 1/1", "200, 1/4", "2000, 1/28", "200000, 1/28"})
  void smallRepositoryHasFewerParts(long megabytes, String part) {
    enable(NIGHTLY, megabytes);
    assertEquals(List.of(part), runWhenDue(INTACT));
  }

  @Test
  void smallBackupInALargeRepositoryReadsASmallPart() {
    enable(NIGHTLY, 2000);
    resize(1);
    assertEquals(List.of("1/28"), runWhenDue(INTACT));
  }

  @Test
  void missedNightsAreMadeUpWithoutReadingEverything() {
    enable(NIGHTLY, 2000);
    for (int i = 0; i < 28; i++) {
      runWhenDue(INTACT);
    }
    cluster.advanceTime(Duration.ofDays(5));
    assertEquals(List.of("1/28", "2/28", "3/28"), run(false, INTACT));

    cluster.advanceTime(Duration.ofDays(31));
    assertEquals(ALL, run(false, INTACT));
  }

  @Test
  void damageIsReportedUntilAllDataIsIntact() {
    enable(NIGHTLY, 2000);
    BackupJobStatus damaged = BackupJobStatus.newBuilder().setDamage("a wrong pack").build();
    assertEquals(List.of("1/28"), runWhenDue(damaged));
    assertEquals(ALL, runWhenDue(damaged));
    assertEquals(ALL, runWhenDue(BackupJobStatus.newBuilder().setLocked(true).build()));
    assertContains("BackupDamaged", problems());

    assertEquals(ALL, runWhenDue(INTACT));
    assertFalse(problems().contains("BackupDamaged"));
  }

  @Test
  void verifyAllReadsEverythingEvenIfNothingIsDue() {
    enable("0 * * * *", 2000);
    assertEquals(List.of(""), runWhenDue(INTACT));
    assertEquals(ALL, run(true, INTACT));
  }

  @Test
  void planWithoutReadTimesContinuesItsRotation() {
    enable(NIGHTLY, 2000);
    assertEquals(List.of("1/28"), runWhenDue(INTACT));
    assertEquals(List.of("2/28"), runWhenDue(INTACT));
    BackupData.Builder old =
        BackupData.newBuilder().setPlan(BackupCatalog.plan(cluster.snapshot()));
    old.getPlanBuilder().clearVerifiedAt();
    cluster.apply(new Change.Put<>(StoredKinds.BACKUPS, new BackupObject(Meta.NONE, old.build())));

    assertEquals(List.of("3/28"), runWhenDue(INTACT));
    assertEquals(List.of("4/28"), runWhenDue(INTACT));
  }
}
