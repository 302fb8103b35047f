package dev.swarm.compose.build;

import static dev.swarm.core.stage.ServiceSpecFixtures.bind;
import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.VolumeCopy;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The platform of a build for two amd64 nodes and one arm64 node. */
class ProjectPlatformsTest {
  private static final ServiceSpec WEB = replicated("web", 1);

  private final ClusterFixture cluster = new ClusterFixture();
  private final NodeId arm = cluster.node("arm");
  private final ListVolumesResponse.Builder listing = ListVolumesResponse.newBuilder();

  @BeforeEach
  void addNodes() {
    cluster.platform(arm, "linux", "aarch64");
    cluster.node("amd1");
    cluster.node("amd2");
  }

  @Test
  void firstBuildIsForMostEligibleNodes() {
    assertEquals("linux/amd64", platform(WEB));
    assertEquals("linux/arm64", platform(constraint(WEB, "node.id==arm")));
  }

  @Test
  void rebuildKeepsThePlatformWhileANodeIsAvailable() {
    assertEquals("linux/arm64", platform(WEB, "arm64"));
    cluster.state(arm, Node.State.DOWN);
    assertEquals("linux/amd64", platform(WEB, "arm64"));
    assertEquals("linux/arm64", platform(constraint(WEB, "node.id==arm"), "arm64"));
  }

  @Test
  void buildThatReplacesAMultiPlatformImageIsForMostNodes() {
    assertEquals("linux/amd64", platform(WEB, "arm64", "amd64"));
  }

  @Test
  void buildIsForTheNodeWithTheVolumeEvenIfItIsDown() {
    listing.addCopiesBuilder().setName("data").setNodeId("arm").setState(VolumeCopy.State.CURRENT);
    listing.addCopiesBuilder().setName("data").setNodeId("amd1");
    cluster.state(arm, Node.State.DOWN);

    assertEquals("linux/arm64", platform(volume(WEB, "data"), "amd64", "arm64"));
    assertEquals("linux/amd64", platform(volume(WEB, "other")));
    assertEquals("linux/amd64", platform(constraint(volume(WEB, "data"), "node.id!=arm")));
  }

  @Test
  void buildIsForTheNodeWithAVolumeThatNoServiceHasUsed() {
    listing.addCopiesBuilder().setName("data").setNodeId("arm");
    assertEquals("linux/arm64", platform(volume(WEB, "data")));
  }

  @Test
  void buildIsForTheNodeWithTheWrittenHostPath() {
    listing.addHostPathsBuilder().setPath("/srv/data").addUsesBuilder().setNodeId("arm");
    assertEquals("linux/arm64", platform(bind(WEB, "/srv/data")));
  }

  private String platform(ServiceSpec wanted, String... deployedArchitectures) {
    ServiceSpec.Builder deployed = ServiceSpec.newBuilder();
    for (String name : deployedArchitectures) {
      deployed.getTaskBuilder().getPlacementBuilder().addPlatformsBuilder().setArchitecture(name);
    }
    return ProjectPlatforms.of(
            wanted,
            deployed.build(),
            cluster.snapshot().nodes().stream().toList(),
            ProjectPlatforms.nodesWithData(wanted, listing.build(), Optional.empty()))
        .orElseThrow();
  }
}
