package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.job;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.service.ServiceWarnings;
import dev.swarm.core.control.volume.InventoryControl;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.core.model.spec.CanaryPolicy;
import dev.swarm.core.model.spec.KeptMounts;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.orchestration.drain.DrainControl;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.AnonymousVolume;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.VolumeInventory;
import dev.swarm.v1.VolumeMark;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A single replica without a named volume, whose node reports what its tasks write. */
class AnonymousVolumeTest extends DataSafetyScenario {
  private static final int LEVEL = ClusterFeature.DATA_SAFETY.level();
  private static final ServiceSpec CACHE = replicated("cache", 1);
  private static final String FIRST = "1".repeat(64);
  private static final String SECOND = "2".repeat(64);
  private static final String TARGET = "/var/lib/cache";

  private final Map<NodeId, VolumeInventory.Builder> disks = new HashMap<>();

  @BeforeEach
  void createService() {
    cluster.cluster(LEVEL, 1);
    cluster.submit(CACHE);
  }

  @Test
  void writtenVolumeChangesNeitherTheServiceNorItsTask() {
    Service before = service("cache");
    Task task = task("cache");
    assertFalse(AnonymousVolumeRule.hasKeptVolumes(before));

    write(task, FIRST);
    pass(Duration.ofMinutes(1));

    assertTrue(AnonymousVolumeRule.hasKeptVolumes(service("cache")));
    assertEquals(before.spec(), service("cache").spec());
    assertEquals(before.meta(), service("cache").meta());
    assertEquals(task.id(), task("cache").id());
    assertEquals(before.spec().getTask(), cluster.apiTask(task.id()).getSpec());
    assertTrue(Volumes.find(cluster.snapshot(), FIRST, task.node()).orElseThrow().isLatest());
  }

  @Test
  void volumeOutlastsCrashesUpdatesRollbacksStopsAndLeaders() {
    NodeId home = write(task("cache"), FIRST);

    cluster.report(task("cache").id(), TaskState.FAILED);
    pass(Duration.ofMinutes(1));
    assertRunsWith(home, FIRST);

    cluster.failOver();
    assertEquals("", cluster.submit(image(CACHE, "cache:2")));
    assertRunsWith(home, FIRST);

    rollBack("cache");
    assertRunsWith(home, FIRST);

    assertEquals("", cluster.submit(label(replicas(CACHE, 0), ProjectLabels.STOPPED, "1")));
    assertEquals(List.of(), cluster.tasks(service("cache").id()));
    cluster.failOver();
    cluster.submit(CACHE);
    assertRunsWith(home, FIRST);
  }

  @Test
  void taskWaitsForItsDownNode() {
    Task task = task("cache");
    fail(write(task, FIRST));

    settle(Duration.ofDays(2));

    assertEquals(List.of(task.id()), liveTasks().stream().map(Task::id).toList());
  }

  @Test
  void taskWaitsAfterTheRemovalOfItsNode() {
    remove(write(task("cache"), FIRST));

    assertWaits("cache", FIRST);
  }

  @Test
  void drainAndConstraintMoveTheVolume() {
    NodeId home = write(task("cache"), FIRST);

    drain(home);
    NodeId second = finishMove();
    assertRunsWith(second, FIRST);

    NodeId third = second.equals(a) ? (home.equals(b) ? c : b) : a;
    cluster.submit(on(CACHE, third));
    assertEquals(third, finishMove());
    assertRunsWith(third, FIRST);
  }

  @Test
  void writeAtShutdownFollowsADrain() {
    Task old = task("cache");
    drain(old.node());
    awaitStopRequest(old);

    write(old, FIRST);

    assertRunsWith(finishMove(), FIRST);
  }

  @Test
  void writeAtShutdownFollowsAGracefulDrain() {
    Task old = task("cache");
    drainGracefully(DrainNodeRequest.newBuilder(), old);

    write(old, FIRST);

    assertRunsWith(finishMove(), FIRST);
  }

  @Test
  void writeAtShutdownWaitsForANodeWhoseDrainStopsPinnedTasks() {
    Task old = task("cache");
    drainGracefully(DrainNodeRequest.newBuilder().setStopPinned(true), old);

    write(old, FIRST);

    assertWaits("cache", FIRST);
    cluster.availability(old.node(), NodeSpec.Availability.ACTIVE);
    assertRunsWith(old.node(), FIRST);
  }

  @Test
  void startFirstUpdateStopsTheWriterFirst() {
    Task old = task("cache");
    write(old, FIRST);

    request(startingFirst(image(CACHE, "cache:2")));

    assertTrue(task("cache").isHeld());
    assertRunsWith(old.node(), FIRST);
  }

  @Test
  void taskThatHasWrittenNothingFailsOverImmediately() {
    NodeId first = task("cache").node();
    cluster.state(first, Node.State.DOWN);

    cluster.runStandIns();

    assertNotEquals(first, task("cache").node());
  }

  @Test
  void writeAtShutdownReachesTheTaskOfAStopFirstUpdate() {
    Task old = task("cache");
    stopWithUpdate(old, image(CACHE, "cache:2"));

    write(old, FIRST);

    assertRunsWith(old.node(), FIRST);
  }

  @Test
  void writeAtShutdownReplacesTheTaskOfAStartFirstUpdate() {
    Task old = task("cache");
    stopWithUpdate(old, startingFirst(image(CACHE, "cache:2")));
    assertEquals(TaskState.RUNNING, task("cache").state());

    write(old, FIRST);

    assertRunsWith(old.node(), FIRST);
  }

  @Test
  void writeDuringAnUpdateReplacesThePreparedTask() {
    Task old = task("cache");
    request(image(CACHE, "cache:2"));
    assertEquals(2, liveTasks().size());

    write(old, FIRST);
    pass(Duration.ofMinutes(1));

    assertRunsWith(old.node(), FIRST);
    assertEquals("cache:2", task("cache").template().spec().getContainer().getImage());
  }

  @Test
  void writeAtShutdownFollowsANewConstraint() {
    Task old = task("cache");
    stopWithUpdate(old, constraint(image(CACHE, "cache:2"), "node.id!=" + old.node().value()));

    write(old, FIRST);

    assertRunsWith(finishMove(), FIRST);
  }

  @Test
  void writeAtAScaleToZeroIsKept() {
    Task old = task("cache");
    request(replicas(CACHE, 0));
    assertTrue(isWatched(old));

    write(old, FIRST);
    cluster.submit(CACHE);

    assertRunsWith(old.node(), FIRST);
  }

  @Test
  void lateReportOfALostTaskLeavesItsSuccessorAlone() {
    Task lost = task("cache");
    cluster.state(lost.node(), Node.State.DOWN);
    cluster.runStandIns();
    cluster.settle();
    Task successor = task("cache");
    cluster.state(lost.node(), Node.State.READY);

    write(lost, FIRST);

    assertEquals(successor.id(), task("cache").id());
    assertFalse(AnonymousVolumeRule.hasKeptVolumes(service("cache")));
    assertEquals(List.of(lost.node()), nodesWith(FIRST));
  }

  @Test
  void volumeOfANewImageIsKeptBesideTheFirst() {
    NodeId home = write(task("cache"), FIRST);
    cluster.submit(image(CACHE, "cache:2"));

    write(task("cache"), SECOND, "/logs");
    cluster.submit(image(CACHE, "cache:3"));

    assertRunsWith(home, FIRST, SECOND);
  }

  @Test
  void projectVolumeThatInheritsTheDataOfARunningTaskIsNoLoss() {
    write(task("cache"), FIRST);
    ServiceSpec project =
        lastMount(
            mounting("anon"),
            mount ->
                mount
                    .setTarget(TARGET)
                    .getVolumeOptionsBuilder()
                    .putLabels(ProjectLabels.ANONYMOUS, ProjectLabels.INHERITED));

    assertFalse(cluster.submit(project).contains("no longer mounts"));
  }

  @Test
  void namedVolumeAtTheTargetWarnsAndItsRollbackReturnsTheData() {
    NodeId home = write(task("cache"), FIRST);

    String warnings = cluster.submit(mounting("named"));

    assertContains("no longer mounts volume " + FIRST, warnings);
    assertRunsWith(task("cache").node());
    cluster.submit(CACHE);
    assertRunsWith(home, FIRST);
  }

  @Test
  void volumeThatIsNoLongerMountedIsHeldUntilItsServiceIsRemoved() {
    NodeId home = write(task("cache"), FIRST);

    cluster.submit(mounting("named"));
    assertTrue(nodesHolding(FIRST).contains(home));

    removeService();
    assertEquals(List.of(), nodesHolding(FIRST));
  }

  private List<NodeId> nodesHolding(String volume) {
    return HeldVolumes.byNode(cluster.snapshot()).entrySet().stream()
        .filter(node -> node.getValue().contains(volume))
        .map(Map.Entry::getKey)
        .toList();
  }

  @Test
  void anonymousMountIsKeptUntilTheSpecDropsIt() {
    ServiceSpec spec = mounting("");
    cluster.submit(spec);
    Task task = task("cache");
    write(task, FIRST);
    assertEquals(task.id(), task("cache").id());

    cluster.submit(image(spec, "cache:2"));

    assertRunsWith(task.node(), FIRST);
    assertEquals(service("cache").spec().getTask(), cluster.apiTask(task("cache").id()).getSpec());
    assertContains("no longer mounts", cluster.submit(CACHE));
    assertFalse(AnonymousVolumeRule.hasKeptVolumes(service("cache")));
  }

  @Test
  void furtherReplicasGetNewVolumesAndAreRemovedFirst() {
    Task first = task("cache");
    write(first, FIRST);

    cluster.submit(replicas(CACHE, 4));

    assertEquals(4, liveTasks().size());
    assertEquals(
        List.of(first.id()),
        liveTasks().stream().filter(task -> !kept(task).isEmpty()).map(Task::id).toList());
    assertTrue(liveTasks().stream().noneMatch(this::isWatched));
    assertTrue(Volumes.isSingle(cluster.snapshot(), FIRST));
    cluster.report(first.id(), TaskState.FAILED);
    cluster.settle();
    cluster.submit(CACHE);
    pass(Duration.ofMinutes(1));
    assertRunsWith(first.node(), FIRST);
  }

  @Test
  void lastOfSeveralReplicasKeepsItsVolumeAndItsNumber() {
    cluster.submit(replicas(CACHE, 2));
    cluster.report(cluster.liveTasks(service("cache").id(), 1).getFirst().id(), TaskState.FAILED);
    cluster.submit(CACHE);
    Task last = task("cache");
    assertEquals(new Slot.Replica(2), last.slot());
    assertTrue(isWatched(last));
    write(last, FIRST);

    cluster.submit(replicas(CACHE, 0));
    cluster.submit(CACHE);

    assertRunsWith(last.node(), FIRST);
  }

  @Test
  void labelAppliesToTheNextTaskAndLaterDataWinsOnceItIsRemoved() {
    Task first = task("cache");
    write(first, FIRST);
    ServiceSpec optedOut = label(CACHE, AnonymousVolumePolicy.LABEL, "false");

    assertEquals("", cluster.submit(optedOut));
    assertEquals(first.id(), task("cache").id());
    cluster.submit(image(optedOut, "cache:2"));
    assertEquals(List.of(), kept(task("cache")));
    assertFalse(isWatched(task("cache")));

    cluster.submit(image(CACHE, "cache:2"));
    NodeId home = write(task("cache"), SECOND);
    cluster.submit(CACHE);
    assertRunsWith(home, SECOND);
    assertEquals(List.of(first.node()), nodesWith(FIRST));
  }

  @Test
  void canaryIsRefused() {
    write(task("cache"), FIRST);

    assertRefused(
        label(image(CACHE, "cache:2"), CanaryPolicy.COUNT_LABEL, "1"), "would lack the data");
  }

  @Test
  void globalServicesJobsAndProjectsAreNotWatched() {
    cluster.submit(global("agent"));
    cluster.submit(job("report", 1, 1));
    cluster.submit(label(replicated("web", 1), ProjectLabels.PROJECT, "shop"));

    for (String name : List.of("agent", "report", "web", "load")) {
      assertFalse(isWatched(task(name)), name);
    }
  }

  @Test
  void lowerFeatureLevelKeepsNothingAndItsEndReachesRunningTasks() {
    cluster.cluster(LEVEL - 1, 1);
    Task task = task("cache");
    assertFalse(isWatched(task));
    Snapshot.Step raised = raiseLevel();

    assertTrue(AnonymousVolumeRule.isWatched(raised.snapshot(), task));
    assertTrue(
        AnonymousVolumeRule.affectedTasks(raised.snapshot(), raised.delta())
            .anyMatch(task::equals));
    write(task, FIRST);
    assertTrue(cluster.snapshot().table(StoredKinds.KEPT_VOLUMES).isEmpty());
  }

  @Test
  void temporaryDirectoryAndAnotherNodesTaskAreNotKept() {
    Task task = task("cache");
    NodeId other = task.node().equals(a) ? b : a;

    write(task, FIRST, "/tmp/cache");
    report(other, origin(task, SECOND, TARGET).setNodeId(other.value()).build());

    assertFalse(AnonymousVolumeRule.hasKeptVolumes(service("cache")));
  }

  @Test
  void olderDaemonReceivesNoAnonymousVolume() {
    NodeId home = write(task("cache"), FIRST);
    featureLevel(a, LEVEL - 1);

    AssertionError refusal =
        assertThrows(AssertionError.class, () -> accept(new VolumeControl(FIRST, home).move(a)));

    assertContains("too old", refusal.toString());
  }

  @Test
  void removalLeavesTheVolumeAndNamesIt() {
    NodeId home = write(task("cache"), FIRST);
    assertContains(
        "swarm volume rm " + FIRST,
        ServiceWarnings.ofRemoval(cluster.snapshot(), service("cache")).toString());

    removeService();

    assertEquals(List.of(home), nodesWith(FIRST));
    assertTrue(cluster.snapshot().table(StoredKinds.KEPT_VOLUMES).isEmpty());
    cluster.submit(volume(replicated("heir", 1), FIRST));
    assertRunOn(home, "heir");
  }

  @Test
  void volumeThatIsReportedAfterTheRemovalIsListed() {
    Task task = task("cache");
    removeService();

    write(task, FIRST);

    assertEquals(List.of(task.node()), nodesWith(FIRST));
    assertTrue(cluster.snapshot().table(StoredKinds.KEPT_VOLUMES).isEmpty());
  }

  private Snapshot.Step raiseLevel() {
    Snapshot now = cluster.snapshot();
    Cluster old = now.cluster().orElseThrow();
    Cluster raised = old.withObject(old.object().toBuilder().setFeatureLevel(LEVEL).build());
    return now.apply(now.index() + 1, now.at(), List.of(new Change.PutCluster(raised)));
  }

  private static ServiceSpec mounting(String source) {
    return lastMount(volume(CACHE, source), mount -> mount.setTarget(TARGET + "/"));
  }

  /** Runs an update until the old task is asked to stop. */
  private void stopWithUpdate(Task old, ServiceSpec spec) {
    request(spec);
    awaitStopRequest(old);
  }

  private void drainGracefully(DrainNodeRequest.Builder request, Task old) {
    cluster.accept(DrainControl.start(request.setNodeId(old.node().value()).build()));
    cluster.settle();
    awaitStopRequest(old);
  }

  private void awaitStopRequest(Task old) {
    if (cluster.task(old.id()).isRunnable()) {
      cluster.simulateAgents();
      cluster.settle();
    }
    assertFalse(cluster.task(old.id()).isRunnable());
    assertTrue(isWatched(old));
  }

  private NodeId write(Task task, String name) {
    return write(task, name, TARGET);
  }

  private NodeId write(Task task, String name, String target) {
    report(task.node(), origin(task, name, target).build());
    return task.node();
  }

  private static AnonymousVolume.Builder origin(Task task, String name, String target) {
    return AnonymousVolume.newBuilder()
        .setName(name)
        .setTarget(target)
        .setTaskId(task.id().value())
        .setServiceId(task.serviceId().value())
        .setNodeId(task.node().value());
  }

  private void report(NodeId node, AnonymousVolume volume) {
    VolumeInventory.Builder disk =
        disks
            .computeIfAbsent(node, _ -> VolumeInventory.newBuilder())
            .putMarks(volume.getName(), VolumeMark.newBuilder().setDataId(7).build())
            .addAnonymous(volume);
    accept(InventoryControl.record(node, disk.build()));
  }

  private void removeService() {
    remove("cache");
    cluster.run();
  }

  private List<NodeId> nodesWith(String volume) {
    return Volumes.named(cluster.snapshot(), volume).stream().map(NodeVolume::node).toList();
  }

  private List<Task> liveTasks() {
    return cluster.liveTasks(service("cache").id());
  }

  private boolean isWatched(Task task) {
    return AnonymousVolumeRule.isWatched(cluster.snapshot(), cluster.task(task.id()));
  }

  private static List<String> kept(Task task) {
    return KeptMounts.in(task.template().spec()).stream().map(Mount::getSource).toList();
  }

  private void assertRunsWith(NodeId node, String... volumes) {
    assertRunOn(node, "cache");
    assertEquals(List.of(volumes), kept(cluster.only(liveTasks())));
  }
}
