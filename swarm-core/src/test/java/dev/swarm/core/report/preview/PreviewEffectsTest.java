package dev.swarm.core.report.preview;

import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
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
import dev.swarm.core.control.node.RoleDecisions;
import dev.swarm.core.control.node.Voters;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.orchestration.move.Daemons;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.Effect;
import dev.swarm.v1.MoveVolumeRequest;
import dev.swarm.v1.Preview;
import dev.swarm.v1.PreviewRequest;
import dev.swarm.v1.PreviewedOperation;
import dev.swarm.v1.RemoveVolumeRequest;
import dev.swarm.v1.VolumeReference;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateNodeRequest;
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

  private Preview preview(PreviewedOperation.Builder operation) throws RejectedException {
    return new RequestPreview(
            cluster.backlog(), Permissions.ALL, voters, managers, cluster.now(), timedOut)
        .of(PreviewRequest.newBuilder().addOperations(operation).build());
  }

  /** Marks a harmful effect with "!", and omits the scheduler's details. */
  private List<String> effects(PreviewedOperation.Builder operation) throws RejectedException {
    return preview(operation).getEffectsList().stream()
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
    VolumeReference data = VolumeReference.newBuilder().setName("shop_data").setNode("h1").build();

    assertEquals(
        List.of("volume shop_data moves from h1 to h2", "shop_db.1 moves from h1 to h2"),
        effects(
            PreviewedOperation.newBuilder()
                .setMoveVolume(
                    MoveVolumeRequest.newBuilder().setVolume(data).setDestination("h2"))));

    cluster.update(db, replicas(DB, 0));
    cluster.run();
    assertEquals(
        List.of("! volume shop_data on h1 is deleted, with data that no other copy may have"),
        effects(
            PreviewedOperation.newBuilder()
                .setRemoveVolume(RemoveVolumeRequest.newBuilder().setVolume(data).setForce(true))));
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
