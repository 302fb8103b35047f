package dev.swarm.core.data.volume;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.volume.InventoryControl;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.orchestration.move.VolumeControl;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.UnmarkedVolumeNames;
import dev.swarm.v1.VolumeInventory;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator has created the volume "media" with options. The services mount it without any. */
class PreparedVolumesTest extends VolumeScenario {
  private static final ServiceSpec WRITER = writing(replicated("web", 1), "media");
  private static final String LACKS = "lacks external volume media";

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

  private void create(NodeId node, String type) {
    var description = cluster.node(node).description().toBuilder();
    description
        .getEngineBuilder()
        .addVolumes(Storage.describe("media", "local", Map.of("type", type)));
    cluster.apply(new Change.PutNode(cluster.node(node).withDescription(description.build())));
    report(node, "media");
  }

  @ParameterizedTest
  @ValueSource(strings = {"nfs", "none", "ext4"})
  void firstTaskGoesToTheBusiestNodeIfOnlyItHasTheVolume(String type) {
    create(a, type);
    cluster.submit(
        lastMount(
            label(WRITER, StackLabel.KEY, "shop"),
            mount -> mount.getVolumeOptionsBuilder().putLabels(StackLabel.KEY, "shop")));
    assertRunOn(a, "web");
  }

  @Test
  void replicasSpreadOnlyOverTheNodesWithTheShare() {
    create(a, "nfs");
    create(b, "nfs");
    cluster.submit(writing(replicated("web", 6), "media"));
    assertEquals(Set.of(a, b), nodesOf("web"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"nfs", "none"})
  void readerOfAFailedNodeWaitsUntilAnotherNodeHasTheVolume(String type) {
    create(b, type);
    cluster.submit(reading(replicated("web", 1), "media"));
    assertRunOn(b, "web");

    cluster.state(b, Node.State.DOWN);
    pass(Duration.ofHours(1));
    assertTrue(
        cluster.tasks(service("web").id()).stream()
            .noneMatch(task -> Set.of(a, c).contains(task.node())));

    create(a, type);
    assertRunOn(a, "web");
  }

  @Test
  void constraintDoesNotTakeAWriterFromItsShare() {
    create(b, "nfs");
    cluster.submit(WRITER);
    assertRunOn(b, "web");

    cluster.update(service("web").id(), constraint(WRITER, "node.hostname==c"));
    assertWaits("web", LACKS);
  }

  @Test
  void plainVolumeOfTheSameNameReleasesTheTask() {
    create(b, "nfs");
    cluster.submit(constraint(WRITER, "node.hostname==c"));
    assertWaits("web", LACKS);

    report(c, "media");
    assertRunOn(c, "web");
  }

  @Test
  void writerWithADelayStartsWithoutTheShare() {
    create(b, "nfs");
    cluster.submit(label(WRITER, "dev.swarm.reschedule-after", "1m"));
    assertRunOn(b, "web");

    cluster.state(b, Node.State.DOWN);
    pass(Duration.ofMinutes(2));
    pass(Duration.ofMinutes(2));
    assertTrue(Set.of(a, c).contains(task("web").node()), task("web").status().err());
  }

  @Test
  void localVolumeMovesOnlyToANodeWithTheShare() {
    create(b, "nfs");
    cluster.submit(writing(WRITER, "own"));
    assertRunOn(b, "web");

    Verdict<?> verdict =
        new VolumeControl("own", b)
            .move(c)
            .decide(cluster.snapshot(), new Decision.Context(cluster.now(), 1, () -> "move"));
    assertContains("external volume media, which node c lacks", verdict.toString());
  }

  @Test
  void globalServiceNeedsTheShareOnEachNode() {
    create(b, "nfs");
    cluster.submit(writing(global("web"), "media"));
    assertEquals(Set.of(b, NodeId.NONE), nodesOf("web"));
  }

  @Test
  void perNodeVolumeMayBeOnASpecialDiskOfOneNode() {
    create(b, "ext4");
    cluster.submit(writing(global("web"), "media"));
    assertEquals(Set.of(a, b, c), nodesOf("web"));
  }

  @Test
  void tmpfsHasNoDataToFollow() {
    create(a, "tmpfs");
    cluster.submit(constraint(WRITER, "node.hostname==c"));
    assertRunOn(c, "web");
  }
}
