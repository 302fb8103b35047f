package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.core.control.volume.DataGate;
import dev.swarm.core.control.volume.VolumeChanges;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.operation.backup.BackupTargets;
import dev.swarm.core.operation.backup.SwarmRecovery;
import dev.swarm.core.operation.backup.VolumeRestores;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.ContinueRestoreRequest;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.VolumeMark;
import dev.swarm.v1.VolumeRestore;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which snapshots a volume restore chooses, and that it installs them together. */
class SeveralVolumesRestoreTest extends BackupScenario {
  private static final String OLD = "shop_anon-app-data-aaaaaa-1";
  private static final String NEW = "shop_anon-app-data-bbbbbb-1";

  private void deploy(ServiceSpec spec) {
    cluster.submit(
        with(spec, all -> all.getAnnotationsBuilder().putLabels(StackLabel.KEY, "shop")));
    cluster.run();
  }

  /** Returns the node of the volume {@code files}, which is not that of the database. */
  private NodeId deployShop() {
    deploy(writing(DB, "wal"));
    deploy(writing(replicated("web", 1), "files"));
    return task("web").node();
  }

  private static RestoreVolumeRequest.Builder named(String... names) {
    return RestoreVolumeRequest.newBuilder().addAllNames(List.of(names));
  }

  private static RestoreVolumeRequest.Builder shop() {
    return named().setStack("shop");
  }

  private List<VolumeRestore> plan(RestoreVolumeRequest.Builder request) {
    accept(CONTROL.restoreVolume(request.build()));
    return operation().getWork().getRestoresList();
  }

  private static List<String> names(List<VolumeRestore> restores) {
    return restores.stream().map(VolumeRestore::getName).sorted().toList();
  }

  private void finish() {
    accept(VolumeRestores.freeze(steps()));
    install();
    assertEquals(Phase.DONE, operation().getPhase());
  }

  private String allNotes() {
    return String.join("\n", operation().getNotesList());
  }

  private void assertRefused(String why, RestoreVolumeRequest.Builder request) {
    assertContains(why, refusal(CONTROL.restoreVolume(request.build())));
  }

  @Test
  void tasksOnAllNodesWaitUntilEveryVolumeIsInstalled() {
    NodeId other = deployShop();
    enable();
    List<VolumeRestore> restores = plan(named("data", "wal", "files", "wal"));
    assertEquals(List.of("data", "files", "wal"), names(restores));
    assertEquals(2, VolumeRestores.jobs(cluster.snapshot(), operation(), restores).size());
    accept(VolumeRestores.freeze(steps()));
    assertRunOn(NodeId.NONE, "db", "web");
    accept(steps().fail("one disk is full"));
    assertWaits("db", "is unfinished");
    assertWaits("web", "is unfinished");

    plan(shop());
    finish();
    assertRunOn(a, "db");
    assertRunOn(other, "web");
  }

  @Test
  void backupThatLacksOneVolumeIsSkippedAndALostGroupStaysTogether() {
    deployShop();
    enable();
    Instant complete = cluster.now();
    lose(a);
    pass(Duration.ofMinutes(1));
    backUp();
    List<VolumeRestore> restores = plan(shop());
    for (VolumeRestore restore : restores) {
      assertEquals(complete, Durations.toJava(restore.getBackup().getTakenAt()));
    }
    assertContains("Newer backups have only some", allNotes());
    assertContains("failed for volume data (node a is", allNotes());
    finish();
    assertRunOn(new NodeId(restores.getFirst().getNodeId()), "db");
  }

  @Test
  void restoreSaysWhyItUsesAnOlderBackupOfAllVolumes() {
    deploy(writing(DB, "wal"));
    enable();
    plan(shop());
    assertFalse(allNotes().contains("older backup"), allNotes());
    finish();
    lose(a);
    pass(Duration.ofMinutes(1));
    backUp();
    plan(shop());
    assertContains("failed for volume wal", allNotes());
    assertContains("so an older backup is used", allNotes());
  }

  @Test
  void stackLeavesOutTheVolumesOfOthersAndNamesThoseWithoutABackup() {
    deploy(writing(reading(replicated("web", 1), "data"), "files"));
    enable();
    deploy(writing(replicated("late", 1), "new"));
    assertEquals(List.of("files"), names(plan(shop())));
    assertContains("Volume new on node", allNotes());
  }

  @Test
  void stackRestoresEachCopyOfAPerNodeVolumeExceptThatOfALostNode() {
    deploy(writing(replicated("web", 3), "files"));
    enable();
    lose(c);
    assertEquals(
        List.of(a.value(), b.value()),
        plan(shop()).stream().map(VolumeRestore::getNodeId).toList());
    assertContains("--from c", allNotes());
    finish();
  }

  @Test
  void removedStackGetsTheVolumesThatItHad() {
    NodeId other = deployShop();
    enable();
    cluster.apply(new Change.RemoveService(service("db").id()));
    cluster.apply(new Change.RemoveService(service("web").id()));
    cluster.run();
    VolumeChanges.removed(cluster.snapshot(), "files", other).forEach(cluster::apply);
    backUp();
    assertEquals(List.of("data", "files", "wal"), names(plan(shop())));
    finish();
    assertEquals(other, deployShop());
  }

  @Test
  void badRequestsAreRefused() {
    deployShop();
    enable();
    assertRefused("only one of", shop().addNames("data"));
    assertRefused("only one of", named("wal").setName("data"));
    assertRefused("--as", named("data", "wal").setNewName("copy"));
    assertRefused("volume typo has no such backup", named("data", "typo"));
    assertRefused("no volume of stack typo", named().setStack("typo"));
    assertRefused("number of volumes", named().addAllNames(Collections.nCopies(81, "data")));
    lose(a);
    deploy(writing(replicated("late", 1), "new"));
    pass(Duration.ofMinutes(1));
    backUp();
    assertRefused("no backup has all", named("data", "new"));
  }

  private void deployAnonymous(String volume) {
    deploy(
        lastMount(
            writing(replicated("app", 1), "data"),
            mount ->
                mount
                    .setSource(volume.replace("-1", "-{{.Task.Slot}}"))
                    .getVolumeOptionsBuilder()
                    .putLabels(ProjectLabels.ANONYMOUS, "new")));
  }

  @ParameterizedTest
  @ValueSource(strings = {OLD, NEW, ""})
  void renewedAnonymousVolumeGetsTheDataOfItsPredecessor(String name) {
    deployAnonymous(OLD);
    enable();
    deployAnonymous(NEW);
    List<VolumeRestore> restores = plan(name.isEmpty() ? shop() : named().setName(name));
    assertEquals(List.of(NEW), names(restores));
    assertEquals(OLD, restores.getFirst().getBackup().getName());
    finish();
    assertRunOn(new NodeId(restores.getFirst().getNodeId()), "app");
  }

  @Test
  void detachedAnonymousVolumeHasNoServiceFromItsRestoreUntilItIsUsedAgain() {
    deployAnonymous(OLD);
    enable();
    cluster.apply(new Change.RemoveService(service("app").id()));
    plan(shop());
    finish();
    assertEquals(List.of(), Volumes.named(cluster.snapshot(), OLD).getFirst().services());
    deployAnonymous(OLD);
    assertEquals(List.of("app"), Volumes.named(cluster.snapshot(), OLD).getFirst().services());
  }

  @Test
  void backupOfARenewedAnonymousVolumeNamesTheOneBefore() {
    deployAnonymous(OLD);
    enable();
    Instant before = cluster.now();
    deployAnonymous(NEW);
    pass(Duration.ofDays(1));
    backUp();
    assertRefused("restored twice", named(OLD, NEW));
    assertEquals(NEW, plan(shop()).getFirst().getBackup().getName());
    assertContains("recreated", allNotes());
    finish();
    assertEquals(
        OLD, plan(shop().setAt(Durations.toWire(before))).getFirst().getBackup().getName());
  }

  /** Returns the command that restores the volume as it was before. */
  private String recreateVolume() {
    enable();
    Instant before = Instant.ofEpochSecond(cluster.now().getEpochSecond());
    cluster.apply(new Change.RemoveService(service("db").id()));
    pass(Duration.ofDays(1));
    VolumeChanges.removed(cluster.snapshot(), "data", a).forEach(cluster::apply);
    deploy(DB);
    report(task("db").node(), "data", VolumeMark.newBuilder().setDataId(9).build());
    return "swarm volume restore --at " + before + " data";
  }

  @ParameterizedTest
  @CsvSource({"1, true", "3, true", "20, false"})
  void recentlyRecreatedVolumeNamesTheBackupBefore(int nights, boolean warns) {
    String remedy = recreateVolume();
    for (int night = 0; night < nights; night++) {
      backUp();
      pass(Duration.ofDays(1));
    }
    plan(named("data"));
    assertEquals(warns, allNotes().contains(remedy), allNotes());
  }

  @Test
  void wholeRestoreWarnsAboutARecreatedVolume() throws RejectedException {
    String remedy = recreateVolume();
    backUp();
    cluster.restore(
        SwarmRecovery.opened(savedState, stateSnapshot, BackupTargets.parse(recoveryFile)),
        new NodeId("manager"));
    accept(CONTROL.continueRestore(ContinueRestoreRequest.newBuilder().setNodes(1).build()));
    accept(steps().advance(Phase.AWAITING_NODES));
    node("x");
    accept(SwarmRecovery.mapNodes(steps()));
    while (operation().getPhase() == Phase.REPLACING_NODES) {
      accept(SwarmRecovery.replaceNode(steps()));
    }
    assertContains(remedy, allNotes());
  }

  @ParameterizedTest
  @CsvSource({"4, 9000, false", "2, 4000, false", "4, 300, true", "1, 8000, true"})
  void nearlyEmptiedVolumeCausesAWarning(int files, int bytes, boolean warns) {
    contents.setFiles(4).setSizeBytes(9000);
    enable();
    contents.setFiles(files).setSizeBytes(bytes);
    backUp();
    plan(named("data").setAt(Durations.toWire(cluster.now())));
    assertEquals(warns, allNotes().contains("nearly emptied"), allNotes());
  }

  @Test
  void constraintToTheLostNodeIsTheOnlyProblemAfterARestore() {
    deploy(
        with(
            DB,
            spec ->
                spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==a")));
    enable();
    lose(a);
    plan(named("data").setNode("b"));
    finish();

    assertWaits("db", "change the service's constraints to allow node b");
    assertFalse(problems().contains("--leave-volumes"), problems());
    Snapshot state = cluster.snapshot();
    assertEquals(
        List.of(),
        DataGate.warnings(
            state, List.of(new Change.RemoveNode(a)), cluster.node(a), cluster.now()));
  }
}
