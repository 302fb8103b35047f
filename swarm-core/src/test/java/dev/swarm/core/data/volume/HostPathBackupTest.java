package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.node.Restoration;
import dev.swarm.core.control.node.Returned;
import dev.swarm.core.control.service.ProjectControl;
import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.spec.BackupPathsLabel;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.operation.backup.BackupCatalog;
import dev.swarm.core.operation.backup.BackupCoverage;
import dev.swarm.core.operation.backup.BackupGaps;
import dev.swarm.core.operation.backup.BackupReport;
import dev.swarm.core.operation.backup.BackupStop;
import dev.swarm.core.operation.backup.ChoiceBackups;
import dev.swarm.core.operation.backup.PathConflicts;
import dev.swarm.core.operation.backup.SwarmRecovery;
import dev.swarm.core.operation.backup.VolumeRestores;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.BackupData;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.BackupSettings;
import dev.swarm.v1.ContinueRestoreRequest;
import dev.swarm.v1.EnableBackupsRequest;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import dev.swarm.v1.UnsavedData;
import dev.swarm.v1.UpdateProjectRequest;
import dev.swarm.v1.VolumeBackup;
import dev.swarm.v1.VolumeBackup.Mode;
import dev.swarm.v1.VolumeMark;
import dev.swarm.v1.VolumeRestore;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Backs up and restores host paths. All services start on node a. */
class HostPathBackupTest extends BackupScenario {
  private static final String PATH = "/srv/shop/data";
  private static final ServiceSpec PLAIN = mounting(replicated("pg", 1), PATH);

  /** The ways in which a service keeps data in a path. */
  enum Way {
    BIND_MOUNT,
    PROJECT,
    BOUND_VOLUME;

    ServiceSpec spec() {
      return switch (this) {
        case BIND_MOUNT -> PLAIN;
        case PROJECT -> label(label(PLAIN, ProjectLabels.PROJECT, "true"), StackLabel.KEY, "shop");
        case BOUND_VOLUME ->
            lastMount(
                writing(replicated("pg", 1), "bound"),
                mount ->
                    mount
                        .getVolumeOptionsBuilder()
                        .getDriverConfigBuilder()
                        .putOptions("o", "bind")
                        .putOptions("device", PATH + "/"));
      };
    }

    ServiceSpec saved() {
      return label(spec(), BackupPathsLabel.KEY, PATH);
    }
  }

  @ParameterizedTest
  @EnumSource
  void savedPathAndItsTasksGoToTheSuccessor(Way way) throws RejectedException {
    start(way.saved());
    enable();
    NodeId z = loseAllForThreeNodes();
    assertContains("Restoring host path " + PATH + " on node z", allNotes());
    installAndResume();
    assertTrue(status().getVolumesList().stream().allMatch(VolumeBackup::hasSnapshot));
    assertRunOn(z, "pg");
  }

  @ParameterizedTest
  @EnumSource
  void unsavedPathIsNamedAndItsTasksWaitForTheOperator(Way way) throws RejectedException {
    start(way.spec());
    shareFileSystem(a, "/srv");
    enable();
    assertContains("Not backed up: host path " + PATH + " on node a", allNotes());
    NodeId z = loseAllForThreeNodes();
    installAndResume();
    assertContains("swarm volume resolve " + PATH, allNotes());
    assertWaits("pg", PATH + " was not restored");
    assertContains("swarm volume resolve " + PATH, problems());
    accept(PathConflicts.resolve(PATH + "/", NodeId.NONE));
    assertRunOn(z, "pg");
  }

  @ParameterizedTest
  @EnumSource(names = {"BIND_MOUNT", "PROJECT"})
  void constraintCanFollowARestoreToTheSuccessor(Way way) throws RejectedException {
    start(constraint(way.saved(), "node.hostname==a"));
    enable();
    NodeId z = loseAllForThreeNodes();
    installAndResume();
    cluster.submit(constraint(way.saved(), "node.hostname==z"));
    assertRunOn(z, "pg");
  }

  @Test
  void emptiedPathIsAProblemAndKeepsItsLastFilesUntilItIsForgotten() {
    start(Way.BIND_MOUNT.saved());
    contents.setFiles(4);
    enable();
    String lastFiles =
        BackupCatalog.lastGood(cluster.snapshot(), PATH).orElseThrow().getSnapshot().getId();

    emptyVolumes.add(PATH);
    for (int month = 0; month < 9; month++) {
      pass(Duration.ofDays(31));
      backUp();
      assertContains(PATH + " on node a has become empty", allNotes());
      assertContains("--forget " + PATH, problems());
    }
    assertTrue(repository.containsKey(lastFiles));

    backUp(PATH);
    backUp();
    assertFalse(problems().contains("--forget"), problems());
    assertFalse(repository.containsKey(lastFiles));
  }

  @ParameterizedTest
  @EnumSource
  void emptiedPathIsAProblemAfterARestoreOnAnotherNode(Way way) {
    start(way.saved());
    contents.setFiles(4);
    enable();
    lose(a);
    beginRestore(PATH);
    install();
    cluster.run();

    contents.setFiles(1);
    backUp();
    assertContains("--forget " + PATH, problems());
  }

  @Test
  void restoreOfAnEmptiedPathUsesItsLastBackupWithFiles() {
    start(Way.BIND_MOUNT.saved());
    contents.setFiles(4);
    enable();
    contents.setFiles(1);
    backUp();

    beginRestore(PATH);

    assertEquals(4, operation().getWork().getRestores(0).getBackup().getSnapshot().getFiles());
  }

  @Test
  void restoreOfTheSwarmUsesAnEmptiedDataLastBackupWithFiles() throws RejectedException {
    start(Way.BIND_MOUNT.saved());
    contents.setFiles(4);
    enable();
    emptyVolumes.add(PATH);
    backUp();

    loseAllForThreeNodes();

    assertEquals(List.of(4L), filesToRestore());
  }

  @Test
  void unfinishedRestoreOfAPathIsRepeatedWithItsOwnBackup() {
    start(Way.BIND_MOUNT.saved());
    contents.setFiles(4);
    enable();
    RestoreVolumeRequest.Builder good =
        RestoreVolumeRequest.newBuilder().setName(PATH).setAt(Durations.toWire(cluster.now()));
    pass(Duration.ofDays(1));
    contents.setFiles(3);
    backUp();
    accept(CONTROL.restoreVolume(good.build()));
    accept(VolumeRestores.freeze(steps()));
    accept(steps().fail("the disk is full"));

    accept(CONTROL.restoreVolume(good.clearAt().setNode("a").build()));

    assertEquals(List.of(4L), filesToRestore());
  }

  private List<Long> filesToRestore() {
    return operation().getWork().getRestoresList().stream()
        .filter(restore -> restore.getName().equals(PATH))
        .map(restore -> restore.getBackup().getSnapshot().getFiles())
        .toList();
  }

  @Test
  void pathThatIsEmptiedOnSeveralNodesIsOneProblem() {
    cluster.submit(label(mounting(global("agent"), PATH), BackupPathsLabel.KEY, PATH));
    cluster.run();
    contents.setFiles(4);
    enable();
    emptyVolumes.add(PATH);
    backUp();

    assertContains(
        PATH + " on node a, b, c has become empty", Diagnoses.of(cluster).report().toString());
    assertEquals(1, problems().lines().filter(line -> line.contains("--forget")).count());
  }

  @ParameterizedTest
  @CsvSource({
    "BIND_MOUNT, false",
    "BIND_MOUNT, true",
    "PROJECT, false",
    "PROJECT, true",
    "BOUND_VOLUME, false",
    "BOUND_VOLUME, true"
  })
  void repeatedRestoreGivesARemovedNodesDataToAnother(Way way, boolean wasInstalled)
      throws RejectedException {
    start(way.saved());
    report(a, "unused", VolumeMark.newBuilder().setDataId(9).build());
    enable();
    NodeId z = loseAllForThreeNodes();
    if (wasInstalled) {
      install();
    }
    accept(steps().fail("a node is Down"));
    cluster.apply(new Change.RemoveNode(z));
    NodeId spare = node("spare");

    accept(CONTROL.continueRestore(ContinueRestoreRequest.getDefaultInstance()));
    accept(steps().advance(Phase.AWAITING_NODES));
    replaceNodes();

    assertEquals(
        List.of(PATH + " on spare", "data on spare", "unused on spare"),
        operation().getWork().getRestoresList().stream()
            .map(one -> one.getName() + " on " + one.getNodeId())
            .sorted()
            .toList());
    installAndResume();
    assertRunOn(spare, "pg", "db");
    assertFalse(problems().contains("Volume"), problems());
  }

  @Test
  void pathThatWasAlwaysEmptyOrHasFilesAgainIsNoProblem() {
    start(Way.BIND_MOUNT.saved());
    contents.setFiles(1);
    enable();
    List<Boolean> reported = new ArrayList<>();
    for (int files : List.of(1, 2, 1, 2)) {
      contents.setFiles(files);
      backUp();
      reported.add(problems().contains("--forget"));
    }
    assertEquals(List.of(false, false, true, false), reported);
  }

  @Test
  void pathThatIsSwitchedOffHoldsNothing() throws RejectedException {
    start(label(Way.PROJECT.spec(), BackupPathsLabel.KEY, "/srv, ./data=off"));
    enable();
    NodeId z = loseAllForThreeNodes();
    installAndResume();
    assertRunOn(z, "pg");
  }

  @ParameterizedTest
  @EnumSource
  void failedInstallHoldsTasksAndBackupsUntilItIsRepeated(Way way) {
    start(way.saved());
    enable();
    beginRestore(PATH);
    assertTrue(VolumeRestores.isQuiet(cluster.snapshot(), operation().getId()));
    accept(steps().fail("the disk is full"));
    assertWaits("pg", "is unfinished");
    assertContains("is unfinished", backUp().getMessage());
    beginRestore(way == Way.BOUND_VOLUME ? "bound" : PATH);
    install();
    assertRunOn(a, "pg");
  }

  @ParameterizedTest
  @CsvSource({"PROJECT,wal", "PROJECT," + PATH, "BIND_MOUNT," + PATH, "BOUND_VOLUME,wal"})
  void pathAndVolumeOfOneTaskAreSavedAndLeaveALostNodeTogether(Way way, String named) {
    start(writing(way.saved(), "wal"));
    enable();
    assertEquals(List.of(List.of("data"), List.of("wal", PATH)), groups());
    lose(a);
    beginRestore(named);
    List<VolumeRestore> restores = operation().getWork().getRestoresList();
    assertEquals(2, restores.size());
    install();
    NodeId refuge = new NodeId(restores.getFirst().getNodeId());
    assertRunOn(refuge, "pg");
    cluster.state(a, Node.State.READY);
    assertRunOn(refuge, "pg");
    assertContains("superseded", HeldPaths.obstacle(cluster.snapshot(), PATH, a).orElseThrow());
  }

  @ParameterizedTest
  @EnumSource
  void stoppedTaskReturnsToItsPath(Way way) {
    start(label(way.spec(), BackupPathsLabel.KEY, PATH + "=stop"));
    enable();
    accept(CONTROL.run(RunBackupRequest.getDefaultInstance()));
    BackupStop stop = new BackupStop(steps(), BackupCoverage.groups(cluster.snapshot()).getLast());
    accept(stop.begin());
    assertWaits("pg", "is being backed up");
    accept(stop.end());
    assertRunOn(a, "pg");
  }

  @Test
  void projectDirectoryIsSavedByDefaultAlsoWhileTheProjectIsDown() throws RejectedException {
    adopt(mounting(Way.PROJECT.spec(), "/var/log/shop"));
    enable();
    cluster.apply(new Change.RemoveService(service("pg").id()));
    assertEquals(List.of(List.of("data"), List.of(PATH)), groups());
    assertEquals(Phase.DONE, backUp().getPhase());
    NodeId z = loseAllForThreeNodes();
    installAndResume();
    assertEquals(
        z.value(), ProjectControl.find(cluster.snapshot(), "shop").getDirectory().getNodeId());
    cluster.submit(Way.PROJECT.spec());
    assertRunOn(z, "pg");
  }

  @Test
  void readOnlyPathOutlivesItsServiceUntilItIsForgotten() {
    start(lastMount(Way.BIND_MOUNT.saved(), mount -> mount.setReadonly(true)));
    enable();
    cluster.apply(new Change.RemoveService(service("pg").id()));
    assertEquals(Phase.DONE, backUp().getPhase());
    assertEquals(List.of(List.of("data"), List.of(PATH)), groups());
    assertEquals(Phase.DONE, backUp(PATH).getPhase());
    assertEquals(List.of(List.of("data")), groups());
  }

  @Test
  void settingsOfAnEarlierVersionSaveNoPathUntilTheOwnerOptsIn() {
    cluster.cluster(FeatureLevel.MINIMUM, 5);
    enable();
    BackupData.Builder old =
        BackupData.newBuilder().setPlan(BackupCatalog.plan(cluster.snapshot()));
    old.getPlanBuilder().getTargetBuilder().getSettingsBuilder().clearProjectPaths();
    cluster.apply(new Change.Put<>(StoredKinds.BACKUPS, new BackupObject(Meta.NONE, old.build())));
    adopt(Way.PROJECT.spec());
    enable();
    assertEquals(List.of(List.of("data")), groups());
    assertContains("--project-paths", status().getNotCoveredList().toString());
    accept(
        CONTROL.enable(
            EnableBackupsRequest.newBuilder()
                .setSettings(BackupSettings.newBuilder().setProjectPaths(true))
                .build(),
            FRESH));
    assertEquals(List.of(List.of("data"), List.of(PATH)), groups());
  }

  @Test
  void projectOnANetworkFileSystemStaysInTheBackupsThatHaveIt() {
    adopt(Way.PROJECT.spec());
    enable();
    shareFileSystem(a, "/srv");
    assertEquals(List.of(List.of("data"), List.of(PATH)), groups());
  }

  @Test
  void outerPathHasTheInnerOneAndItsSaferMode() {
    start(label(mounting(PLAIN, "/srv/shop"), BackupPathsLabel.KEY, "/srv=live," + PATH));
    assertEquals(List.of(List.of("data"), List.of("/srv/shop")), groups());
    assertEquals(
        Mode.PAUSE, BackupCoverage.groups(cluster.snapshot()).getLast().getFirst().getMode());
    enable();
    assertContains(
        "a part of /srv/shop",
        refusal(CONTROL.restoreVolume(RestoreVolumeRequest.newBuilder().setName(PATH).build())));
  }

  @Test
  void pathsOfTwoLostNodesAreNeverMerged() throws RejectedException {
    start(Way.BIND_MOUNT.saved());
    cluster.submit(label(mounting(replicated("other", 1), PATH), BackupPathsLabel.KEY, PATH));
    assertRunOn(b, "other");
    enable();
    loseAll(ContinueRestoreRequest.newBuilder().setNodes(1));
    NodeId x = node("x");
    replaceNodes();
    installAndResume();
    assertRunOn(x, "pg");
    assertWaits("other", "was not restored");
    NodeId y = node("y");
    accept(
        CONTROL.restoreVolume(
            RestoreVolumeRequest.newBuilder().setName(PATH).setFromNode(b.value()).build()));
    accept(VolumeRestores.freeze(steps()));
    install();
    assertRunOn(y, "other");
  }

  @ParameterizedTest
  @EnumSource(names = {"PATH_DATA", "PATH_MISSING"})
  void stateFileGivesThePathToTheSameMachineIfThatHasItsFiles(HostPathContent content) {
    adopt(Way.PROJECT.spec());
    cluster.restore(cluster.snapshot(), new NodeId("manager"));
    NodeId again = node("again");
    Node node = cluster.node(again);
    cluster.apply(
        new Change.PutNode(
            node.withDescription(node.description().toBuilder().setHostname("a").build())));
    survey(content);
    accept(FINISH);
    lose(a);
    if (content == HostPathContent.PATH_DATA) {
      assertRunOn(again, "pg");
    } else {
      assertWaits("pg", "was not restored");
    }
  }

  @Test
  void imageVolumeAndUnconfirmedImageAreNamed() {
    enable();
    accept(CONTROL.run(RunBackupRequest.getDefaultInstance()));
    accept(
        BackupGaps.record(
            steps(),
            List.of(UnsavedData.newBuilder().setService("load").setName("/cache").build())));
    String gaps = status().getNotCoveredList().toString();
    assertContains("service load writes its image's VOLUME at /cache", gaps);
    assertContains("may exist only on a node", gaps);
  }

  @ParameterizedTest
  @EnumSource
  void pathOfAReturningNodeConflictsUntilTheOperatorChooses(Way way) {
    start(way.saved());
    enable();
    lose(a);
    beginRestore(PATH);
    install();
    assertRunOn(c, "pg");
    cluster.state(a, Node.State.READY);
    assertContains("--keep a", problems());
    accept(PathConflicts.resolve(PATH, NodeId.NONE));
    assertRunOn(c, "pg");
    assertFalse(problems().contains("VolumeConflict"), problems());
    accept(PathConflicts.resolve(PATH, a));
    assertRunOn(a, "pg");
    assertFalse(problems().contains("VolumeConflict"), problems());
  }

  /** Saves the path on node a, restores it on node c, and saves it there. Node a then returns. */
  private void backUpBothCopies(Way way) {
    start(way.saved());
    enable();
    lose(a);
    beginRestore(PATH);
    install();
    assertRunOn(c, "pg");
    pass(Duration.ofHours(1));
    backUp();
    cluster.state(a, Node.State.READY);
  }

  private void assertRestoreIsFrom(NodeId node, RestoreVolumeRequest.Builder request) {
    accept(CONTROL.restoreVolume(request.setName(PATH).build()));
    assertEquals(node.value(), operation().getWork().getRestores(0).getBackup().getNodeId());
    accept(steps().fail("cancelled"));
  }

  @ParameterizedTest
  @EnumSource
  void restoreSkipsTheBackupOfARejectedPathUntilItIsChosenAgain(Way way) {
    backUpBothCopies(way);
    accept(PathConflicts.resolve(PATH, a));
    saveChoice();
    assertEquals(cluster.now().plusSeconds(60), Durations.toJava(status().getNextAt()));
    assertRunOn(a, "pg");
    assertRestoreIsFrom(a, RestoreVolumeRequest.newBuilder());

    accept(PathConflicts.resolve(PATH, c));
    saveChoice();
    assertRestoreIsFrom(c, RestoreVolumeRequest.newBuilder());
  }

  @Test
  void resolveDuringABackupRejectsItsSnapshotOfThePath() {
    start(Way.BIND_MOUNT.saved());
    enable();
    VolumeBackup.Builder saved =
        BackupReport.status(cluster.snapshot(), PATH).getVolumes(0).toBuilder();
    saved.setNodeId(c.value()).getSnapshotBuilder().setId("overtaken");
    lose(a);
    beginRestore(PATH);
    install();
    cluster.state(a, Node.State.READY);

    accept(CONTROL.run(RunBackupRequest.getDefaultInstance()));
    accept(PathConflicts.resolve(PATH, a));
    accept(steps().volumesSaved(List.of(saved.build())));
    accept(steps().stateSaved(cluster.now(), contents.setId("state").build(), List.of()));
    accept(steps().fail("the store does not answer"));
    assertRestoreIsFrom(a, RestoreVolumeRequest.newBuilder());
  }

  @ParameterizedTest
  @EnumSource
  void restoreOfTheSwarmKeepsTheChosenPath(Way way) throws RejectedException {
    backUpBothCopies(way);
    accept(PathConflicts.resolve(PATH + "/", a));
    assertTrue(ChoiceBackups.isBeingSaved(cluster.snapshot(), PATH + "/"));
    saveChoice();
    NodeId z = loseAllForThreeNodes();

    List<String> sources =
        operation().getWork().getRestoresList().stream()
            .filter(restore -> restore.getName().equals(PATH))
            .map(restore -> restore.getBackup().getNodeId())
            .toList();
    assertEquals(List.of(a.value()), sources);
    installAndResume();
    assertRunOn(z, "pg");
  }

  @Test
  void taskThatOnlyItsSupersededPathsNodeCanRunNamesTheWayBack() {
    ServiceSpec.Builder spec = Way.BIND_MOUNT.saved().toBuilder();
    spec.getTaskBuilder().getPlacementBuilder().addConstraints("node.hostname==a");
    start(spec.build());
    enable();
    lose(a);
    beginRestore(PATH);
    install();
    cluster.state(a, Node.State.READY);
    accept(PathConflicts.resolve(PATH, NodeId.NONE));
    pass(Duration.ofMinutes(1));

    assertContains("swarm volume resolve --keep a " + PATH, problems());
    accept(PathConflicts.resolve(PATH, a));
    assertRunOn(a, "pg");
  }

  @Test
  void restoreNamesASurvivorToWhichThePathHasMovedSinceTheBackup() throws RejectedException {
    start(Way.PROJECT.saved());
    enable();
    loseAll(ContinueRestoreRequest.newBuilder().setNodes(2).putNodeMap("a", "z"));
    cluster.state(b, Node.State.READY);
    node("z");
    replaceNodes();
    install();
    accept(steps().advance(Phase.RESUMING));
    Returned.Told later =
        new Returned.Told(new TaskId("later"), service("pg").id(), "pg", 999, 1, true, List.of());
    accept(SwarmRecovery.finishing(Restoration.finish(List.of(new Returned(b, List.of(later))))));
    assertContains("may have newer data on node b", allNotes());
    accept(PathConflicts.resolve(PATH, b));
    assertRunOn(b, "pg");
  }

  @ParameterizedTest
  @EnumSource(names = {"BIND_MOUNT", "PROJECT"})
  void volumeOfAStoppedServiceDoesNotMoveAwayFromItsHostPath(Way way) {
    ServiceSpec spec = writing(way.spec(), "wal");
    start(spec);
    cluster.submit(replicas(spec, 0));
    pass(Duration.ofMinutes(1));

    assertContains(
        "service pg also needs node a, which has host path " + PATH,
        refusal(new VolumeControl("wal", a).move(b)));
  }

  @Test
  void unsavedPathThatAllNodesUseNeverPreventsAVolumesRestore() {
    start(writing(PLAIN, "wal"));
    cluster.submit(mounting(global("agent"), PATH));
    enable();
    lose(a);
    beginRestore("wal");
    NodeId refuge = new NodeId(operation().getWork().getRestores(0).getNodeId());
    install();
    assertWaits("pg", "--leave-volumes a");
    cluster.drainWithoutData(a);
    assertRunOn(refuge, "pg");
    assertContains("host path " + PATH, allNotes());
  }

  private static ServiceSpec mounting(ServiceSpec spec, String path) {
    return lastMount(bind(spec, path), mount -> mount.setTarget(path));
  }

  /**
   * Backs up the project, moves its directory, backs it up again, and restores the first backup.
   */
  private List<String> restoreStackAfterAMove(Consumer<VolumeBackup.Builder> editFirstBackup) {
    adopt(writing(Way.PROJECT.spec(), "files"));
    enable();
    for (BackupObject stored : cluster.snapshot().table(StoredKinds.BACKUPS).values()) {
      if (stored.data().hasBackup()) {
        BackupData.Builder edited = stored.data().toBuilder();
        edited.getBackupBuilder().getVolumesBuilderList().forEach(editFirstBackup);
        cluster.apply(
            new Change.Put<>(StoredKinds.BACKUPS, new BackupObject(Meta.NONE, edited.build())));
      }
    }
    Instant beforeMove = cluster.now();
    cluster.apply(new Change.RemoveService(service("pg").id()));
    cluster.run();
    UpdateProjectRequest.Builder forget = UpdateProjectRequest.newBuilder().setStack("shop");
    accept(ProjectControl.update(forget.setForgetPaths(true).build()));
    ServiceSpec moved = lastMount(Way.PROJECT.spec(), mount -> mount.setSource("/data/shop/data"));
    adopt(writing(moved, "files"), "/data/shop");
    pass(Duration.ofHours(1));
    backUp();
    accept(
        CONTROL.restoreVolume(
            RestoreVolumeRequest.newBuilder()
                .setStack("shop")
                .setAt(Durations.toWire(beforeMove))
                .build()));
    return operation().getWork().getRestoresList().stream().map(VolumeRestore::getName).toList();
  }

  @Test
  void stackGetsItsPathsFromBeforeItsDirectoryMoved() {
    assertEquals(List.of("/data/shop/data", "files"), restoreStackAfterAMove(_ -> {}));
    assertContains("The path was then at " + PATH, allNotes());
    VolumeBackup former = BackupReport.status(cluster.snapshot(), PATH).getVolumesList().getLast();
    assertEquals(
        former.getSnapshot(), operation().getWork().getRestores(0).getBackup().getSnapshot());
    accept(VolumeRestores.freeze(steps()));
    install();
    assertRunOn(a, "pg");

    accept(CONTROL.restoreVolume(RestoreVolumeRequest.newBuilder().setName(PATH).build()));
    assertEquals(PATH, operation().getWork().getRestores(0).getName());
  }

  @Test
  void formerPathInABackupWithoutItsProjectIsNamed() {
    assertEquals(
        List.of("files"),
        restoreStackAfterAMove(saved -> saved.clearProject().clearPathInProject()));
    assertContains("--as NAME " + PATH, allNotes());
  }

  private void adopt(ServiceSpec spec) {
    adopt(spec, "/srv/shop");
  }

  private void adopt(ServiceSpec spec, String directory) {
    UpdateProjectRequest.Builder request = UpdateProjectRequest.newBuilder().setStack("shop");
    request.getDirectoryBuilder().setNodeId(a.value()).setPath(directory);
    accept(ProjectControl.update(request.build()));
    start(label(spec, ProjectLabels.NODE, a.value()));
  }

  private void start(ServiceSpec spec) {
    List.of(b, c).forEach(node -> cluster.availability(node, Availability.PAUSE));
    cluster.submit(spec);
    survey(HostPathContent.PATH_MISSING);
    assertRunOn(a, "pg");
    List.of(b, c).forEach(node -> cluster.availability(node, Availability.ACTIVE));
  }

  private void shareFileSystem(NodeId id, String mountPoint) {
    Node node = cluster.node(id);
    NodeDescription.Builder description = node.description().toBuilder();
    description.getEngineBuilder().putSharedMounts(mountPoint, true);
    cluster.apply(new Change.PutNode(node.withDescription(description.build())));
  }

  /** Returns the successor of node a. */
  private NodeId loseAllForThreeNodes() throws RejectedException {
    loseAll(ContinueRestoreRequest.newBuilder().putNodeMap("a", "z"));
    node("x");
    node("y");
    NodeId z = node("z");
    replaceNodes();
    return z;
  }

  private List<List<String>> groups() {
    return BackupCoverage.groups(cluster.snapshot()).stream()
        .map(group -> group.stream().map(VolumeBackup::getName).toList())
        .toList();
  }

  private String allNotes() {
    return String.join("\n", operation().getNotesList());
  }
}
