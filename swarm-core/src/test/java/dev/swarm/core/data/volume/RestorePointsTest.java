package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.core.model.Node;
import dev.swarm.core.operation.backup.BackupCoverage;
import dev.swarm.core.operation.backup.RestorePoints;
import dev.swarm.core.operation.backup.VolumeRestores;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.GetBackupsRequest;
import dev.swarm.v1.RestorePoint;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeMark;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestorePointsTest extends BackupScenario {
  private static ServiceSpec ofShop(String service, String volume) {
    return with(
        writing(replicated(service, 1), volume),
        spec -> spec.getAnnotationsBuilder().putLabels("com.docker.stack.namespace", "shop"));
  }

  private List<RestorePoint> ofVolume(String name) {
    return RestorePoints.of(
        cluster.snapshot(), GetBackupsRequest.newBuilder().setVolume(name).build());
  }

  private List<RestorePoint> ofStack(String name) {
    return RestorePoints.of(
        cluster.snapshot(), GetBackupsRequest.newBuilder().setStack(name).build());
  }

  private Instant now() {
    return cluster.now().truncatedTo(ChronoUnit.SECONDS);
  }

  /** Returns the backup's time. */
  private Instant backUpNextDay() {
    pass(Duration.ofDays(1));
    backUp();
    return now();
  }

  /** Returns the restore's notes. */
  private String restore(RestorePoint point) {
    accept(CONTROL.restoreVolume(point.getRequest()));
    String notes = String.join("\n", operation().getNotesList());
    accept(VolumeRestores.freeze(steps()));
    install();
    return notes;
  }

  @Test
  void defaultIsTheLastGoodBackupAndAnEmptyOneIsMarked() {
    contents.setFiles(9);
    enable();
    Instant good = now();
    emptyVolumes.add("data");
    Instant empty = backUpNextDay();

    List<RestorePoint> points = ofVolume("data");

    assertEquals(3, points.size());
    assertEquals("Recommended backup", points.getFirst().getText());
    assertFalse(points.getFirst().getRequest().hasAt());
    assertContains("without its earlier data", points.get(1).getText());
    assertContains("from the backup of " + good, restore(points.getFirst()));
    assertContains("from the backup of " + empty, restore(points.get(1)));
  }

  @Test
  void stackReturnsToAnyBackupAlsoWithAVolumeThatHasNone() {
    cluster.submit(ofShop("shop_db", "shop_rows"));
    cluster.submit(ofShop("shop_web", "shop_files"));
    cluster.run();
    enable();
    Instant first = now();
    Instant second = backUpNextDay();
    cluster.submit(ofShop("shop_cache", "shop_new"));
    cluster.run();

    List<RestorePoint> points = ofStack("shop");

    assertEquals(
        List.of("Recommended backup", second.toString(), first.toString()),
        points.stream().map(point -> point.getText().split(", 2 volumes")[0]).toList());
    List<String> notes = restore(points.getLast()).lines().toList();
    assertEquals(2, notes.stream().filter(note -> note.contains("backup of " + first)).count());
    assertContains("is not restored", notes.getLast());
    assertEquals(List.of(), ofStack("other"));
  }

  @Test
  void textOfEachPointStaysTrueAfterANewerBackup() {
    enable();
    Instant first = now();
    List<RestorePoint> shown = ofVolume("data");
    Instant second = backUpNextDay();

    assertEquals(shown.getFirst(), ofVolume("data").getFirst());
    assertContains("from the backup of " + second, restore(shown.getFirst()));
    assertContains("from the backup of " + first, restore(shown.getLast()));
  }

  @Test
  void liveBackupIsMarked() {
    cluster.submit(labelled(writing(replicated("web", 1), "files"), "live"));
    cluster.run();
    enable();

    RestorePoint point = ofVolume("files").getLast();

    assertContains(", live", point.getText());
    assertContains("That backup is live", restore(point));
    assertFalse(ofVolume("data").getLast().getText().contains("live"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"data-replaced-1", "data-replaced-20270101-033000"})
  void replacedDataIsNamedAsLeftOutAndIsNoProblemOnALostNode(String name) {
    enable();
    report(b, name, VolumeMark.newBuilder().setDataId(8).build());
    lose(b);

    assertEquals(Phase.DONE, backUp().getPhase());
    assertEquals(List.of("data"), savedNames());
    assertEquals(
        List.of("data"), status().getVolumesList().stream().map(VolumeBackup::getName).toList());
    assertContains(name + " on node b: it keeps the data", status().getNotCoveredList().toString());

    cluster.state(b, Node.State.READY);
    cluster.submit(writing(replicated("old", 1), name));
    cluster.run();
    assertEquals(List.of("data", name), savedNames());
  }

  private List<String> savedNames() {
    return BackupCoverage.groups(cluster.snapshot()).stream()
        .flatMap(List::stream)
        .map(VolumeBackup::getName)
        .toList();
  }
}
