package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.control.node.Readmission;
import dev.swarm.core.control.node.ReadmissionGate;
import dev.swarm.core.control.task.ExecTargets;
import dev.swarm.core.control.volume.InventoryControl;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.BackupPathsLabel;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupControl;
import dev.swarm.core.operation.backup.BackupCoverage;
import dev.swarm.core.operation.backup.BackupTargets;
import dev.swarm.core.operation.backup.LeftoverVolumes;
import dev.swarm.core.operation.backup.SwarmRecovery;
import dev.swarm.core.operation.backup.VolumeRestores;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.ContinueRestoreRequest;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.RecoveryKeys;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import dev.swarm.v1.ServiceProgressRequest;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeInventory;
import dev.swarm.v1.VolumeMark;
import dev.swarm.v1.VolumeRestore;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.RemoveNodeRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class RepositoryRestoreTest extends BackupScenario {

  private static Decision<BackupOperation> restore(String node) {
    return CONTROL.restoreVolume(
        RestoreVolumeRequest.newBuilder().setName("data").setNode(node).build());
  }

  private String notes() {
    return String.join("\n", operation().getNotesList());
  }

  @Test
  void lostVolumeReturnsElsewhereAndItsOldCopyConflictsWhenItsNodeReturns() {
    enable();
    VolumeMark old = Volumes.find(cluster.snapshot(), "data", a).orElseThrow().mark();
    lose(a);
    pass(Duration.ofMinutes(3));
    accept(restore("c"));
    assertContains("which is 3 minutes old", notes());
    accept(VolumeRestores.freeze(steps()));
    install();
    assertRunOn(c, "db");
    assertFalse(problems().contains("Volume"), problems());
    cluster.state(a, Node.State.READY);
    report(a, "data", old);
    assertContains("VolumeConflict", problems());
    assertRunOn(c, "db");
    assertTrue(
        new VolumeControl("data", a).refusalOfRemoval(cluster.snapshot(), false).isPresent());
  }

  @Test
  void taskThatNeverStopsOnTheLostNodeDoesNotHoldItsReplacement() {
    ServiceSpec.Builder db = labelled(writing(DB, "cache"), "off").toBuilder();
    db.getAnnotationsBuilder().putLabels(RescheduleDelay.LABEL, "never");

    cluster.submit(db.build());
    cluster.run();
    enable();
    lose(a);
    accept(restore("c"));
    accept(VolumeRestores.freeze(steps()));
    cluster.accept(
        VolumeRestores.installed(steps(), operation().getWork().getRestoresList(), List.of()));
    cluster.settle();
    assertEquals(c, task("db").node(), task("db").status().err());
    ExecTargets targets = new ExecTargets(cluster.snapshot());
    assertContains(
        "service db is not running",
        assertThrows(RejectedException.class, () -> targets.select("db", ""))
            .rejection()
            .message());
  }

  @Test
  void restoreInPlaceStopsTheTasksOnlyWhileItInstalls() {
    enable();
    accept(restore(""));
    assertRunOn(a, "db");
    accept(VolumeRestores.freeze(steps()));
    assertRunOn(NodeId.NONE, "db");
    assertTrue(VolumeRestores.isQuiet(cluster.snapshot(), operation().getId()));
    accept(steps().fail("the node's disk is full"));
    assertRunOn(a, "db");
  }

  @Test
  void groupIsRestoredTogetherAndItsTasksWaitForAVolumeWithoutABackup() {
    cluster.submit(writing(DB, "log"));
    cluster.run();
    enable();
    cluster.submit(writing(writing(DB, "log"), "new"));
    cluster.run();
    assertContains("swarm volume move", refusal(restore("b")));
    lose(a);
    accept(restore("b"));
    assertEquals(
        List.of("data", "log"),
        operation().getWork().getRestoresList().stream()
            .filter(VolumeRestore::hasBackup)
            .map(VolumeRestore::getName)
            .toList());
    accept(VolumeRestores.freeze(steps()));
    install();
    assertWaits("db", "volume new is gone");
    accept(VolumeControl.resolve("new", b));
    assertRunOn(b, "db");
  }

  private void enableWithGroup() {
    cluster.submit(writing(DB, "log"));
    cluster.run();
    report(a, "log", VolumeMark.newBuilder().setDataId(8).setGeneration(3).build());
    enable();
  }

  /** Starts a restore, whose node then installs only the first volume. */
  private void installHalf(NodeId node) {
    accept(restore(node.value()));
    accept(VolumeRestores.freeze(steps()));
    report(node, "data", operation().getWork().getRestores(0).getMark());
  }

  /** Returns the node on which the tasks had started empty, and that has half of the backup. */
  private NodeId installHalfAfterFailover() {
    cluster.rescheduleAfter("5m");
    enableWithGroup();
    lose(a);
    pass(Duration.ofHours(1));
    NodeId node = task("db").node();
    installHalf(node);
    return node;
  }

  private void assertRestoresGroupOn(NodeId node) {
    accept(restore(node.value()));
    assertEquals(
        List.of("data", "log"),
        operation().getWork().getRestoresList().stream()
            .filter(VolumeRestore::hasBackup)
            .map(VolumeRestore::getName)
            .toList());
    accept(VolumeRestores.freeze(steps()));
    install();
    assertRunOn(node, "db");
  }

  @ParameterizedTest
  @ValueSource(strings = {"error", "cancel", "down"})
  void halfInstalledGroupHoldsItsTasksUntilTheRestoreIsRepeated(String fault) {
    NodeId node = installHalfAfterFailover();
    if (fault.equals("cancel")) {
      assertContains("cannot cancel the restore", refusal(VolumeControl.cancel("data", node)));
    } else if (fault.equals("down")) {
      lose(node);
      cluster.state(node, Node.State.READY);
    }
    assertRunOn(NodeId.NONE, "db");
    accept(steps().fail(fault));
    accept(VolumeControl.resolve("log", NodeId.NONE));

    String remedy = "swarm volume restore data --node " + cluster.node(node).name();
    assertContains(remedy, operation().getMessage());
    assertWaits("db", remedy);
    assertContains(remedy, Diagnoses.of(cluster).problems().toString());
    assertContains(remedy, refusal(BackupControl.disable()));
    assertContains(remedy, refusal(new VolumeControl("data", node).move(node("d"))));
    VolumeControl copy = new VolumeControl("data", node);
    assertContains(remedy, copy.refusalOfExport(cluster.snapshot()).orElseThrow().message());
    assertContains(remedy, copy.refusalOfSync(cluster.snapshot()).orElseThrow().message());
    assertContains(remedy, backUp().getMessage());

    assertRestoresGroupOn(node);
    assertEquals(Phase.DONE, backUp().getPhase());
  }

  @Test
  void failedInstallOfAPerNodeVolumeHoldsItsTasks() {
    cluster.submit(ofKind(DB, "per-node"));
    cluster.run();
    enable();
    accept(restore(a.value()));
    accept(VolumeRestores.freeze(steps()));
    accept(steps().fail("the disk is full"));
    assertWaits("db", "the restore of volume data is unfinished");

    accept(restore(a.value()));
    accept(VolumeRestores.freeze(steps()));
    install();
    assertRunOn(a, "db");
  }

  @Test
  void halfInstalledGroupOfALostNodeCanBeRestoredElsewhere() {
    lose(installHalfAfterFailover());
    accept(steps().fail("the node is Down"));
    assertRestoresGroupOn(node("d"));
  }

  @Test
  void operatorCanAcceptEachVolumeOfAHalfInstalledGroup() {
    NodeId node = installHalfAfterFailover();
    accept(steps().fail("the disk is full"));
    accept(VolumeControl.resolve("data", node));
    assertWaits("db", "the restore of volume log is unfinished");
    accept(VolumeControl.resolve("log", node));
    assertRunOn(node, "db");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void halfInstalledGroupStaysHeldWhenItSucceedsARemovedNode(boolean repeats) {
    enableWithGroup();
    lose(a);
    installHalf(b);
    accept(steps().fail("the disk is full"));
    remove(a);
    assertWaits("db", "is unfinished");
    if (repeats) {
      assertRestoresGroupOn(b);
    } else {
      accept(VolumeControl.resolve("data", b));
      accept(VolumeControl.resolve("log", b));
      assertRunOn(b, "db");
    }
  }

  private void remove(NodeId node) {
    accept((draft, context) ->
        Verdict.accept(
            NodeControl.removal(cluster.node(node), draft, context.now()), after -> after));
  }

  private VolumeInventory.Builder diskOf(NodeId node) {
    VolumeInventory.Builder disk = VolumeInventory.newBuilder();
    Volumes.on(cluster.snapshot(), node).forEach(copy -> disk.putMarks(copy.name(), copy.mark()));
    return disk;
  }

  private NodeId joinWith(String name, VolumeInventory.Builder disk) {
    NodeId node = node(name);
    accept(InventoryControl.record(node, disk.build()));
    return node;
  }

  private boolean isHeld(NodeId node) {
    return UnfinishedInstalls.find(cluster.snapshot(), "data", node).isPresent();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void halfInstalledGroupStaysHeldWhenItsNodeRejoinsUnderANewId(boolean repeats) {
    NodeId old = installHalfAfterFailover();
    report(old, "log", VolumeMark.newBuilder().setDataId(8).setGeneration(9).setBranch(9).build());
    accept(steps().fail("the disk is full"));
    lose(old);
    NodeId again = joinWith("again", diskOf(old));
    assertTrue(isHeld(old), "the new node may have a copy of the disk");
    remove(old);
    assertWaits("db", "swarm volume restore data --node again");
    if (repeats) {
      assertRestoresGroupOn(again);
    } else {
      accept(VolumeControl.resolve("data", again));
      accept(VolumeControl.resolve("log", again));
      assertRunOn(again, "db");
    }
    assertFalse(isHeld(joinWith("third", diskOf(again))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"replaced", "installed"})
  void holdOfARemovedNodeOutlastsOtherRestoresAndFollowsOnlyItsDisk(String progress) {
    cluster.submit(ofKind(DB, "per-node"));
    cluster.run();
    enable();
    accept(restore(a.value()));
    accept(VolumeRestores.freeze(steps()));
    VolumeMark mark =
        UnfinishedInstalls.marked(cluster.snapshot(), operation().getWork().getRestoresList())
            .getFirst()
            .getMark();
    VolumeInventory.Builder disk =
        diskOf(a)
            .putMarks(
                "data",
                progress.equals("replaced")
                    ? VolumeMark.newBuilder().setUnfinished(mark.getUnfinished()).build()
                    : mark);
    accept(steps().fail("the disk is full"));
    pass(Duration.ofMinutes(1));
    accept(restore(a.value()));
    accept(VolumeRestores.freeze(steps()));
    lose(a);
    accept(steps().fail("the node is Down"));
    remove(a);
    accept(
        CONTROL.restoreVolume(
            RestoreVolumeRequest.newBuilder().setName("data").setNewName("copy").build()));
    accept(VolumeRestores.freeze(steps()));
    install();

    VolumeMark older = VolumeMark.newBuilder().setDataId(7).setGeneration(1).build();
    assertFalse(isHeld(joinWith("other", VolumeInventory.newBuilder().putMarks("data", older))));
    assertTrue(isHeld(joinWith("again", disk)));
  }

  @Test
  void holdOfAWholeRestoreFollowsTheVolumesThatWereInstalled() throws RejectedException {
    enableWithGroup();
    loseAll(ContinueRestoreRequest.newBuilder().setNodes(1));
    NodeId x = node("x");
    replaceNodes();
    accept(
        VolumeRestores.installed(
            steps(), List.of(operation().getWork().getRestores(1)), List.of()));
    accept(steps().fail("the disk is full"));
    accept(FINISH);
    lose(x);
    joinWith("again", diskOf(x));
    remove(x);
    assertWaits("db", "swarm volume restore data --node again");
  }

  @Test
  void otherDataOnANewNodeDoesNotCompleteAHalfInstalledGroup() throws RejectedException {
    enableWithGroup();
    loseAll(ContinueRestoreRequest.newBuilder().setNodes(1));
    NodeId x = node("x");
    replaceNodes();
    accept(
        VolumeRestores.installed(
            steps(), List.of(operation().getWork().getRestores(1)), List.of()));
    report(x, "data", VolumeMark.newBuilder().setDataId(7).setGeneration(1).build());
    accept(steps().fail("the disk is full"));
    accept(FINISH);
    assertWaits("db", "swarm volume restore data --node x");

    accept(restore("x"));
    accept(VolumeRestores.freeze(steps()));
    install();
    assertRunOn(x, "db");
  }

  @Test
  void drainedNodeIsNoDestinationAndARestoreReplacesARunningBackup() {
    enable();
    cluster.availability(b, Availability.DRAIN);
    assertContains("drained", refusal(restore("b")));
    String backup = cluster.accept(CONTROL.run(RunBackupRequest.getDefaultInstance())).getId();
    accept(restore(""));
    assertEquals(
        Phase.FAILED, BackupCatalog.operation(cluster.snapshot(), backup).orElseThrow().getPhase());
    assertContains(
        "cancels the backup",
        BackupCatalog.running(cluster.snapshot()).orElseThrow().getNotesList().toString());
  }

  /** Restores the last backup's state, and takes the steps until the restore waits for nodes. */
  @Test
  void newNodesInheritLabelsAndVolumesAndConstraintsAreExplained() throws RejectedException {
    cluster.label(a, "disk", "ssd");
    cluster.submit(
        ServiceSpecFixtures.with(
            replicated("web", 1),
            spec ->
                spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==b")));
    enable();
    loseAll(ContinueRestoreRequest.newBuilder().putNodeMap("a", "z").putNodeMap("b", "y"));
    node("x");
    node("y");
    assertContains("2 of 3", SwarmRecovery.awaited(cluster.snapshot(), operation()).orElseThrow());
    assertContains("--nodes", refusal(FINISH));
    NodeId z = node("z");
    replaceNodes();
    assertContains(
        "--constraint-rm 'node.hostname==b' --constraint-add 'node.hostname==y' web", notes());
    assertEquals("ssd", cluster.node(z).spec().getAnnotations().getLabelsOrThrow("disk"));
    assertFalse(cluster.snapshot().nodes().contains(a));
    installAndResume();
    assertRunOn(z, "db");
    assertFalse(problems().contains("Volume"), problems());
    assertEquals(
        operation().getId(),
        cluster
            .accept(CONTROL.continueRestore(ContinueRestoreRequest.getDefaultInstance()))
            .getId());
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void nodeThatAsksForReadmissionIsReplacedOnlyIfTheOwnerMapsIt(boolean mapped)
      throws RejectedException {
    enable();
    var request = ContinueRestoreRequest.newBuilder().setNodes(1);
    loseAll(mapped ? request.putNodeMap("a", "x") : request);
    var _ = node("x");
    NodeId late = new NodeId("late");
    accept(ReadmissionGate.recordRequest(late, "a", "10.0.0.9"));

    Optional<String> awaited = SwarmRecovery.awaited(cluster.snapshot(), operation());
    if (mapped) {
      assertEquals(Optional.empty(), awaited);
      replaceNodes();
      assertFalse(cluster.snapshot().nodes().contains(late));
      assertFalse(cluster.snapshot().nodes().stream().anyMatch(ReadmissionGate::refuses));
    } else {
      assertContains("waiting for a (late at 10.0.0.9)", awaited.orElseThrow());
    }
  }

  @Test
  void failedRestoreCanBeRepeatedOrFinishedAndNoTaskStartsWithoutItsData()
      throws RejectedException {
    enable();
    loseAll(ContinueRestoreRequest.newBuilder().setNodes(1));
    NodeId x = node("x");
    replaceNodes();
    accept(steps().fail("the store is unreachable"));
    accept(CONTROL.continueRestore(ContinueRestoreRequest.getDefaultInstance()));
    assertEquals("data", operation().getWork().getRestores(0).getName());
    accept(steps().fail("the store is unreachable"));
    accept(FINISH);
    assertWaits("db", "swarm volume restore data");
    accept(restore(""));
    accept(VolumeRestores.freeze(steps()));
    install();
    assertRunOn(x, "db");
  }

  @Test
  void survivingNodeKeepsItsNewerData() throws RejectedException {
    enable();
    loseAll(ContinueRestoreRequest.newBuilder().setNodes(2));
    cluster.state(a, Node.State.READY);
    node("x");
    replaceNodes();
    assertEquals(List.of(), operation().getWork().getRestoresList());
    installAndResume();
    assertRunOn(a, "db");
  }

  @ParameterizedTest
  @CsvSource({
    "7, 3, 0, 0",
    "7, 9, 0, 0",
    "7, 1, 0, 0",
    "7, 9, 9, 0",
    "7, 9, 0, 10",
    "8, 9, 0, 0",
    "8, 0, 0, 0"
  })
  void newNodeGetsTheBackupWhateverItsDiskHas(long id, long generation, long branch, long sent)
      throws RejectedException {
    enable();
    loseAll(ContinueRestoreRequest.newBuilder().setNodes(1));
    NodeId x = node("x");
    report(
        x,
        "data",
        VolumeMark.newBuilder()
            .setDataId(id)
            .setGeneration(generation)
            .setBranch(branch)
            .setSent(sent)
            .build());
    replaceNodes();

    assertEquals(List.of(x), destinations());
    assertEquals(List.of(), LeftoverVolumes.of(cluster.snapshot(), operation()));
    installAndResume();
    assertRunOn(x, "db");
  }

  private List<NodeId> destinations() {
    return operation().getWork().getRestoresList().stream()
        .map(one -> new NodeId(one.getNodeId()))
        .toList();
  }

  @Test
  void unsavedVolumeOfARejoinedDockerEngineIsNotCalledGone() throws RejectedException {
    cluster.runtimes(a);
    enable();
    loseAll(ContinueRestoreRequest.newBuilder().setNodes(1));
    NodeId engine = cluster.node("x");
    replaceNodes();
    assertContains("with any data that the node has", notes());
    installAndResume();

    assertWaits("db", "volume data cannot be verified");
    accept(VolumeControl.resolve("data", engine));
    assertRunOn(engine, "db");
  }

  @Test
  void taskOfANodeThatIsAwaitedAfterARestoreDoesNotCountAsRunning() {
    cluster.restore(cluster.snapshot(), new NodeId("manager"));
    cluster.accept(FINISH);
    ServiceProgressRequest request =
        ServiceProgressRequest.newBuilder().setServiceId(service("db").id().value()).build();

    assertEquals(TaskState.RUNNING, task("db").state());
    assertEquals(
        0,
        ServiceConvergence.of(cluster.snapshot(), request, cluster.now()).orElseThrow().getDone());
  }

  @Test
  void taskStartsAfterAWholeRestoreWithoutTheVolumeThatIsNotBackedUp() throws RejectedException {
    cluster.submit(labelled(writing(DB, "cache"), "off"));
    cluster.run();
    NodeId successor = restoreOnOneNode();

    assertContains("Volume cache is not backed up, so it starts empty", notes());
    assertRunOn(successor, "db");
  }

  @Test
  void lostNodeCannotBeRemovedBeforeTheRestoreHasReplacedIt() throws RejectedException {
    enable();
    loseAll(ContinueRestoreRequest.newBuilder().setNodes(1));
    NodeId successor = node("x");
    RemoveNodeRequest removal =
        RemoveNodeRequest.newBuilder().setNodeId(a.value()).setForce(true).build();

    assertContains("its data would not be restored", refusal(NodeControl.remove(removal)));
    accept(SwarmRecovery.mapNodes(steps()));
    assertContains("its data would not be restored", refusal(NodeControl.remove(removal)));

    replaceNodes();
    installAndResume();
    assertFalse(cluster.snapshot().nodes().contains(a));
    assertRunOn(successor, "db");
  }

  /** Backs up the swarm, loses it, and restores it on one new node. */
  private NodeId restoreOnOneNode() throws RejectedException {
    enable();
    return loseAllForOneNode();
  }

  private NodeId loseAllForOneNode() throws RejectedException {
    loseAll(ContinueRestoreRequest.newBuilder().setNodes(1));
    NodeId successor = node("x");
    replaceNodes();
    installAndResume();
    return successor;
  }

  @ParameterizedTest
  @ValueSource(strings = {"cache", "cache-{{.Node.Hostname}}", "cache-{{.Task.Slot}}"})
  void replicasStartAfterAWholeRestoreWithoutTheirVolumesThatAreNotBackedUp(String source)
      throws RejectedException {
    cluster.submit(labelled(volume(replicated("web", 3), source), "off"));
    cluster.run();
    NodeId successor = restoreOnOneNode();

    assertContains("is not backed up, so it starts empty", notes());
    assertRunOn(successor, "web");
  }

  @Test
  void replicasStartOnASurvivorThatHasItsOwnCopyOfAVolumeThatIsNotBackedUp()
      throws RejectedException {
    cluster.submit(labelled(volume(replicated("web", 3), "cache"), "off"));
    cluster.run();
    enable();
    loseAll(ContinueRestoreRequest.newBuilder().setNodes(1));
    cluster.state(b, Node.State.READY);
    replaceNodes();
    installAndResume();

    assertFalse(notes().contains("--as NAME cache"), notes());
    assertRunOn(b, "web");
  }

  @Test
  void replicaWaitsIfItsNeverSavedCopyHasNoRoomOnTheSuccessor() throws RejectedException {
    enable();
    cluster.submit(volume(replicated("web", 3), "files"));
    cluster.run();
    backUpWithout("files");
    NodeId successor = loseAllForOneNode();

    assertFalse(notes().contains("--as NAME files"), notes());
    assertRunOn(NodeId.NONE, "web");
    assertContains("'swarm volume resolve files'", problems());
    accept(VolumeControl.resolve("files", NodeId.NONE));
    accept(VolumeControl.resolve("files", successor));
    assertRunOn(successor, "web");
  }

  /** Takes a backup that fails for one volume, and saves no other. */
  private void backUpWithout(String name) {
    accept(CONTROL.run(RunBackupRequest.getDefaultInstance()));
    List<VolumeBackup> copies =
        BackupCoverage.groups(cluster.snapshot()).stream()
            .flatMap(List::stream)
            .filter(copy -> copy.getName().equals(name))
            .toList();
    accept(steps().volumesSaved(BackupCoverage.failed(copies, "the disk does not answer")));
    saveState(cluster.now());
  }

  @Test
  void taskWaitsAfterAWholeRestoreForAVolumeThatWasNeverSaved() throws RejectedException {
    enable();
    cluster.submit(volume(replicated("late", 1), "files"));
    cluster.run();
    backUpWithout("files");
    assertWaitsUntilResolved(loseAllForOneNode(), "late", "files");
  }

  private void assertWaitsUntilResolved(NodeId successor, String service, String volume) {
    assertContains("Volume %s has no backup, so its tasks wait".formatted(volume), notes());
    assertContains("'swarm volume resolve --keep x %s'".formatted(volume), notes());
    assertWaits(service, volume);
    accept(VolumeControl.resolve(volume, successor));
    assertRunOn(successor, service);
  }

  /** Assigns a service's task, and saves the state before its node has reported a start. */
  private void backUpBeforeTheFirstReport(ServiceSpec spec) {
    enable();
    accept(CONTROL.run(RunBackupRequest.getDefaultInstance()));
    accept(steps().volumesSaved(List.of()));
    cluster.service(spec);
    cluster.settle();
    assertTrue(task("late").occupiesNode());
    assertEquals(List.of(), Volumes.named(cluster.snapshot(), "files"));
    saveState(cluster.now());
  }

  @Test
  void taskWaitsAfterAWholeRestoreForAVolumeThatItMayHaveWritten() throws RejectedException {
    backUpBeforeTheFirstReport(volume(replicated("late", 1), "files"));
    assertWaitsUntilResolved(loseAllForOneNode(), "late", "files");
  }

  @Test
  void taskStartsAfterAWholeRestoreIfItMayOnlyHaveWrittenAVolumeThatIsNotBackedUp()
      throws RejectedException {
    backUpBeforeTheFirstReport(labelled(volume(replicated("late", 1), "files"), "off"));
    NodeId successor = loseAllForOneNode();

    assertContains("Volume files is not backed up, so it starts empty", notes());
    assertRunOn(successor, "late");
  }

  @ParameterizedTest
  @EnumSource
  void taskStartsAfterAWholeRestoreWithoutTheHostPathThatIsNotBackedUp(HostPathBackupTest.Way way)
      throws RejectedException {
    cluster.submit(label(way.spec(), BackupPathsLabel.KEY, "/srv/shop/data=off"));
    survey(HostPathContent.PATH_MISSING);
    assertEquals(TaskState.RUNNING, task("pg").state());
    NodeId successor = restoreOnOneNode();

    assertContains("Host path /srv/shop/data is not backed up, so its tasks use", notes());
    assertRunOn(successor, "pg");
  }

  @Test
  void taskStartsAfterAWholeRestoreWithoutTheBoundVolumeThatIsNotBackedUp()
      throws RejectedException {
    cluster.submit(labelled(HostPathBackupTest.Way.BOUND_VOLUME.spec(), "off"));
    cluster.run();
    assertRunOn(restoreOnOneNode(), "pg");
  }

  /** Starts a service whose task writes an anonymous volume, and returns the volume's name. */
  private String writeAnonymousVolume(ServiceSpec spec) {
    cluster.submit(spec);
    cluster.run();
    Task task = task("app");
    String name = "1".repeat(64);
    VolumeInventory.Builder disk = VolumeInventory.newBuilder();
    Volumes.on(cluster.snapshot(), task.node())
        .forEach(copy -> disk.putMarks(copy.name(), copy.mark()));
    disk.putMarks(name, VolumeMark.newBuilder().setDataId(9).build())
        .addAnonymousBuilder()
        .setName(name)
        .setTarget("/files")
        .setTaskId(task.id().value())
        .setServiceId(task.serviceId().value())
        .setNodeId(task.node().value());
    accept(InventoryControl.record(task.node(), disk.build()));
    assertTrue(AnonymousVolumeRule.hasKeptVolumes(service("app")));
    return name;
  }

  @Test
  void wholeRestoreInstallsAnAnonymousVolume() throws RejectedException {
    String name = writeAnonymousVolume(replicated("app", 1));
    NodeId successor = restoreOnOneNode();

    assertContains("Restoring volume " + name + " on node x", notes());
    assertRunOn(successor, "app");
  }

  @Test
  void taskWaitsAfterAWholeRestoreForAnAnonymousVolumeThatWasNeverSaved() throws RejectedException {
    enable();
    String name = writeAnonymousVolume(replicated("app", 1));
    backUpWithout(name);
    assertWaitsUntilResolved(loseAllForOneNode(), "app", name);
  }

  @Test
  void taskStartsAfterAWholeRestoreWithoutTheAnonymousVolumeThatIsNotBackedUp()
      throws RejectedException {
    ServiceSpec anonymous =
        lastMount(volume(replicated("app", 1), ""), mount -> mount.setTarget("/files"));
    String name = writeAnonymousVolume(labelled(anonymous, "off"));
    NodeId successor = restoreOnOneNode();

    assertContains("Volume " + name + " is not backed up, so it starts empty", notes());
    assertRunOn(successor, "app");
  }

  @Test
  void newNodesMoveAsideEveryMountedVolumeThatGetsNoBackup() throws RejectedException {
    cluster.submit(labelled(writing(DB, "cache"), "off"));
    cluster.submit(volume(replicated("late", 0), "late-{{.Task.Slot}}"));
    cluster.run();
    enable();
    loseAll(ContinueRestoreRequest.newBuilder().putNodeMap("a", "x"));
    cluster.state(b, Node.State.READY);
    node("x");
    node("y");
    featureLevel(node("z"), FeatureLevel.MINIMUM - 1);
    replaceNodes();

    assertEquals(
        List.of(List.of("cache", "late-1"), List.of("cache", "data", "late-1")),
        LeftoverVolumes.of(cluster.snapshot(), operation()).stream()
            .map(volumes -> volumes.stream().map(VolumeRestore::getName).toList())
            .toList());
    assertContains("Node z runs no current Swarm daemon", notes());
  }

  @ParameterizedTest
  @CsvSource({"9, 0, true", "9, 9, false", "3, 0, false"})
  void survivorThatJoinedAfterTheBackupKeepsOnlyAContinuation(
      long generation, long branch, boolean continues) throws RejectedException {
    enable();
    NodeDescription description =
        cluster.node(b).description().toBuilder().setHostname("late").build();
    loseAll(ContinueRestoreRequest.newBuilder().setNodes(2));
    NodeId late = new NodeId("late");
    accept(ReadmissionGate.recordRequest(late, "late", "10.0.0.9"));
    cluster.accept((draft, context) -> Readmission.grant(draft, late, context.now()));
    accept(NodeDecisions.register(late, description, "10.0.0.9"));
    report(
        late,
        "data",
        VolumeMark.newBuilder().setDataId(7).setGeneration(generation).setBranch(branch).build());
    NodeId x = node("x");
    replaceNodes();

    assertEquals(continues ? List.of() : List.of(x), destinations());
    installAndResume();
    assertRunOn(continues ? late : x, "db");
  }

  @Test
  void survivorThatHasLostAVolumeGetsTheBackupOfItsGroup() throws RejectedException {
    enableWithGroup();
    loseAll(ContinueRestoreRequest.newBuilder().setNodes(1));
    cluster.state(a, Node.State.READY);
    accept(InventoryControl.record(a, diskOf(a).removeMarks("data").build()));
    replaceNodes();

    assertEquals(List.of(a, a), destinations());
    installAndResume();
    assertRunOn(a, "db");
  }

  @Test
  void acceptanceOfAnUnfinishedMarkOutlastsReportsButCoversNoLaterRestore() {
    VolumeMark.Builder mark = VolumeMark.newBuilder().setDataId(7).setGeneration(3);
    report(a, "data", mark.setUnfinished(5).build());
    assertWaits("db", "is unfinished");

    accept(VolumeControl.resolve("data", a));
    report(a, "data", mark.build());
    assertRunOn(a, "db");
    assertEquals(
        5, VolumeMarks.claims(cluster.snapshot(), task("db")).getFirst().getAcceptsUnfinished());

    report(a, "data", mark.setUnfinished(6).build());
    assertWaits("db", "is unfinished");
    report(a, "data", mark.clearUnfinished().build());
    assertRunOn(a, "db");
  }

  @Test
  void olderNodeIsNotAskedToMarkAnUnfinishedRestore() {
    enableWithGroup();
    accept(restore(""));
    featureLevel(a, FeatureLevel.MINIMUM - 1);

    List<VolumeRestore> restores = operation().getWork().getRestoresList();
    assertEquals(restores, UnfinishedInstalls.marked(cluster.snapshot(), restores));
  }

  @Test
  void volumeThatIsNamedAfterItsNodeGetsTheNewNodesName() throws RejectedException {
    cluster.submit(volume(replicated("cache", 1), "cache-{{.Node.Hostname}}"));
    cluster.run();
    enable();
    loseAll(ContinueRestoreRequest.newBuilder().setNodes(1));
    NodeId x = node("x");
    replaceNodes();
    installAndResume();
    assertRunOn(x, "cache");
    assertEquals(
        List.of("cache-x", "data"),
        Volumes.all(cluster.snapshot()).stream().map(NodeVolume::name).toList());
  }

  @ParameterizedTest
  @CsvSource({"true, x", "true, y", "false, x", "false, y"})
  void unusedVolumeOfTheSameNameNeverTakesThePlaceOfTheUsedOne(
      boolean usedFirst, String successorOfUnused) throws RejectedException {
    if (!usedFirst) {
      move(a, c);
      report(c, "data", VolumeMark.newBuilder().setDataId(7).setGeneration(99).build());
    }
    report(b, "data", VolumeMark.newBuilder().setDataId(8).build());
    enable();
    loseAll(
        ContinueRestoreRequest.newBuilder()
            .setNodes(2)
            .putNodeMap("a", "x")
            .putNodeMap("b", successorOfUnused)
            .putNodeMap("c", "x"));
    NodeId x = node("x");
    node("y");
    replaceNodes();
    installAndResume();
    assertRunOn(x, "db");
    assertEquals(7, Volumes.find(cluster.snapshot(), "data", x).orElseThrow().mark().getDataId());
    assertFalse(problems().contains("Volume"), problems());
  }

  @Test
  void restoredSwarmStillKnowsThatAVolumeLacksItsEarlierData() throws RejectedException {
    cluster.rescheduleAfter("5m");
    lose(a);
    pass(Duration.ofHours(1));
    report(
        task("db").node(),
        "data",
        VolumeMark.newBuilder().setDataId(7).setGeneration(99).setBranch(99).build());
    enable();
    loseAll(ContinueRestoreRequest.newBuilder().setNodes(1));
    NodeId x = node("x");
    replaceNodes();
    installAndResume();
    assertTrue(Volumes.find(cluster.snapshot(), "data", x).orElseThrow().isUnresolved());
  }

  @Test
  void restoreDoesNotWaitForTheTasksOfANodeThatIsLostWhileTheyStop() {
    cluster.submit(
        ServiceSpecFixtures.with(
            DB, spec -> spec.getAnnotationsBuilder().putLabels(RescheduleDelay.LABEL, "never")));
    enable();
    accept(restore("c"));
    cluster.accept(VolumeRestores.freeze(steps()));
    cluster.settle();
    assertFalse(VolumeRestores.isQuiet(cluster.snapshot(), operation().getId()));
    cluster.state(a, Node.State.DOWN);
    cluster.settle();
    assertTrue(VolumeRestores.isQuiet(cluster.snapshot(), operation().getId()));
    install();
    assertRunOn(c, "db");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "b"})
  void volumeRestoreIgnoresTheBackupOfAnUnusedVolumeOfTheSameName(String node) {
    report(b, "data", VolumeMark.newBuilder().setDataId(8).build());
    enable();
    lose(a);
    accept(restore(node));
    assertEquals(7, operation().getWork().getRestores(0).getBackup().getDataId());
  }

  @Test
  void requestForAnEarlierBackupIsNoRepetitionOfTheRestore() throws RejectedException {
    enable();
    Instant taken = cluster.now();
    loseAll(ContinueRestoreRequest.newBuilder());
    RecoveryKeys keys = BackupTargets.parse(recoveryFile);
    assertTrue(SwarmRecovery.isAttemptOf(cluster.snapshot(), keys, Instant.MAX));
    assertTrue(SwarmRecovery.isAttemptOf(cluster.snapshot(), keys, taken));
    assertFalse(SwarmRecovery.isAttemptOf(cluster.snapshot(), keys, taken.minusSeconds(1)));
  }

  private static Decision<?> enabling(String bucket, String file) {
    return CONTROL.enable(
        request("s3:https://store/" + bucket).setRecoveryFile(file).build(), FRESH);
  }

  @Test
  void restoredSwarmNeverWritesToTheOriginalRepository() throws RejectedException {
    restoreOnOneNode();
    assertTrue(BackupControl.due(cluster.snapshot()).isEmpty());
    assertContains("new repository", refusal(CONTROL.run(RunBackupRequest.getDefaultInstance())));
    assertContains("new repository", refusal(enabling("bucket", "")));
    accept(BackupControl.disable());
    assertContains("new repository", refusal(enabling("bucket", recoveryFile)));
    accept(enabling("second", ""));
    save();
    assertContains("new repository", refusal(enabling("bucket", recoveryFile)));
  }

  @Test
  void restoredSwarmHasAProblemUntilItHasItsOwnRepository() throws RejectedException {
    restoreOnOneNode();
    pass(Duration.ofDays(3));
    accept(enabling("second", ""));
    accept(steps().fail("the store is unreachable"));
    assertContains("BackupFailed run 'swarm backup enable'", problems());
    assertFalse(problems().contains("swarm backup run"), problems());
    repository.clear();
    String file =
        cluster
            .accept(CONTROL.enable(request("s3:https://store/second").build(), FRESH))
            .getRecoveryFile();
    save();
    assertEquals(Phase.DONE, backUp().getPhase());
    assertFalse(problems().contains("Backup"), problems());
    assertTrue(BackupControl.due(cluster.snapshot()).isPresent());
    accept(enabling("second", file));
  }

  @Test
  void volumeRestoreAvoidsNodesWithAnOlderDaemon() {
    enable();
    lose(a);
    featureLevel(b, FeatureLevel.MINIMUM - 1);
    featureLevel(c, FeatureLevel.MINIMUM - 1);
    assertContains("upgrade", refusal(restore("b")));
    assertContains("no node is available", refusal(restore("")));
    NodeId z = node("z");
    accept(restore(""));
    assertEquals(z.value(), operation().getWork().getRestores(0).getNodeId());
  }

  @Test
  void wholeRestoreAvoidsNodesWithAnOlderDaemon() throws RejectedException {
    enable();
    loseAll(ContinueRestoreRequest.newBuilder().setNodes(2));
    featureLevel(node("x"), FeatureLevel.MINIMUM - 1);
    NodeId y = node("y");
    replaceNodes();
    installAndResume();
    assertRunOn(y, "db");
  }
}
