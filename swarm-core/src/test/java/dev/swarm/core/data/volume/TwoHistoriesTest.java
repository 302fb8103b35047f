package dev.swarm.core.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.volume.VolumeChanges;
import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupSteps;
import dev.swarm.core.operation.backup.BackupTargets;
import dev.swarm.core.operation.backup.OtherHistories;
import dev.swarm.core.operation.backup.SavedStateChooser;
import dev.swarm.core.operation.backup.SavedStateChooser.Listed;
import dev.swarm.core.operation.backup.SwarmRecovery;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.BackupData;
import dev.swarm.v1.BackupJob;
import dev.swarm.v1.BackupJobStatus;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.RunBackupRequest;
import dev.swarm.v1.StoredBackup;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a repository to which a sole manager and a copy of its disk write. */
class TwoHistoriesTest extends BackupScenario {
  private record Saved(Listed listed, String tag, Snapshot state, boolean readable) {}

  private final Map<String, Saved> store = new TreeMap<>();
  private Instant clock = cluster.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
  private int ids;

  /** Takes the leader's steps on its own state. */
  private final class Manager {
    private Snapshot state;
    private String last = "";
    private String notes = "";

    /** Whether its clean-up ignores other histories, like that of release 0.4.0. */
    private boolean oldRelease;

    private boolean readable = true;

    Manager(Snapshot disk) {
      state = disk;
    }

    Manager copy() {
      Manager copy = new Manager(state);
      copy.oldRelease = oldRelease;
      return copy;
    }

    private void take(Decision<?> decision) {
      Decision.Context context = new Decision.Context(clock, state.index() + 1, () -> "r" + ++ids);
      Verdict.Accepted<?> accepted =
          assertInstanceOf(Verdict.Accepted.class, decision.decide(state, context));
      state = state.apply(context.index(), clock, accepted.changes()).snapshot();
    }

    private BackupOperation running() {
      return BackupCatalog.running(state).orElseThrow();
    }

    private BackupSteps step() {
      return BackupSteps.of(running());
    }

    private ResticSnapshot upload() {
      clock = clock.plusSeconds(1);
      String previousTag = BackupCatalog.plan(state).getTarget().getSeries();
      take(CONTROL.run(RunBackupRequest.getDefaultInstance()));
      if (oldRelease && !previousTag.isEmpty()) {
        keepTag(previousTag);
      }
      take(step().advance(Phase.SAVING_STATE));
      ResticSnapshot snapshot = ResticSnapshot.newBuilder().setId("state-" + ++ids).build();
      String tag = BackupSteps.job(state, running()).getTag();
      store.put(
          snapshot.getId(),
          new Saved(new Listed(snapshot, clock), tag, step().stateToSave(state, clock), readable));
      return snapshot;
    }

    /** Before release 0.4.0, the runs shared a tag until a clean-up. */
    private void keepTag(String tag) {
      BackupData.Builder data = BackupData.newBuilder().setPlan(BackupCatalog.plan(state));
      data.getPlanBuilder().clearEarlierSeries().getTargetBuilder().setSeries(tag);
      Change put = new Change.Put<>(StoredKinds.BACKUPS, new BackupObject(Meta.NONE, data.build()));
      take((_, _) -> Verdict.accept(List.of(put), _ -> true));
    }

    void failAfterUpload() {
      var _ = upload();
      take(step().fail("the store is unreachable"));
    }

    void backUp() {
      ResticSnapshot snapshot = upload();
      last = snapshot.getId();
      take(step().stateSaved(clock, snapshot, List.of()));
      take(step().verified(BackupJobStatus.getDefaultInstance()));
      take(oldRelease ? step().expire(listing()) : otherHistories().expire(step()));
      notes = String.join("\n", running().getNotesList());
      BackupCatalog.plan(state).getExpiredSnapshotsList().forEach(store::remove);
      take(step().expired(false));
    }

    private Map<String, Boolean> listing() {
      BackupJob job = BackupSteps.job(state, running());
      Map<String, Boolean> listed = new TreeMap<>();
      store.forEach((id, saved) ->
          listed.put(
              id, saved.tag.equals(job.getTag()) || job.getEarlierTagsList().contains(saved.tag)));
      return listed;
    }

    private OtherHistories otherHistories() {
      boolean mayExist = OtherHistories.mayExist(state, listing());
      List<StoredBackup> states =
          store.values().stream()
              .filter(_ -> mayExist)
              .map(saved ->
                  StoredBackup.newBuilder()
                      .setState(saved.listed.snapshot())
                      .setTakenAt(Durations.toWire(saved.listed.date()))
                      .build())
              .toList();
      OtherHistories others = new OtherHistories(state, listing(), states, clock);
      for (Optional<Listed> next = others.next(); next.isPresent(); next = others.next()) {
        others.add(next.get(), stateIn(next.get().snapshot()));
      }
      return others;
    }

    /** Advances the Raft index, as a swarm in use does. */
    void work() {
      state = state.apply(state.index() + 100, clock, List.of()).snapshot();
    }

    List<String> backups() {
      return state.table(StoredKinds.BACKUPS).stream()
          .map(object -> object.data().getBackup().getState().getId())
          .filter(id -> !id.isEmpty())
          .toList();
    }

    String damage() {
      return BackupCatalog.plan(state).getDamage();
    }
  }

  private Optional<Snapshot> stateIn(ResticSnapshot snapshot) {
    return Optional.ofNullable(store.get(snapshot.getId()))
        .filter(Saved::readable)
        .map(Saved::state);
  }

  private Manager start(boolean oldRelease) {
    if (oldRelease) {
      cluster.cluster(FeatureLevel.MINIMUM, 5);
    }
    cluster.apply(new Change.RemoveService(service("db").id()));
    VolumeChanges.removed(cluster.snapshot(), "data", a).forEach(cluster::apply);
    enable();
    store.put(
        stateSnapshot.getId(),
        new Saved(new Listed(stateSnapshot, cluster.now()), "series", savedState, true));
    Manager original = new Manager(cluster.snapshot());
    original.oldRelease = oldRelease;
    nights(12, original);
    return original;
  }

  private void nights(int count, Manager... managers) {
    for (int night = 0; night < count; night++) {
      clock = clock.plus(Duration.ofDays(1));
      for (Manager manager : managers) {
        manager.backUp();
      }
    }
  }

  private Snapshot read(ResticSnapshot snapshot) throws IOException {
    try {
      return SwarmRecovery.opened(
          stateIn(snapshot).orElseThrow(() -> new IOException("unreadable")),
          snapshot,
          BackupTargets.parse(recoveryFile));
    } catch (RejectedException e) {
      throw new IOException(e);
    }
  }

  private String restored(String history, Instant at) throws IOException {
    List<Listed> listed = store.values().stream().map(Saved::listed).toList();
    Snapshot state = SavedStateChooser.choose(listed, this::read, history, at, clock);
    return BackupCatalog.latest(state).orElseThrow().getState().getId();
  }

  private void assertNeedsAChoice(Manager one, Manager other) throws IOException {
    for (Instant at : List.of(Instant.MAX, clock.minus(Duration.ofDays(3)))) {
      String refusal = assertThrows(IOException.class, () -> restored("", at)).toString();
      assertContains("2 histories", refusal);
      assertContains(one.last + " (last backup", refusal);
      assertContains(other.last + " (last backup", refusal);
    }
    assertEquals(one.last, restored(one.last, Instant.MAX));
    assertEquals(other.last, restored(other.last, Instant.MAX));
  }

  @ParameterizedTest
  @CsvSource({
    "false, 1, 1",
    "false, 1, 25",
    "false, 25, 1",
    "false, 1, 200",
    "false, 200, 1",
    "true, 1, 1",
    "true, 1, 25",
    "true, 25, 1",
    "true, 200, 1"
  })
  void restoreNeedsAChoiceWhicheverHistoryIsLonger(boolean oldRelease, int ofOriginal, int ofCopy)
      throws IOException {
    Manager original = start(oldRelease);
    Manager copy = original.copy();
    nights(ofOriginal, original);
    copy.work();
    nights(ofCopy, copy);
    assertNeedsAChoice(original, copy);
  }

  @Test
  void historyKeepsItsNameAndReachesItsEarlierBackups() throws IOException {
    Manager original = start(false);
    String shared = original.last;
    Instant copiedAt = clock;
    Manager copy = original.copy();
    nights(1, original, copy);
    String name = original.last;
    Instant afterBoth = clock;
    nights(2, original, copy);

    assertEquals(original.last, restored(name, Instant.MAX));
    assertEquals(name, restored(original.last, afterBoth));
    assertEquals(shared, restored(name, copiedAt));
    for (String wrong : List.of(shared, "typo")) {
      assertContains(
          "no such history",
          assertThrows(IOException.class, () -> restored(wrong, Instant.MAX)).toString());
    }
  }

  @Test
  void neitherHistoryDeletesABackupThatTheOtherLists() {
    Manager original = start(false);
    Manager copy = original.copy();
    copy.backUp();
    nights(100, original);
    assertContains("another history, " + copy.last, original.notes);
    assertTrue(store.keySet().containsAll(copy.backups()));

    nights(100, copy);
    assertTrue(store.keySet().containsAll(original.backups()));
    assertEquals("", copy.damage());
  }

  @Test
  void sharedBackupIsDeletedOnceNeitherHistoryListsIt() {
    Manager original = start(false);
    List<String> shared = original.backups();
    Manager copy = original.copy();
    copy.backUp();
    nights(220, original, copy);
    assertEquals("", original.damage() + copy.damage());
    assertTrue(shared.stream().noneMatch(store::containsKey));
  }

  @Test
  void unreadableHistoryKeepsOnlyTheBackupsBeforeIt() {
    Manager original = start(false);
    Manager upgraded = original.copy();
    upgraded.readable = false;
    upgraded.backUp();
    nights(100, original);
    assertTrue(store.keySet().containsAll(upgraded.backups()));
    assertTrue(store.size() <= upgraded.backups().size() + original.backups().size() + 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failedRunsAreNoHistory(boolean oldRelease) throws IOException {
    Manager manager = start(oldRelease);
    for (int run = 0; run < 25; run++) {
      manager.failAfterUpload();
    }
    Map<String, Saved> failed = Map.copyOf(store);
    var _ = restored("", Instant.MAX);
    for (int night = 0; night < 45; night++) {
      nights(1, manager);
      // The uploads end after the clean-up that should have removed them.
      store.putAll(failed);
      assertEquals(manager.last, restored("", Instant.MAX));
      assertEquals("", manager.notes);
    }
  }

  /** A repeated {@code rclone copy} leaves the expired snapshots at the new address. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void expiredBackupsThatReturnAreNoHistory(boolean oldRelease) throws IOException {
    Manager manager = start(oldRelease);
    Map<String, Saved> copied = Map.copyOf(store);
    nights(60, manager);
    store.putAll(copied);
    Set<String> before = Set.copyOf(manager.backups());
    assertEquals(manager.last, restored("", Instant.MAX));

    nights(220, manager);
    assertEquals(manager.last, restored("", Instant.MAX));
    assertEquals("", manager.notes);
    assertFalse(before.stream().anyMatch(store::containsKey));
  }
}
