package dev.swarm.core.operation.image;

import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.globalJob;
import static dev.swarm.core.stage.ServiceSpecFixtures.image;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.update;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.v1.ImageBlob;
import dev.swarm.v1.ImageContent;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Placement in a swarm with one amd64 node and one arm64 node. */
class MixedPlatformsTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId amd = node("amd", "x86_64");
  private final NodeId arm = node("arm", "aarch64");
  private int pushes;

  @BeforeEach
  void initialize() {
    cluster.historyLimit(5);
  }

  @ParameterizedTest
  @CsvSource({"amd64, amd", "arm64, arm", "arm, arm"})
  void replicasRunOnlyOnThePushedImagesPlatform(String architecture, String node) {
    assertEquals("", cluster.submit(pushed(replicated("web", 2), architecture)));
    assertEquals(List.of("RUNNING " + node, "RUNNING " + node), tasks());
  }

  @Test
  void globalServiceSkipsTheOtherPlatformWithAWarningAndCanBeUpdated() {
    String warning = cluster.submit(pushed(global("web"), "arm64"));
    assertEquals(List.of("RUNNING arm"), tasks());
    assertTrue(warning.contains("gets no task on linux/amd64 nodes"), warning);

    cluster.submit(pushed(global("web"), "arm64"));
    finishUpdate();
    assertEquals(List.of("RUNNING arm"), tasks());
    assertEquals(UpdateState.COMPLETED, web().updateStatus().orElseThrow().getState());
  }

  @Test
  void globalJobSkipsTheOtherPlatform() {
    cluster.submit(pushed(globalJob("web"), "arm64"));
    assertEquals(List.of(arm), cluster.tasks().stream().map(task -> task.node()).toList());
  }

  @Test
  void globalServiceFollowsARebuildForTheOtherPlatform() {
    cluster.submit(pushed(global("web"), "arm64"));
    cluster.submit(pushed(global("web"), "amd64"));
    finishUpdate();
    assertEquals(List.of("RUNNING amd"), tasks());
  }

  @Test
  void replicasFollowARebuildAtTheUpdatesPace() {
    cluster.submit(pushed(slowlyUpdated(), "amd64"));
    cluster.submit(pushed(slowlyUpdated(), "arm64"));
    assertEquals(List.of("RUNNING amd", "RUNNING arm"), tasks());

    finishUpdate();
    assertEquals(List.of("RUNNING arm", "RUNNING arm"), tasks());
  }

  @Test
  void pendingTaskOfTheEarlierImageKeepsItsPlatform() {
    cluster.availability(amd, Availability.PAUSE);
    ServiceSpec first = pushed(slowlyUpdated(), "amd64");
    cluster.submit(first);
    cluster.submit(pushed(slowlyUpdated(), "arm64"));

    String earlier = first.getTask().getContainer().getImage();
    assertEquals(
        List.of(NodeId.NONE, NodeId.NONE),
        cluster.tasks().stream()
            .filter(task -> task.template().spec().getContainer().getImage().equals(earlier))
            .map(task -> task.node())
            .toList());
    finishUpdate();
    assertEquals(List.of("RUNNING arm", "RUNNING arm"), tasks());
  }

  @Test
  void rebuildThatCannotRunBesideItsVolumeLeavesTheOldTaskRunning() {
    ServiceSpec spec = volume(replicated("web", 1), "data");
    cluster.submit(pushed(spec, "arm64"));
    cluster.submit(pushed(spec, "amd64"));
    finishUpdate();
    assertEquals(List.of("PENDING", "RUNNING arm"), tasks());
  }

  @ParameterizedTest
  @CsvSource({"amd64, amd", "arm64, arm"})
  void sharedVolumeIsCreatedWhereAllItsUsersCanRun(String architecture, String node) {
    for (ServiceSpec spec :
        List.of(replicated("proxy", 1), pushed(replicated("web", 1), architecture))) {
      cluster.accept(
          ServiceControl.create(
              CreateServiceRequest.newBuilder().setSpec(volume(spec, "static")).build()));
    }
    cluster.run();
    assertEquals(List.of("RUNNING " + node), tasks());
    assertEquals(1, cluster.tasks().stream().map(task -> task.node()).distinct().count());
  }

  @Test
  void multiPlatformRegistryImageRunsOnBothPlatforms() {
    cluster.submit(fromRegistry(linux("amd64"), linux("arm64")));
    assertEquals(List.of("RUNNING amd", "RUNNING arm"), tasks());
  }

  @Test
  void globalTaskOfARegistryImageIsPendingOnTheOtherPlatformAsInDocker() {
    cluster.submit(fromRegistry(linux("amd64")));
    assertEquals(List.of("PENDING arm", "RUNNING amd"), tasks());
  }

  private NodeId node(String name, String architecture) {
    Node node = cluster.node(cluster.node(name));
    cluster.apply(
        new Change.PutNode(
            node.withDescription(
                node.description().toBuilder()
                    .setPlatform(linux(architecture))
                    .setFeatureLevel(FeatureLevel.MINIMUM)
                    .build())));
    return node.id();
  }

  private static Platform linux(String architecture) {
    return Platform.newBuilder().setOs("linux").setArchitecture(architecture).build();
  }

  private ServiceSpec pushed(ServiceSpec spec, String architecture) {
    ImageContent content =
        ImageContent.newBuilder()
            .setManifest(ImageBlob.newBuilder().setDigest("sha256:%064d".formatted(++pushes)))
            .setPlatform(linux(architecture))
            .build();
    return image(spec, cluster.accept(PushControl.store("", "built", content)).getReference());
  }

  private static ServiceSpec fromRegistry(Platform... platforms) {
    return with(
        global("web"),
        spec -> spec.getTaskBuilder().getPlacementBuilder().addAllPlatforms(List.of(platforms)));
  }

  private static ServiceSpec slowlyUpdated() {
    return update(
        replicated("web", 2), config -> config.setParallelism(1).getDelayBuilder().setSeconds(30));
  }

  private void finishUpdate() {
    for (int step = 0; step < 3; step++) {
      cluster.advanceTime(Duration.ofMinutes(1));
      cluster.run();
    }
  }

  private Service web() {
    return cluster.snapshot().serviceNamed("web").orElseThrow();
  }

  private List<String> tasks() {
    return cluster.liveTasks(web().id()).stream()
        .map(task -> (task.state().name() + " " + task.node().value()).strip())
        .sorted()
        .toList();
  }
}
