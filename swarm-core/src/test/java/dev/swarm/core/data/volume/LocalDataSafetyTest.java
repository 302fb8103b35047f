package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.core.control.node.NodeDecisions;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.orchestration.move.VolumeOperations;
import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.report.health.MissingData;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** With default settings, the database never starts without its local volume. */
class LocalDataSafetyTest extends DataSafetyScenario {
  private static final String LEAVE = "swarm node drain --allow-pending --leave-volumes a";

  @Test
  void writerWaitsForItsDownNodeWhileStatelessTasksLeave() {
    fail(a);
    assertEquals(5, writersOf("load").stream().filter(node -> !node.equals(a)).count());
    assertStartsNowhereElse("db");
    assertAdvises("db", LEAVE);
  }

  @Test
  void swarmsDelayIsConsent() {
    cluster.rescheduleAfter("1h");
    fail(a);
    settle(Duration.ofMinutes(59));
    assertEquals(List.of(a), writersOf("db"));
    assertStartsElsewhere("db", Duration.ofMinutes(2));
  }

  @Test
  void previousFeatureLevelWaitsFiveMinutes() {
    cluster.cluster(11, 5);
    fail(a);
    assertStartsElsewhere("db", Duration.ofMinutes(5));
  }

  @Test
  void drainMovesTheVolume() {
    drain(a);
    assertRunOn(a, "db");
    assertRunOn(finishMove(), "db");
  }

  @Test
  void drainMovesTheVolumeOfAServiceWithItsOwnDelay() {
    cluster.submit(waiting(DB, "0s"));
    drain(a);
    assertRunOn(finishMove(), "db");
  }

  @Test
  void taskOnADockerEngineNodeStopsLastAndWaits() {
    cluster.runtimes(a);
    drain(a);
    assertEquals(a, task("db").node());
    assertEquals(TaskState.RUNNING, task("db").state());

    assertWaits("db", "without the Swarm daemon");
    assertAdvises("db", LEAVE);
    cluster.availability(a, NodeSpec.Availability.ACTIVE);
    assertRunOn(a, "db");
  }

  @Test
  void taskStopsAndWaitsIfItsMoveFails() {
    drain(a);
    failMoveInItsLastPass();
    assertWaits("db", "the disk is full");
  }

  @Test
  void ownDelayEndsTheWaitForDataThatCannotMove() {
    cluster.submit(waiting(DB, "10m"));
    cluster.runtimes(a);
    drain(a);
    settle(Duration.ofMinutes(9));
    assertEquals(List.of(), writersOf("db"));
    assertStartsElsewhere("db", Duration.ofMinutes(2));
  }

  @Test
  void drainOfADownNodeKeepsTheDataAndMovesItWhenTheNodeReturns() {
    fail(a);
    drain(a);
    assertStartsNowhereElse("db");
    cluster.state(a, Node.State.READY);
    cluster.run();
    assertRunOn(finishMove(), "db");
  }

  @Test
  void drainDuringAnEngineOutageMovesTheVolumeWhenTheEngineReturns() {
    NodeDescription healthy = cluster.node(a).description();
    register(withoutEngine(healthy));
    drain(a);
    assertEquals(List.of(), VolumeOperations.all(cluster.snapshot()).toList());
    register(healthy);
    assertRunOn(a, "db");
    assertRunOn(finishMove(), "db");
  }

  @Test
  void moveThatFailedAtTheStartOfAnEngineOutageIsRepeated() {
    NodeDescription healthy = cluster.node(a).description();
    drain(a);
    failMoveInItsLastPass();
    register(withoutEngine(healthy));
    register(healthy);
    assertRunOn(finishMove(), "db");
  }

  private static NodeDescription withoutEngine(NodeDescription healthy) {
    NodeDescription.Builder away = healthy.toBuilder();
    away.getEngineBuilder()
        .addPluginsBuilder()
        .setType(Node.RUNTIME_PLUGIN)
        .setName(Node.ENGINE_AWAY);
    return away.build();
  }

  private void register(NodeDescription description) {
    cluster.accept(NodeDecisions.register(a, description, "10.0.0.1"));
    cluster.run();
  }

  @Test
  void nodeLabelIsConsentForOneDrain() {
    fail(a);
    drain(a);
    drain(a, LeaveVolumes.LABEL);
    assertStartsElsewhere("db", Duration.ZERO);
    assertFalse(cluster.node(a).spec().getAnnotations().containsLabels(LeaveVolumes.LABEL));
  }

  @Test
  void storedLabelIsNoConsent() {
    cluster.label(a, LeaveVolumes.LABEL, "true");
    drain(a);
    assertRunOn(finishMove(), "db");
  }

  @Test
  void boundVolumeIsLocalUnlessItsDirectoryIsShared() {
    ServiceSpec bound =
        lastMount(
            volume(replicated("app", 1), "bound"),
            mount ->
                mount
                    .getVolumeOptionsBuilder()
                    .getDriverConfigBuilder()
                    .putOptions("o", "bind")
                    .putOptions("device", "/mnt/app"));
    remove("db");
    startOnA(bound);
    assertRefused(on(bound, c), "has driver options");

    List.of(a, c).forEach(node -> mount(node, "/mnt", true));
    drain(a);
    assertRunOn(c, "app");
    assertEquals(List.of(), MissingData.of(cluster.snapshot()));
    fail(c);
    settle(Duration.ofDays(1));
    assertAdvises("app", "make sure that the node is off");
    remove("app");
    // The nodes' shared file systems alone do not show where the volume's directory is.
    assertEquals(1, MissingData.of(cluster.snapshot()).size());
    for (NodeId id : List.of(a, c)) {
      NodeDescription.Builder description = cluster.node(id).description().toBuilder();
      description.getEngineBuilder().addSharedBoundVolumes("bound");
      cluster.apply(new Change.PutNode(cluster.node(id).withDescription(description.build())));
    }
    assertEquals(List.of(), MissingData.of(cluster.snapshot()));
  }

  @Test
  void stoppedServiceDoesNotStartEmptyOnAnotherNodeDuringADrain() {
    cluster.submit(replicas(DB, 0));
    cluster.runtimes(a);
    drain(a);
    cluster.submit(DB);
    assertWaits("db", "to become active");
  }

  @Test
  void newConstraintMovesTheVolume() {
    cluster.submit(on(DB, c));
    assertRunOn(a, "db");
    assertEquals(c, finishMove());
    assertRunOn(c, "db");
  }

  @Test
  void serviceThatIsCreatedAgainWithAConstraintTakesItsVolumeAlong() {
    remove("db");
    cluster.run();
    cluster.submit(on(DB, c));
    assertEquals(c, finishMove());
    assertRunOn(c, "db");
  }

  @Test
  void constraintIsRefusedIfTheVolumeCannotMove() {
    assertRefused(constraint(DB, "node.labels.disk==ssd"), "no node meets the constraints");
    cluster.runtimes(c);
    assertRefused(on(DB, c), "node c runs Docker Engine");
    cluster.submit(on(volume(replicated("cron", 1), "data"), a));
    assertRefused(on(DB, b), "service cron also uses it");
    fail(a);
    assertRefused(on(DB, b), "node a is Down");
  }

  @Test
  void serviceLabelIsConsentForOneConstraint() {
    cluster.submit(leavingVolumes(on(DB, c)));
    assertRunOn(c, "db");
    assertEquals(on(DB, c), service("db").spec());
  }

  @Test
  void newUserThatCannotReachTheDataIsRefusedUnlessTheVolumeIsPerNode() {
    ServiceSpec report = on(reading(replicated("report", 1), "data"), c);
    assertRefused(report, "service db uses it there");
    cluster.submit(ofKind(report, "per-node"));
    assertRunOn(c, "report");
    assertRunOn(a, "db");
  }

  @Test
  void taskWaitsForARemovedNodeUntilTheVolumeIsResolved() {
    remove(a);
    assertWaits("db", "was removed");
    assertAdvises("db", "swarm volume resolve data");

    remove("db");
    cluster.submit(DB);
    assertWaits("db", "was removed");

    accept(VolumeControl.resolve("data", NodeId.NONE));
    assertStartsElsewhere("db", Duration.ZERO);
  }

  @Test
  void healthNamesAStoppedServiceWhoseNodeWasRemoved() {
    cluster.submit(replicas(DB, 0));
    remove(a);
    assertContains("swarm volume resolve data", Diagnoses.of(cluster).report().toString());
  }

  @Test
  void ownDelayEndsTheWaitForARemovedNode() {
    remove(a);
    cluster.submit(waiting(DB, "0s"));
    assertStartsElsewhere("db", Duration.ZERO);
  }

  @Test
  void oneWritersDelayDoesNotGiveUpAnotherWritersData() {
    cluster.submit(waiting(volume(replicated("cron", 1), "data"), "0s"));
    remove(a);
    assertWaits("cron", "was removed");
    assertWaits("db", "was removed");
  }
}
