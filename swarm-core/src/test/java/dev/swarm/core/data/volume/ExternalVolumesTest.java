package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.volume.InventoryControl;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.report.health.Diagnoses;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.UnmarkedVolumeNames;
import dev.swarm.v1.VolumeInventory;
import dev.swarm.v1.VolumeMark;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExternalVolumesTest extends VolumeScenario {
  private static final ServiceSpec WEB = label(replicated("web", 1), StackLabel.KEY, "shop");

  @BeforeEach
  void reportNoVolumes() {
    cluster.cluster(FeatureLevel.known(), 5);
    Stream.of(a, b, c).forEach(node -> report(node));
  }

  private void report(NodeId node, String... names) {
    accept(
        InventoryControl.record(
            node,
            VolumeInventory.newBuilder()
                .setUnmarked(UnmarkedVolumeNames.newBuilder().addAllNames(List.of(names)))
                .build()));
  }

  private static ServiceSpec external(ServiceSpec spec) {
    return lastMount(
        writing(label(spec, StackLabel.KEY, "shop"), "nfs"),
        mount -> mount.getVolumeOptionsBuilder().setNocopy(false));
  }

  @Test
  void allReplicasGoToTheBusiestNodeIfOnlyItHasTheVolume() {
    report(a, "nfs");
    cluster.submit(external(replicated("web", 3)));
    assertRunOn(a, "web");
  }

  @Test
  void readerGoesToAVolumeWithFiles() {
    accept(
        InventoryControl.record(
            a,
            VolumeInventory.newBuilder()
                .putMarks("nfs", VolumeMark.newBuilder().setDataId(5).build())
                .setUnmarked(UnmarkedVolumeNames.getDefaultInstance())
                .build()));
    cluster.submit(lastMount(external(replicated("web", 2)), mount -> mount.setReadonly(true)));
    assertRunOn(a, "web");
  }

  @Test
  void taskWaitsWithARemedyUntilANodeHasTheVolume() {
    cluster.submit(external(WEB));
    assertWaits("web", "lacks external volume nfs");
    assertContains("docker volume create", Diagnoses.of(cluster).problems().getFirst().getRemedy());

    report(c, "nfs");
    assertRunOn(c, "web");
  }

  @Test
  void consentToLeaveTheDataDoesNotCreateTheVolume() {
    report(b, "nfs");
    cluster.submit(label(external(WEB), "dev.swarm.reschedule-after", "0s"));
    assertRunOn(b, "web");

    cluster.state(b, Node.State.DOWN);
    pass(Duration.ofHours(1));
    assertTrue(
        cluster.tasks(service("web").id()).stream()
            .noneMatch(task -> Set.of(a, c).contains(task.node())));

    report(c, "nfs");
    assertRunOn(c, "web");
  }

  @Test
  void taskLeavesTheNodeWhoseVolumeWasRemoved() {
    report(b, "nfs");
    cluster.submit(external(WEB));
    assertRunOn(b, "web");

    report(b);
    cluster.report(task("web").id(), TaskState.FAILED);
    pass(Duration.ofMinutes(1));
    assertWaits("web", "node b, which lacks external volume nfs");
  }

  @Test
  void globalTaskRunsOnlyOnTheNodesWithTheVolume() {
    report(b, "nfs");
    cluster.submit(external(global("web")));
    assertEquals(Set.of(b, NodeId.NONE), nodesOf("web"));
  }

  @Test
  void nodeThatCannotReportIsUsedOnlyIfNoneHasTheVolume() {
    accept(InventoryControl.record(c, VolumeInventory.getDefaultInstance()));
    cluster.submit(lastMount(external(WEB), mount -> mount.setSource("unreported")));
    assertRunOn(c, "web");

    report(a, "nfs");
    cluster.submit(external(replicated("other", 2)));
    assertRunOn(a, "other");
  }

  @Test
  void stacksOwnAndAddedVolumesAreStillCreated() {
    cluster.submit(
        lastMount(
            writing(writing(WEB, "added"), "own"),
            mount -> mount.getVolumeOptionsBuilder().putLabels(StackLabel.KEY, "shop")));
    cluster.run();
    assertEquals(TaskState.RUNNING, task("web").state());
  }

  @Test
  void kindMakesAVolumeExternalOnlyInAProject() {
    ServiceSpec added = ofKind(writing(WEB, "added"), "single");
    cluster.submit(added);
    cluster.run();
    assertEquals(TaskState.RUNNING, task("web").state());

    ServiceSpec project = label(replicated("app", 1), ProjectLabels.PROJECT, "shop");
    cluster.submit(ofKind(external(project), "single"));
    assertWaits("app", "lacks external volume nfs");
  }

  @Test
  void volumeThatAnUpdateAddsToAProjectIsExternalOnlyIfAServiceHasItAsSuch() {
    ServiceSpec project = label(WEB, ProjectLabels.PROJECT, "shop");
    cluster.submit(project);
    ServiceSpec added = ofKind(writing(project, "added"), "single");
    cluster.submit(added);
    pass(Duration.ofMinutes(1));
    Task first = task("web");
    assertEquals(TaskState.RUNNING, first.state());

    cluster.submit(added);
    pass(Duration.ofMinutes(1));
    assertEquals(first.id(), task("web").id());

    cluster.submit(external(replicated("app", 1)));
    cluster.submit(ofKind(writing(project, "nfs"), "single"));
    pass(Duration.ofMinutes(1));
    assertContains("lacks external volume nfs", task("web").status().err());
  }

  @Test
  void localVolumeMovesOnlyToANodeWithTheExternalOne() {
    report(b, "nfs");
    cluster.submit(lastMount(external(writing(WEB, "own")), mount -> mount.setReadonly(true)));
    assertRunOn(b, "web");

    Verdict<?> verdict =
        new VolumeControl("own", b)
            .move(c)
            .decide(cluster.snapshot(), new Decision.Context(cluster.now(), 1, () -> "move"));
    assertContains("external volume nfs, which node c lacks", verdict.toString());
  }
}
