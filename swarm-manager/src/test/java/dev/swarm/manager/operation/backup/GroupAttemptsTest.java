package dev.swarm.manager.operation.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.operation.backup.BackupCoverage;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.v1.VolumeBackup;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The volumes belong to different services, and the host paths have no label. */
class GroupAttemptsTest {
  @Test
  void groupWithoutAFailureIsSavedAtOneInstant() {
    assertEquals("/logs with /logs+db, db with /logs+db", outcome(names -> false, "/logs", "db"));
  }

  @Test
  void failingPathLeavesTheOthersAtOneInstant() {
    assertEquals(
        "/logs failed, /uploads with /uploads+db, db with /uploads+db",
        outcome(names -> names.contains("/logs"), "/logs", "/uploads", "db"));
  }

  @Test
  void failingPathDoesNotCostADatabaseInOtherPathsItsBackup() {
    assertEquals(
        "/db with /db+/wal, /logs failed, /wal with /db+/wal",
        outcome(names -> names.contains("/logs"), "/db", "/logs", "/wal"));
  }

  @Test
  void pathThatFailsOnlyInTheGroupGivesWayToTheVolume() {
    assertEquals("/logs failed, db with db", outcome(names -> names.size() > 1, "/logs", "db"));
  }

  @Test
  void sharedPathDoesNotSpreadAVolumesFailureToAnotherService() {
    assertEquals(
        "/logs failed, db with db, files failed",
        outcome(names -> names.contains("files"), "/logs", "db", "files"));
  }

  @Test
  void eachMemberHasOneResultIfAllFail() {
    assertEquals(
        "/logs failed, /uploads failed, db failed",
        outcome(names -> true, "/logs", "/uploads", "db"));
  }

  /** Says for each member with which others it was saved. */
  private static String outcome(Predicate<List<String>> fails, String... names) {
    List<VolumeBackup> group =
        Stream.of(names)
            .map(name ->
                VolumeBackup.newBuilder().setName(name).setByDefault(name.startsWith("/")).build())
            .toList();
    List<List<VolumeBackup>> parts =
        group.stream().filter(one -> !one.getByDefault()).map(List::of).toList();
    return new GroupAttempts(
            group, () -> parts, part -> CompletableFuture.completedStage(save(part, fails)))
        .run().toCompletableFuture().join().stream()
            .map(one ->
                one.getName()
                    + (one.getError().isEmpty() ? " with " + one.getSnapshot().getId() : " failed"))
            .sorted()
            .collect(Collectors.joining(", "));
  }

  private static List<VolumeBackup> save(List<VolumeBackup> part, Predicate<List<String>> fails) {
    List<String> names = part.stream().map(VolumeBackup::getName).toList();
    if (fails.test(names)) {
      return BackupCoverage.failed(part, "it failed");
    }
    ResticSnapshot snapshot = ResticSnapshot.newBuilder().setId(String.join("+", names)).build();
    return part.stream().map(one -> one.toBuilder().setSnapshot(snapshot).build()).toList();
  }
}
