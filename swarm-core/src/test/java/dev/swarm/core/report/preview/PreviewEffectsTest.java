package dev.swarm.core.report.preview;

import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.cpus;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.auth.permission.ResponseFilter;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.base.text.LocalImageWarning;
import dev.swarm.core.base.text.StatusWarnings;
import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.node.RoleDecisions;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.control.volume.InventoryControl;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ProxyObject;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.orchestration.move.Daemons;
import dev.swarm.core.orchestration.move.MoveSteps;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.ClusterVolumeState;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.Effect;
import dev.swarm.v1.MoveVolumeRequest;
import dev.swarm.v1.Preview;
import dev.swarm.v1.PreviewRequest;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.ProxyData;
import dev.swarm.v1.RemoveVolumeRequest;
import dev.swarm.v1.ResolveVolumeRequest;
import dev.swarm.v1.VolumeInventory;
import dev.swarm.v1.VolumeMark;
import dev.swarm.v1.VolumeReference;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RemoveNodeRequest;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import docker.swarmkit.v1.UpdateNodeRequest;
import docker.swarmkit.v1.VolumeAccessMode.Scope;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PreviewEffectsTest {
  private static final ServiceSpec DB =
      constraint(volume(replicated("shop_db", 1), "shop_data"), "node.role==worker");

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId h1 = node("h1");
  private final Map<NodeId, Boolean> managers = new HashMap<>();
  private BooleanSupplier timedOut = () -> false;

  private final Voters voters =
      new Voters() {
        @Override
        public boolean couldVote(Node node) {
          return true;
        }

        @Override
        public boolean votes(NodeId node) {
          return managers.containsKey(node);
        }

        @Override
        public boolean canDoWithout(NodeId node) {
          return true;
        }
      };

  @BeforeEach
  void initialize() {
    cluster.cluster(FeatureLevel.known(), 5);
  }

  private NodeId node(String name) {
    return Daemons.install(cluster, cluster.node(name));
  }

  private NodeId manager(NodeId id) {
    Node node = cluster.node(id);
    NodeSpec spec = node.spec().toBuilder().setDesiredRole(NodeRole.MANAGER).build();
    cluster.apply(new Change.PutNode(node.withSpec(spec)));
    var _ = cluster.accept(RoleDecisions.record(id, NodeRole.MANAGER));
    managers.put(id, true);
    return id;
  }

  private Preview preview(PreviewedOperation.Builder... operations) throws RejectedException {
    PreviewRequest.Builder request = PreviewRequest.newBuilder();
    List.of(operations).forEach(request::addOperations);
    return new RequestPreview(
            cluster.backlog(), Permissions.ALL, voters, managers, cluster.now(), timedOut)
        .of(request.build());
  }

  /** Marks a harmful effect with "!", and omits the scheduler's details. */
  private List<String> effects(PreviewedOperation.Builder... operations) throws RejectedException {
    return preview(operations).getEffectsList().stream()
        .map(one -> (one.getHarmful() ? "! " : "") + one.getText().replaceFirst(" \\([^0-9].*", ""))
        .toList();
  }

  private PreviewedOperation.Builder updateNode(NodeId id, Consumer<NodeSpec.Builder> edit) {
    Node node = cluster.node(id);
    UpdateNodeRequest.Builder request =
        UpdateNodeRequest.newBuilder().setNodeId(id.value()).setSpec(node.spec());
    request.getNodeVersionBuilder().setIndex(node.meta().version());
    edit.accept(request.getSpecBuilder());
    return PreviewedOperation.newBuilder().setUpdateNode(request);
  }

  private PreviewedOperation.Builder setRole(NodeId id, NodeRole role) {
    return updateNode(id, spec -> spec.setDesiredRole(role));
  }

  private PreviewedOperation.Builder setDrain() {
    return updateNode(h1, spec -> spec.setAvailability(NodeSpec.Availability.DRAIN));
  }

  private PreviewedOperation.Builder drain(Consumer<DrainNodeRequest.Builder> options) {
    DrainNodeRequest.Builder request = DrainNodeRequest.newBuilder().setNodeId(h1.value());
    options.accept(request);
    return PreviewedOperation.newBuilder().setDrainNode(request);
  }

  private PreviewedOperation.Builder update(ServiceId id, ServiceSpec spec) {
    return PreviewedOperation.newBuilder()
        .setUpdateService(ClusterFixture.updateOf(cluster.service(id)).setSpec(spec));
  }

  private static PreviewedOperation.Builder remove(ServiceId id) {
    return PreviewedOperation.newBuilder()
        .setRemoveService(RemoveServiceRequest.newBuilder().setServiceId(id.value()));
  }

  private static PreviewedOperation.Builder removeVolume(String name, String node) {
    VolumeReference copy = VolumeReference.newBuilder().setName(name).setNode(node).build();
    return PreviewedOperation.newBuilder()
        .setRemoveVolume(RemoveVolumeRequest.newBuilder().setVolume(copy).setForce(true));
  }

  private static PreviewedOperation.Builder moveVolume(String from, String to) {
    VolumeReference copy = VolumeReference.newBuilder().setName("shop_data").setNode(from).build();
    return PreviewedOperation.newBuilder()
        .setMoveVolume(MoveVolumeRequest.newBuilder().setVolume(copy).setDestination(to));
  }

  private static PreviewedOperation.Builder resolve(String name, String keep) {
    return PreviewedOperation.newBuilder()
        .setResolveVolume(ResolveVolumeRequest.newBuilder().setName(name).setKeepNode(keep));
  }

  private void lose(NodeId id) {
    cluster.state(id, Node.State.DOWN);
    var request = RemoveNodeRequest.newBuilder().setNodeId(id.value()).setForce(true).build();
    var _ = cluster.accept(NodeControl.remove(request));
    cluster.run();
  }

  private void runMove(NodeId from, NodeId to) {
    MoveSteps steps = MoveSteps.of(cluster.accept(new VolumeControl("shop_data", from).move(to)));
    for (var step : List.of(steps.freeze(), steps.beginInstall(), steps.commit())) {
      var _ = cluster.accept(step);
      cluster.run();
    }
  }

  private void reportCopy(NodeId id) {
    VolumeMark mark = VolumeMark.newBuilder().setDataId(7).setGeneration(10).build();
    var inventory = VolumeInventory.newBuilder().putMarks("shop_data", mark).build();
    var _ = cluster.accept(InventoryControl.record(id, inventory));
    cluster.run();
  }

  private void installDriver(NodeId id) {
    Node node = cluster.node(id);
    var description = node.description().toBuilder();
    description
        .addCsiInfoBuilder()
        .setPluginName("disks:latest")
        .setNodeId(id.value())
        .setController(true);
    cluster.apply(new Change.PutNode(node.withDescription(description.build())));
  }

  /** Runs the service "db" on h1, with the cluster volume "pg". */
  private ServiceId runOnClusterVolume(Scope scope) {
    installDriver(manager(h1));
    ClusterVolumeState.Builder volume = ClusterVolumeState.newBuilder().setId("id-pg");
    volume.getInfoBuilder().setVolumeId("disk-1");
    volume.getSpecBuilder().getAnnotationsBuilder().setName("pg");
    volume.getSpecBuilder().getDriverBuilder().setName("disks");
    volume.getSpecBuilder().getAccessModeBuilder().setScope(scope);
    cluster.apply(ClusterVolumes.put(volume));
    Mount mount =
        Mount.newBuilder().setType(Mount.Type.CLUSTER).setSource("pg").setTarget("/data").build();
    return cluster.running(
        with(
            replicated("db", 1),
            spec -> spec.getTaskBuilder().getContainerBuilder().addMounts(mount)));
  }

  @ParameterizedTest
  @ValueSource(ints = {11, 12})
  void drainMovesOrLeavesTheVolumeAsChosen(int level) throws RejectedException {
    cluster.cluster(level, 5);
    cluster.running(label(DB, "dev.swarm.reschedule-after", "never"));
    node("h2");

    List<String> moved =
        List.of("volume shop_data moves from h1 to h2", "shop_db.1 moves from h1 to h2");
    assertEquals(moved, effects(setDrain()));
    assertEquals(moved, effects(drain(_ -> {})));
    assertEquals(
        List.of(
            "! volume shop_data is left behind on h1, and shop_db.1 starts on h2 without that data",
            "shop_db.1 moves from h1 to h2"),
        effects(drain(options -> options.setLeaveVolumes(true))));
  }

  @Test
  void drainWithoutAnotherNodeStopsTheTaskBesideItsData() throws RejectedException {
    cluster.running(DB);

    List<Effect> effects = preview(setDrain()).getEffectsList();

    assertEquals(
        List.of(Effect.Kind.TASK_WAITS, Effect.Kind.DATA_STAYS),
        effects.stream().map(Effect::getKind).toList());
    assertTrue(effects.getFirst().getText().startsWith("shop_db.1 stops on h1"), effects::toString);
    assertEquals("volume shop_data keeps its data on h1", effects.getLast().getText());
  }

  @Test
  void drainNamesTheHostPathThatItLeavesOrWaitsFor() throws RejectedException {
    cluster.running(bind(replicated("files", 1), "/srv/files"));
    node("h2");

    assertEquals(
        "! host path /srv/files is left behind on h1, and files.1 starts on h2 without that data",
        effects(drain(options -> options.setLeaveVolumes(true))).getFirst());
    assertEquals("host path /srv/files keeps its data on h1", effects(setDrain()).getLast());
  }

  @Test
  void promotionNamesTheTaskThatNeedsAWorker() throws RejectedException {
    cluster.running(DB);
    manager(node("h2"));

    List<String> effects = effects(setRole(h1, NodeRole.MANAGER));

    assertTrue(effects.getFirst().startsWith("! shop_db.1 stops on h1"), effects::toString);
    assertEquals(
        List.of(
            "h1 becomes a manager. The swarm then has 2 managers, and tolerates the loss of none",
            "volume shop_data keeps its data on h1"),
        effects.subList(1, effects.size()));
  }

  @Test
  void demotionNamesTheTasksThatNeedAManagerAndTheLostTolerance() throws RejectedException {
    manager(h1);
    cluster.running(constraint(replicated("ui", 1), "node.role==manager"));
    manager(node("h2"));
    cluster.availability(manager(node("h3")), NodeSpec.Availability.PAUSE);

    assertEquals(
        List.of(
            "! h1 becomes a worker, and can no longer serve the dashboard. The swarm then has 2"
                + " managers, and tolerates the loss of none",
            "ui.1 moves from h1 to h2"),
        effects(setRole(h1, NodeRole.WORKER)));
  }

  @Test
  void promotedWorkerDoesNotCountWhileItIsDown() throws RejectedException {
    manager(h1);
    NodeId h2 = node("h2");
    cluster.state(h2, Node.State.DOWN);

    assertEquals(
        List.of(
            "h2 is Down, and joins the managers only when it returns. Until then, the swarm has 1"
                + " manager, and tolerates the loss of none"),
        effects(setRole(h2, NodeRole.MANAGER)));
  }

  @Test
  void removalAndStopNameTheSiteAndTheData() throws RejectedException {
    cluster.running(label(global("swarm-proxy"), "dev.swarm.proxy", ""));
    ServiceSpec web =
        label(volume(replicated("web", 1), "uploads"), DomainRoute.LABEL, "shop.example.com");
    ServiceId id = cluster.running(web);

    assertEquals(
        List.of(
            "! shop.example.com goes offline",
            "! web.1 stops on h1",
            "volume uploads keeps its data on h1"),
        effects(remove(id)));
  }

  @Test
  void siteGoesOfflineIfItLosesItsMaintenancePage() throws RejectedException {
    cluster.running(label(global("swarm-proxy"), "dev.swarm.proxy", ""));
    ServiceId id = cluster.running(label(replicated("web", 0), DomainRoute.LABEL, "shop.test"));
    ProxyData.Builder page = ProxyData.newBuilder();
    page.getMaintenancePageBuilder().setDomain("shop.test");
    cluster.apply(new Change.Put<>(StoredKinds.PROXY, new ProxyObject(Meta.NONE, page.build())));

    assertEquals(List.of("! shop.test goes offline"), effects(remove(id)));
  }

  @Test
  void stopOfAGlobalServiceStopsEachTask() throws RejectedException {
    node("h2");
    ServiceId id = cluster.running(global("agent"));

    assertEquals(
        List.of("! agent.h1 stops on h1", "! agent.h2 stops on h2"),
        effects(update(id, with(global("agent"), StoppedServices::stop))));
  }

  @Test
  void moveAndRemovalOfAVolumeNameItsData() throws RejectedException {
    ServiceId db = cluster.running(DB);
    node("h2");

    assertEquals(
        List.of("volume shop_data moves from h1 to h2", "shop_db.1 moves from h1 to h2"),
        effects(moveVolume("h1", "h2")));

    cluster.update(db, replicas(DB, 0));
    cluster.run();
    assertEquals(
        List.of("! volume shop_data on h1 is deleted, with data that no other copy may have"),
        effects(removeVolume("shop_data", "h1")));
  }

  @Test
  void removalOfAVolumeThatNoTaskHasWrittenLosesItsData() throws RejectedException {
    assertEquals(
        List.of("! volume photos on h1 is deleted, with data that no other copy may have"),
        effects(removeVolume("photos", "h1")));
  }

  @Test
  void removalOfAMovesSourceIsHarmlessOnlyWhileTheDestinationExists() throws RejectedException {
    cluster.running(DB);
    NodeId h2 = node("h2");
    runMove(h1, h2);
    assertEquals(
        List.of("the outdated copy of volume shop_data on h1 is deleted"),
        effects(removeVolume("shop_data", "h1")));

    lose(h2);
    assertEquals(
        List.of("! volume shop_data on h1 is deleted, with data that no other copy may have"),
        effects(removeVolume("shop_data", "h1")));
  }

  @Test
  void eitherChoiceInAConflictWarnsOfTheOtherCopy() throws RejectedException {
    cluster.running(DB);
    reportCopy(h1);
    reportCopy(node("h2"));

    assertEquals(
        List.of("! the copy of volume shop_data on h2 is kept, but not used"),
        effects(resolve("shop_data", "h1")));
    assertEquals(
        List.of(
            "! tasks use the copy of volume shop_data on h2, without the writes on h1",
            "shop_db.1 moves from h1 to h2"),
        effects(resolve("shop_data", "h2")));
  }

  @Test
  void acceptanceOfAnEmptyReplacementWarnsOfTheCopyThatWasLeftBehind() throws RejectedException {
    cluster.running(DB);
    cluster.rescheduleAfter("5m");
    node("h2");
    cluster.state(h1, Node.State.DOWN);
    cluster.run();
    cluster.advanceTime(Duration.ofHours(1));
    cluster.run();
    cluster.state(h1, Node.State.READY);
    cluster.run();

    assertEquals(
        List.of("! the copy of volume shop_data on h1 is kept, but not used"),
        effects(resolve("shop_data", "")));
  }

  @Test
  void resolutionGivesUpTheDataOfARemovedNode() throws RejectedException {
    cluster.running(DB);
    cluster.running(bind(replicated("files", 1), "/srv/files"));
    node("h2");
    lose(h1);

    assertEquals(
        List.of("! the data that volume shop_data had on h1 is given up", "shop_db.1 starts on h2"),
        effects(resolve("shop_data", "")));
    assertEquals(
        List.of(
            "! the data that host path /srv/files had on h1 is given up", "files.1 starts on h2"),
        effects(resolve("/srv/files", "")));
  }

  @Test
  void resolutionGivesUpTheDataOfAMissingFileSystem() throws RejectedException {
    ServiceId id = cluster.service(bind(replicated("files", 1), "/srv/files"));
    cluster.settle();
    String error = new TaskReason.AwaitsFileSystem("/srv/files", "/srv").error();
    TaskStatus waits = TaskStatus.of(TaskState.PREPARING, cluster.now(), "").withErr(error);
    cluster.apply(Change.AdvanceTask.report(cluster.only(cluster.tasks(id)).id(), waits));

    assertEquals(
        List.of("! the data that host path /srv/files had on h1 is given up"),
        effects(resolve("/srv/files", "")));
  }

  @Test
  void moveOfAVolumeDoesNotHideATaskThatLeavesWithoutIt() throws RejectedException {
    cluster.running(DB);
    ServiceSpec indexer = volume(replicated("indexer", 1), "shop_data");
    ServiceId id = cluster.running(indexer);
    node("h2");
    node("h3");
    ServiceSpec leaving = label(constraint(indexer, "node.id==h3"), LeaveVolumes.LABEL, "true");

    assertEquals(
        List.of(
            "! volume shop_data is left behind on h1, and indexer.1 starts on h3 without that data",
            "volume shop_data moves from h1 to h2"),
        effects(moveVolume("h1", "h2"), update(id, leaving)).subList(0, 2));
  }

  @Test
  void drainTakesASingleNodeVolumeToANodeWithItsDriver() throws RejectedException {
    runOnClusterVolume(Scope.SINGLE_NODE);
    node("h2");
    installDriver(node("h3"));

    assertEquals(
        List.of("cluster volume pg moves from h1 to h3", "db.1 moves from h1 to h3"),
        effects(drain(_ -> {})));
  }

  private void runFromLocalImage() {
    ServiceId service = cluster.running(image(replicated("loc", 1), "only:1"));
    TaskId task = cluster.only(cluster.liveTasks(service)).id();
    String warning = LocalImageWarning.of("only:1", false, "access denied");
    String message = StatusWarnings.message("started", "", List.of(warning));
    cluster.apply(
        Change.AdvanceTask.report(task, TaskStatus.of(TaskState.RUNNING, cluster.now(), message)));
  }

  @Test
  void moveOfATaskWhoseImageCouldNotBePulledIsHarmful() throws RejectedException {
    runFromLocalImage();
    var _ = node("h2");

    assertEquals(
        List.of(
            "! loc.1 may not start on h2, because image only:1 could not be pulled and may exist"
                + " only on h1: run 'swarm image push only:1' on h1, and deploy again with the"
                + " image pushed.swarm/only:1",
            "loc.1 moves from h1 to h2"),
        effects(drain(_ -> {})));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void taskThatRanOnTheDestinationShowsThatItHasTheImage(boolean ended) throws RejectedException {
    runFromLocalImage();
    var _ = node("h2");
    ServiceSpec spec = constraint(image(replicated("other", 1), "only:1"), "node.id==h2");
    ServiceId other = cluster.running(spec);
    if (ended) {
      cluster.report(cluster.only(cluster.liveTasks(other)).id(), TaskState.FAILED);
      cluster.run();
    }

    assertEquals(List.of("loc.1 moves from h1 to h2"), effects(drain(_ -> {})));
  }

  @Test
  void drainDoesNotMoveAMultiNodeVolume() throws RejectedException {
    runOnClusterVolume(Scope.MULTI_NODE);
    installDriver(node("h2"));

    assertEquals(List.of("db.1 moves from h1 to h2"), effects(drain(_ -> {})));
  }

  @Test
  void clusterVolumeKeepsItsDataIfItsTaskWaitsOrStops() throws RejectedException {
    ServiceId db = runOnClusterVolume(Scope.SINGLE_NODE);
    node("h2");

    List<String> drained = effects(setDrain());

    assertTrue(drained.getFirst().startsWith("! db.1 stops on h1"), drained::toString);
    assertEquals(List.of("cluster volume pg keeps its data"), drained.subList(1, drained.size()));
    assertEquals(
        List.of("! db.1 stops on h1", "cluster volume pg keeps its data"), effects(remove(db)));
  }

  @Test
  void drainWithoutAnotherNodeSaysWhenTheTaskStops() throws RejectedException {
    cluster.running(startFirst(replicated("web", 1)));
    String reason = ", and waits: no suitable node (1 node not available for new tasks)";

    assertEquals(
        List.of("! web.1 stops on h1 at the drain's deadline" + reason), effects(setDrain()));
    assertEquals(
        List.of("! web.1 stops on h1" + reason),
        effects(drain(options -> options.setAllowPending(true))));
  }

  @Test
  void taskStaysIfItsReplacementFitsOnNoNode() throws RejectedException {
    ServiceSpec web = startFirst(replicated("web", 1));
    ServiceId id = cluster.running(web);

    List<Effect> effects = preview(update(id, cpus(web, 1_000))).getEffectsList();

    assertEquals(List.of(Effect.Kind.TASK_STAYS), effects.stream().map(Effect::getKind).toList());
    assertTrue(effects.getFirst().getHarmful());
    assertTrue(
        effects.getFirst().getText().startsWith("web.1 keeps running on h1: no suitable node"),
        effects::toString);
  }

  private static ServiceSpec startFirst(ServiceSpec spec) {
    return ServiceSpecFixtures.update(spec, update -> update.setOrder(UpdateOrder.START_FIRST));
  }

  @Test
  void activatedNodeStartsTheGlobalTasks() throws RejectedException {
    cluster.availability(h1, NodeSpec.Availability.PAUSE);
    cluster.running(global("agent"));

    assertEquals(
        List.of("agent.h1 starts on h1"),
        effects(updateNode(h1, spec -> spec.setAvailability(NodeSpec.Availability.ACTIVE))));
  }

  @Test
  void workInProgressIsNoEffectOfTheRequest() throws RejectedException {
    ServiceId web = cluster.running(replicated("web", 1));
    cluster.running(constraint(replicated("stuck", 1), "node.labels.gpu==yes"));
    cluster.service(replicated("new", 3));

    assertEquals(List.of("web.2 starts on h1"), effects(update(web, replicated("web", 2))));
  }

  @Test
  void effectsBeyondTheLimitAreCounted() throws RejectedException {
    ServiceId id = cluster.running(bind(replicated("web", 1_002), "/srv"));

    Preview preview = preview(remove(id));

    assertEquals(1_000, preview.getEffectsCount());
    assertEquals(3, preview.getUnlistedEffects());
  }

  @Test
  void simulationThatEndsEarlySaysSo() throws RejectedException {
    ServiceId id = cluster.running(DB);
    timedOut = () -> true;

    assertEquals(
        "the simulation reached its time limit", preview(remove(id)).getIncompleteReason());
  }

  @Test
  void deployerDoesNotSeeADriversErrorInAnEffect() {
    Effect waits =
        Effect.newBuilder()
            .setSubject("db.1")
            .setText("db.1 waits: driver error: token=42")
            .build();
    var filter =
        new ResponseFilter(
            new Principal("ci", Role.DEPLOYER, List.of("blog"), List.of()), cluster.snapshot());

    Preview shown =
        (Preview) filter.apply(Role.DEPLOYER, Preview.newBuilder().addEffects(waits).build());

    assertEquals("db.1", shown.getEffects(0).getSubject());
    assertFalse(shown.getEffects(0).getText().contains("token"), shown::toString);
  }
}
