package dev.swarm.core.orchestration.move;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.cpus;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.State;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.VolumeOperation.Phase;
import dev.swarm.core.orchestration.drain.DrainControl;
import dev.swarm.core.orchestration.drain.DrainReport;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.DrainStatus;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateNodeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class VolumeMoveTest {
  private static final ServiceSpec DB = volume(cpus(replicated("db", 1), 2), "data");

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId source = node("source");
  private final ServiceId db = cluster.running(DB);
  private final NodeId target = node("target");
  private final VolumeControl data = new VolumeControl("data", source);

  private NodeId node(String name) {
    return Daemons.install(cluster, cluster.node(name));
  }

  private static List<Decision<Snapshot>> stepsOf(VolumeOperation move) {
    MoveSteps steps = MoveSteps.of(move);
    return List.of(steps.freeze(), steps.beginInstall(), steps.commit());
  }

  private void perform(List<Decision<Snapshot>> steps) {
    for (Decision<Snapshot> step : steps) {
      cluster.accept(step);
      cluster.run();
    }
  }

  private VolumeOperation onlyMove() {
    List<VolumeOperation> all = VolumeOperations.all(cluster.snapshot()).toList();
    assertEquals(1, all.size(), all::toString);
    return all.getFirst();
  }

  private List<NodeId> runsOn(ServiceId service) {
    return cluster.tasks(service).stream()
        .filter(task -> task.state() == TaskState.RUNNING)
        .map(Task::node)
        .toList();
  }

  private Optional<State> state(String name, NodeId node) {
    return Volumes.find(cluster.snapshot(), name, node).map(NodeVolume::state);
  }

  private void assertRefused(Decision<?> decision, String expected) {
    Snapshot now = cluster.snapshot();
    Verdict<?> verdict =
        decision.decide(now, new Decision.Context(cluster.now(), now.index() + 1, () -> "id"));
    String message =
        verdict instanceof Verdict.Rejected<?> rejected
            ? rejected.rejection().message()
            : "accepted";
    assertTrue(message.contains(expected), message);
  }

  @Test
  void taskRunsDuringTheCopyStopsForTheLastPassAndStartsOnTheDestination() {
    VolumeOperation move = cluster.accept(data.move(target));
    cluster.run();
    assertEquals(List.of(source), runsOn(db));
    assertEquals(move.id(), cluster.accept(data.move(target)).id());

    cluster.accept(MoveSteps.of(move).freeze());
    cluster.settle();
    assertRefused(MoveSteps.of(move).commit(), "a task still uses the volume");
    cluster.run();
    assertEquals(List.of(), runsOn(db));

    perform(stepsOf(move).subList(1, 3));
    assertEquals(List.of(target), runsOn(db));
    assertEquals(Phase.DONE, onlyMove().phase());
    assertEquals(Optional.of(State.LEFT_BEHIND), state("data", source));
    assertFalse(Volumes.find(cluster.snapshot(), "data", target).orElseThrow().isUnresolved());
    assertRefused(new VolumeControl("data", target).move(source), "swarm volume rm");
    assertRefused(data.move(node("third")), "not the current copy");

    cluster.advanceTime(VolumeMoveController.RETENTION);
    assertEquals(0, VolumeOperations.all(cluster.snapshot()).count());
  }

  enum Fault {
    ERROR,
    CANCEL,
    SOURCE_DOWN,
    DESTINATION_DOWN,
    NEW_LEADER
  }

  static Stream<Arguments> faults() {
    return Stream.of(Fault.values())
        .flatMap(fault -> Stream.of(0, 1, 2).map(done -> Arguments.of(fault, done)));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void faultBeforeTheCommitLeavesTheTaskOnTheSourceAndLateStepsAreRejected(Fault fault, int done) {
    VolumeOperation move = cluster.accept(data.move(target));
    List<Decision<Snapshot>> steps = stepsOf(move);
    perform(steps.subList(0, done));

    switch (fault) {
      case ERROR -> cluster.accept(MoveSteps.of(move).fail("the disk is full"));
      case CANCEL -> cluster.accept(VolumeControl.cancel("data", NodeId.NONE));
      case SOURCE_DOWN -> bounce(source);
      case DESTINATION_DOWN -> bounce(target);
      case NEW_LEADER -> {
        cluster.failOver();
        cluster.accept(MoveSteps.of(move).restart());
        cluster.accept(MoveSteps.of(move).fail("the old leader's late failure"));
      }
    }
    cluster.run();

    steps.forEach(late -> assertRefused(late, "has ended or was restarted"));
    assertEquals(List.of(source), runsOn(db));
    assertEquals(fault != Fault.NEW_LEADER, onlyMove().isUnsuccessful());
    assertEquals(Optional.of(State.CURRENT), state("data", source));
    assertEquals(Optional.of(State.INCOMPLETE).filter(state -> done == 2), state("data", target));

    perform(stepsOf(cluster.accept(data.move(target))));
    assertEquals(List.of(target), runsOn(db));
    assertEquals(Phase.DONE, onlyMove().phase());
  }

  private void bounce(NodeId node) {
    cluster.state(node, Node.State.DOWN);
    cluster.settle();
    cluster.state(node, Node.State.READY);
  }

  @Test
  void volumesThatAreLinkedThroughTasksMoveTogether() {
    cluster.availability(target, Availability.PAUSE);
    cluster.update(db, volume(DB, "wal"));
    ServiceId archiver = cluster.running(volume(volume(replicated("arch", 1), "wal"), "old"));
    ServiceId other = cluster.running(volume(replicated("other", 1), "unrelated"));
    cluster.availability(target, Availability.ACTIVE);

    VolumeOperation move = cluster.accept(data.move(target));
    assertEquals(List.of("data", "old", "wal"), move.volumes());
    assertRefused(new VolumeControl("old", source).move(node("third")), "is being moved");
    perform(stepsOf(move));

    assertEquals(List.of(target), runsOn(db));
    assertEquals(List.of(target), runsOn(archiver));
    assertEquals(List.of(source), runsOn(other));
  }

  private ServiceId readerOnTheSource(ServiceSpec spec) {
    ServiceSpec.Builder reader = volume(spec, "data").toBuilder();
    reader.getTaskBuilder().getContainerBuilder().getMountsBuilder(0).setReadonly(true);
    cluster.availability(target, Availability.PAUSE);
    ServiceId id = cluster.running(reader.build());
    cluster.availability(target, Availability.ACTIVE);
    return id;
  }

  @Test
  void readOnlyTaskReturnsAfterAnExportAndFollowsAMove() {
    ServiceId reader = readerOnTheSource(replicated("reader", 1));
    node("idle");

    VolumeOperation export = cluster.accept(data.freezeForExport("export"));
    cluster.run();
    assertEquals(List.of(), runsOn(reader));
    perform(List.of(MoveSteps.of(export).fail("the export has ended")));
    assertEquals(List.of(source), runsOn(reader));

    perform(stepsOf(cluster.accept(data.move(target))));
    assertEquals(List.of(target), runsOn(reader));
  }

  @Test
  void moveIsRefusedIfAReadOnlyTaskWouldStayOnTheOldCopy() {
    readerOnTheSource(constraint(replicated("reader", 1), "node.hostname==source"));

    assertRefused(data.move(target), "task reader.1 cannot run on node target");
  }

  @Test
  void volumesOfAJobAreRecordedUnderTheNamesThatTheEngineUses() {
    cluster.availability(target, Availability.PAUSE);
    cluster.job(volume(job("job", 2, 2), "part-{{.Task.Slot}}"));
    cluster.run();

    // A job counts from 0, and slot 0 resolves to the node's ID.
    assertEquals(
        List.of("data", "part-1", "part-" + source.value()),
        Volumes.all(cluster.snapshot()).stream().map(NodeVolume::name).toList());
  }

  @Test
  void updateDuringTheCopyStopsTheMoveIfItAddsAVolumeOrExcludesTheDestination() {
    MoveSteps steps = MoveSteps.of(cluster.accept(data.move(target)));
    cluster.update(db, constraint(DB, "node.hostname==source"));
    cluster.run();
    assertRefused(steps.freeze(), "cannot run on node target");

    cluster.update(db, volume(DB, "wal"));
    cluster.run();
    assertRefused(steps.freeze(), "another local volume");
  }

  @Test
  void replicaThatIsAddedDuringTheFreezeStaysOffTheSource() {
    VolumeOperation move = cluster.accept(data.move(target));
    perform(stepsOf(move).subList(0, 1));
    cluster.update(db, replicas(DB, 2));
    cluster.run();
    assertEquals(List.of(target), runsOn(db));

    // The new replica has its own data under the same name, which the move must not replace.
    assertRefused(MoveSteps.of(move).beginInstall(), "another copy of volume data");
  }

  @Test
  void moveIsRefusedIfTheDestinationCannotRunTheTask() {
    assertRefused(data.move(source), "already on that node");
    assertRefused(data.move(cluster.node("docker")), "runs Docker Engine");
    cluster.availability(target, Availability.PAUSE);
    assertRefused(data.move(target), "is not active");
    cluster.availability(target, Availability.ACTIVE);
    cluster.running(constraint(cpus(replicated("big", 1), 3), "node.hostname==target"));
    assertRefused(data.move(target), "insufficient resources");
    cluster.state(target, Node.State.DOWN);
    assertRefused(data.move(target), "is Down");
  }

  @Test
  void moveIsRefusedForAGlobalService() {
    cluster.running(volume(global("agent"), "spool"));
    assertRefused(new VolumeControl("spool", source).move(target), "global service agent");
  }

  @Test
  void moveIsRefusedToANodeWithAnOlderDaemon() {
    Daemons.setFeatureLevel(cluster, target, FeatureLevel.MINIMUM - 1);

    assertRefused(data.move(target), "too old to transfer volumes");
  }

  @Test
  void drainOfAnOlderDaemonMovesItsVolumeAfterTheUpgrade() {
    cluster.cluster(FeatureLevel.known(), 5);
    Daemons.setFeatureLevel(cluster, source, FeatureLevel.MINIMUM - 1);
    cluster.accept(drainByAvailability(source));
    cluster.run();
    assertEquals(VolumeOperation.Phase.FAILED, onlyMove().phase());

    Daemons.setFeatureLevel(cluster, source, FeatureLevel.known());
    cluster.run();
    perform(stepsOf(onlyMove()));

    assertEquals(List.of(target), runsOn(db));
  }

  private Decision<?> drainByAvailability(NodeId id) {
    Node node = cluster.node(id);
    UpdateNodeRequest.Builder request =
        UpdateNodeRequest.newBuilder()
            .setNodeId(id.value())
            .setSpec(node.spec().toBuilder().setAvailability(NodeSpec.Availability.DRAIN));
    request.getNodeVersionBuilder().setIndex(node.meta().version());
    return NodeControl.update(request.build(), Voters.ALONE);
  }

  @Test
  void runningMoveOutlastsANodeDescriptionFromBeforeAnUpgrade() {
    cluster.accept(data.move(target));

    Daemons.setFeatureLevel(cluster, source, FeatureLevel.MINIMUM - 1);
    bounce(node("third"));
    cluster.run();

    assertTrue(onlyMove().isTransferring(), onlyMove()::toString);
  }

  @Test
  void exportStopsOnlyTheTasksOfItsCopyUntilItEnds() {
    ServiceId agent = cluster.running(volume(global("agent"), "spool"));
    VolumeOperation export =
        cluster.accept(new VolumeControl("spool", source).freezeForExport("e"));
    cluster.run();
    assertEquals(List.of(target), runsOn(agent));
    assertEquals(List.of(source), runsOn(db));

    cluster.accept(MoveSteps.of(export).fail("the export has ended"));
    cluster.run();
    assertEquals(2, runsOn(agent).size());
    assertEquals(0, VolumeOperations.all(cluster.snapshot()).count());
  }

  @Test
  void copyInUseCannotBeRemovedAndACurrentOneNeedsForce() {
    assertTrue(data.refusalOfRemoval(cluster.snapshot(), true).isPresent());
    cluster.update(db, replicas(DB, 0));
    cluster.run();
    assertTrue(data.refusalOfRemoval(cluster.snapshot(), false).isPresent());
    assertEquals(Optional.empty(), data.refusalOfRemoval(cluster.snapshot(), true));
  }

  private void drain() {
    cluster.accept(
        DrainControl.start(
            DrainNodeRequest.newBuilder().setNodeId(source.value()).setMoveVolumes(true).build()));
    cluster.run();
  }

  private DrainStatus drainStatus() {
    return DrainReport.of(cluster.snapshot(), cluster.node(source), cluster.now());
  }

  @Test
  void drainMovesTheVolumeToANodeThatCanTakeIt() {
    cluster.node("a-docker-engine");
    drain();
    assertEquals(List.of(source), runsOn(db));
    assertEquals(target, onlyMove().destination());

    for (Decision<Snapshot> step : stepsOf(onlyMove())) {
      assertFalse(drainStatus().getComplete());
      perform(List.of(step));
    }
    assertEquals(List.of(target), runsOn(db));
    assertTrue(drainStatus().getComplete(), drainStatus()::toString);
  }

  @Test
  void drainWhoseMoveFailedKeepsTheTaskWithItsDataUntilItIsRepeated() {
    drain();
    cluster.accept(MoveSteps.of(onlyMove()).fail("the disk is full"));
    cluster.run();
    assertEquals(List.of(source), runsOn(db));

    cluster.advanceTime(Duration.ofDays(30));
    cluster.run();
    assertEquals(List.of(source), runsOn(db));
    assertFalse(drainStatus().getComplete());
    assertEquals(
        List.of("volume data has not moved: the disk is full"),
        drainStatus().getVolumeErrorsList());

    drain();
    perform(stepsOf(onlyMove()));
    assertEquals(List.of(target), runsOn(db));
  }

  @Test
  void drainReportsAVolumeThatNoNodeCanTake() {
    cluster.availability(target, Availability.PAUSE);
    drain();
    assertEquals(List.of(source), runsOn(db));
    assertTrue(drainStatus().getVolumeErrors(0).contains("no node can take it"));
  }
}
