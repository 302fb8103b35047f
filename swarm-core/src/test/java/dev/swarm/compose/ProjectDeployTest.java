package dev.swarm.compose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.deploy.ResolveImage;
import dev.swarm.core.model.Node;
import dev.swarm.host.registry.ImageLookups;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.StackPlan;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProjectDeployTest {
  @TempDir Path folder;

  private final ListVolumesResponse.Builder listing = ListVolumesResponse.newBuilder();
  private final Map<String, String> imported = new HashMap<>();
  private final List<ServiceSpec> deployed = new ArrayList<>();
  private final StackPlan.Volume.Builder planned =
      StackPlan.Volume.newBuilder().setName("app_dir-data");
  private boolean admin = true;

  private final class Cluster implements ProjectCluster {
    @Override
    public List<Node> nodes() {
      return List.of();
    }

    @Override
    public List<ServiceSpec> services() {
      return deployed;
    }

    @Override
    public ListVolumesResponse volumes() {
      return listing.build();
    }

    @Override
    public StackPlan plan(DeployRequest request) {
      StackPlan.Builder plan = StackPlan.newBuilder().addVolumes(planned);
      plan.getPredictionBuilder().addChangesBuilder().setService("app_db").setToNode("two");
      return plan.build();
    }

    @Override
    public String push(String name, String localImage) {
      throw new AssertionError("nothing is built");
    }

    @Override
    public boolean mayImport() {
      return admin;
    }

    @Override
    public void importVolume(String name, String node, InputStream archive) throws IOException {
      imported.put(
          name + " on " + node, new String(archive.readAllBytes(), StandardCharsets.UTF_8));
    }

    @Override
    public void report(String line) {}
  }

  private ProjectDeploy deploy() throws IOException {
    ComposeFixture.write(
        folder,
        "== compose.yaml\n"
            + "services: {db: {image: db, volumes: ['./data:/data', './missing:/m']}}\n"
            + "== data/rows\n"
            + "first row");
    return new ProjectDeploy(
        ComposeFile.project(folder).variables(Map.of()).read(),
        DeployRequest.newBuilder().setStack("app").build(),
        new ImageLookups(unused -> ImageLookup.getDefaultInstance(), unused -> ""),
        ResolveImage.NEVER,
        new Cluster());
  }

  private void expectRejection(String part) {
    String message = String.valueOf(assertThrows(ComposeError.class, this::deploy).getMessage());
    assertTrue(message.contains("compose.yaml:1:") && message.contains(part), message);
  }

  @Test
  void managersChooseTheNodeOfANewVolume() throws IOException {
    planned.setImportObstacle("no node suits");
    assertThrows(ComposeError.class, () -> deploy().prepare());
    assertEquals(Map.of(), imported);
    planned.clearImportObstacle().setImportNode("three");
    var unused = deploy().prepare();
    assertEquals(Set.of("app_dir-data on three"), imported.keySet());
  }

  @Test
  void predictionOfOlderManagersNamesTheNode() throws IOException {
    var unused = deploy().prepare();
    assertEquals(Set.of("app_dir-data on two"), imported.keySet());
  }

  @Test
  void existingVolumeIsNeverFilledAgain() throws IOException {
    listing.addCopiesBuilder().setName("app_dir-data").setNodeName("one");
    admin = false;
    var unused = deploy().prepare();
    assertEquals(Map.of(), imported);
    assertLinesMatch(
        List.of(
            "./data: .* exists on one; local edits are not sent.*", "./missing: .* new and empty"),
        deploy().planNotes());
  }

  @Test
  void planImportsNothingAndADeployerCannotFillAVolume() throws IOException {
    assertTrue(deploy().planNotes().getFirst().contains("filled once"));
    assertEquals(Map.of(), imported);
    admin = false;
    expectRejection("only an admin");
  }

  @Test
  void containerOfDockerComposeBlocksWhileItRunsOrHasTheOnlyData() throws IOException {
    var container =
        listing
            .addComposeContainersBuilder()
            .setName("app-db-1")
            .setNodeName("one")
            .setService("db")
            .setRunning(true);
    expectRejection("still runs container app-db-1 on node one");
    container.setRunning(false).putBinds("/data", "/srv/app/data");
    expectRejection("copy the data in /srv/app/data");
    container.putBinds("/data", folder.resolve("data").toString());
    assertEquals(1, deploy().request().getSpec().getServicesCount());
    container.addNetworks("app_default");
    expectRejection("docker compose down");
  }

  @Test
  void bindOfAnEarlierStackDeployIsNotReplacedByANewVolume() throws IOException {
    deployed.add(
        ComposeFixture.spec("services: {db: {image: db, volumes: ['/srv/data:/data/']}}")
            .getServices(0)
            .getSpec());
    expectRejection("has its data in /srv/data");
  }

  @Test
  void archiveOmitsNestedVolumesAndFailsIfIncomplete() throws IOException {
    ComposeFixture.write(folder, "== a\nouter text\n== db/.b\ninner text");
    try (InputStream whole = LocalCommands.archive(folder, List.of(folder.resolve("db")));
        InputStream broken = LocalCommands.archive(folder.resolve("missing"), List.of())) {
      String tar = new String(whole.readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(
          tar.contains("outer text") && tar.contains("./db/") && !tar.contains("inner text"));
      assertThrows(IOException.class, broken::readAllBytes);
    }
  }
}
