package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicas;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.control.volume.InventoryControl;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.core.model.spec.MoveVolumes;
import dev.swarm.core.model.spec.VolumeKind;
import dev.swarm.core.orchestration.drain.DrainControl;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.core.report.health.MissingData;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.DrainNodeRequest;
import dev.swarm.v1.Progress;
import dev.swarm.v1.ServiceProgressRequest;
import dev.swarm.v1.VolumeInventory;
import dev.swarm.v1.VolumeMark;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class VolumeConsentTest extends VolumeScenario {
  private static final ServiceSpec ON_A = constraint(DB, "node.hostname==a");
  private static final ServiceSpec ON_C = constraint(DB, "node.hostname==c");

  private Progress progress() {
    var request =
        ServiceProgressRequest.newBuilder().setServiceId(service("db").id().value()).build();
    return ServiceConvergence.of(cluster.snapshot(), request, cluster.now().plusSeconds(60))
        .orElseThrow()
        .getProgress();
  }

  private String rollBack() {
    return cluster
        .accept(
            ServiceControl.update(
                ClusterFixture.updateOf(service("db"))
                    .setRollback(UpdateServiceRequest.Rollback.PREVIOUS)
                    .build()))
        .getWarningsList()
        .toString();
  }

  @Test
  void newConstraintNamesTheVolumeAndItsRollbackReturnsToTheData() {
    cluster.submit(ON_A);
    pass(Duration.ofMinutes(1));
    assertContains(
        "exclude node a, which has volume data",
        cluster.submit(label(ON_C, LeaveVolumes.LABEL, "true")));
    assertRunOn(c, "db");

    assertContains("exclude node c, which has volume data", rollBack());
    assertRunOn(a, "db");
  }

  @Test
  void restoredConstraintIsNotConsent() {
    cluster.submit(ON_A);
    pass(Duration.ofMinutes(1));
    cluster.submit(image(DB, "two"));
    move(a, b);

    assertContains("keeps its current constraints", rollBack());

    assertRunOn(b, "db");
    assertEquals(DB.getTask().getContainer(), task("db").template().spec().getContainer());
  }

  @Test
  void changedNodeLabelIsNotConsent() {
    ServiceSpec spec = constraint(DB, "node.labels.db==yes");
    cluster.label(a, "db", "yes");
    cluster.submit(spec);
    cluster.label(b, "db", "yes");
    cluster.label(a, "db", "no");

    assertContains("tasks of service db wait", cluster.submit(image(spec, "two")));
    assertWaits("db", "swarm volume move data");

    move(a, b);
    assertRunOn(b, "db");
  }

  @Test
  void updateTakesTheDataAlongAndStaysOnTheSourceIfThatFails() {
    cluster.submit(with(ON_C, MoveVolumes::request));
    assertRunOn(a, "db");
    assertEquals(Progress.State.WAITING, progress().getState());
    assertEquals(ON_C, service("db").spec());

    failMoveInItsLastPass();
    assertRunOn(a, "db");
    assertContains("the disk is full", progress().getMessage());

    cluster.submit(with(ON_C, MoveVolumes::request));
    finishMove();
    assertRunOn(c, "db");
    assertEquals(Progress.State.DONE, progress().getState());
    assertEquals(List.of(), MissingData.of(cluster.snapshot()));
  }

  @Test
  void updateBringsTwoVolumesTogether() {
    cluster.submit(volume(replicated("app", 1), "files"));
    ServiceSpec both = reading(reading(replicated("backup", 1), "data"), "files");

    assertContains("volumes data and files are on different nodes", cluster.submit(both));
    assertWaits("backup", "bring them together");

    cluster.submit(with(both, MoveVolumes::request));
    finishMove();
    assertRunOn(a, "db", "app", "backup");
  }

  @Test
  void plainDrainKeepsTheDataOfAServiceThatIsScaledToZero() {
    cluster.submit(replicas(DB, 0));
    accept(DrainControl.start(DrainNodeRequest.newBuilder().setNodeId("a").build()));

    cluster.submit(DB);

    assertWaits("db", "to become active");
  }

  @Test
  void impossibleKindIsRejected() {
    for (ServiceSpec spec :
        List.of(
            ofKind(volume(replicated("x", 1), "data"), "one"),
            ofKind(volume(global("x"), "data"), "single"))) {
      Verdict<?> verdict =
          ServiceControl.create(CreateServiceRequest.newBuilder().setSpec(spec).build())
              .decide(cluster.snapshot(), new Decision.Context(cluster.now(), 99, () -> "id"));
      assertContains(
          VolumeKind.LABEL,
          assertInstanceOf(Verdict.Rejected.class, verdict).rejection().message());
    }
  }

  @Test
  void replicasStayTogetherIfTheDrainedNodeReturnsWhileTheFirstOneStarts() {
    ServiceSpec one = ofKind(DB, "single");
    cluster.submit(replicas(one, 2));
    cluster.submit(one);
    assertRunOn(a, "db");
    cluster.drainWithoutData(a);
    cluster.settle();
    while (task("db").node().isNone() || task("db").isHeld()) {
      cluster.simulateAgents();
      cluster.advanceTime(Duration.ofSeconds(5));
      cluster.settle();
    }
    NodeId chosen = task("db").node();

    cluster.availability(a, NodeSpec.Availability.ACTIVE);
    cluster.update(service("db").id(), replicas(one, 3));
    cluster.settle();

    assertRunOn(chosen, "db");
  }

  @Test
  void outageStopsNoTaskWhoseUpdateWaitsForItsHostPath() {
    ServiceSpec files =
        constraint(ServiceSpecFixtures.bind(replicated("files", 1), "/srv"), "node.hostname==b");
    cluster.submit(
        constraint(ServiceSpecFixtures.port(replicated("web", 1), 80), "node.hostname==b"));
    cluster.submit(files);
    TaskId old = task("files").id();
    cluster.submit(ServiceSpecFixtures.port(files, 80));

    cluster.state(b, Node.State.DOWN);
    pass(Duration.ofSeconds(2));
    cluster.advanceTime(Duration.ofSeconds(1));
    cluster.state(b, Node.State.READY);
    cluster.run();

    assertEquals(TaskState.RUNNING, cluster.task(old).desired());
  }

  @Test
  void newCopyOnAFormerNodeIsNotCalledOlder() {
    move(a, b);
    cluster.apply(new Change.Remove(StoredKinds.VOLUMES, NodeVolume.id("data", a)));
    VolumeMark created = VolumeMark.newBuilder().setDataId(7).setGeneration(1000).build();
    accept(
        InventoryControl.record(a, VolumeInventory.newBuilder().putMarks("data", created).build()));

    cluster.submit(label(ON_A, LeaveVolumes.LABEL, "true"));

    assertRunOn(a, "db");
    NodeVolume copy = Volumes.find(cluster.snapshot(), "data", a).orElseThrow();
    assertEquals(b, copy.dataLeftOn());
    assertFalse(copy.outdated());
  }

  @Test
  void taskOfAFailedMoveDoesNotReturnToANodeUnderMaintenance() {
    cluster.submit(with(ON_C, MoveVolumes::request));
    failMoveInItsLastPass();

    accept(
        DrainControl.start(
            DrainNodeRequest.newBuilder().setNodeId("a").setStopPinned(true).build()));

    assertWaits("db", "to become active");
  }
}
