package dev.swarm.compose.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.compose.ComposeError;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.testing.FakeProjectCluster;
import dev.swarm.v1.ImageVolumes;
import dev.swarm.v1.SyncVolumeRequest;
import dev.swarm.v1.VolumeCopy;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProjectDeployTest {
  @TempDir Path folder;

  private final FakeProjectCluster cluster = new FakeProjectCluster();
  private final List<ProjectDeploy> deploys = new ArrayList<>();

  private ProjectDeploy deploy() throws IOException {
    ComposeFixture.write(
        folder,
        "== compose.yaml\n"
            + "services: {db: {image: db, volumes: ['./data:/data', './missing:/m']}}\n"
            + "== data/rows\n"
            + "first row");
    return cluster.plan(folder, ProjectOptions.DEFAULTS);
  }

  private void expectRejection(String part) {
    String message = String.valueOf(assertThrows(ComposeError.class, this::deploy).getMessage());
    assertTrue(message.contains("compose.yaml:1:") && message.contains(part), message);
  }

  @Test
  void managersChooseTheNodeOfANewVolume() throws IOException {
    cluster.planned.clearImportNode().setImportObstacle("no node suits");
    expectRejection("no node suits");
    cluster.planned.clearImportObstacle();
    expectRejection("upgrade it");
    cluster.planned.setImportNode("one");
    assertTrue(deploy().planNotes().getFirst().contains("filled with the local files"));
    assertEquals(Map.of(), cluster.created);
    var _ = deploy().prepare();
    assertEquals(Set.of("app_dir-data", "app_dir-missing"), cluster.created.keySet());
  }

  @Test
  void volumeWithoutARecordGetsNothingAndNeedsConsent() throws IOException {
    cluster.listing.addCopiesBuilder().setName("app_dir-data").setNodeName("one");
    assertThrows(ComposeError.class, deploy()::prepare);
    assertEquals(Map.of(), cluster.created);
    ProjectDeploy deploy = cluster.plan(folder, ProjectOptions.DEFAULTS.withConfirmed());
    var _ = deploy.prepare();
    assertEquals(Set.of("app_dir-missing"), cluster.created.keySet());
    assertLinesMatch(
        List.of("./data: local edits are not sent.*--send ./data.*--skip ./data.*"),
        deploy.warnings());
  }

  @Test
  void unreachableVolumeFailsTheDeployUnlessItIsSkippedOrItsNodeIsOld() throws IOException {
    var _ = deploy();
    FakeProjectCluster broken =
        new FakeProjectCluster() {
          @Override
          public ByteString sync(SyncVolumeRequest request, InputStream data) throws IOException {
            throw new IOException("no answer");
          }
        };
    var copy = broken.listing.addCopiesBuilder().setName("app_dir-data").setNodeName("one");
    ComposeError error =
        assertThrows(ComposeError.class, () -> broken.plan(folder, ProjectOptions.DEFAULTS));
    assertTrue(
        String.valueOf(error.getMessage()).contains("no answer; try again, or pass --skip ./data"));

    List<String> warning = List.of("./data: local edits are not sent: no answer");
    var skip = new ProjectOptions(false, false, List.of(), List.of(folder.resolve("data")));
    assertEquals(warning, broken.plan(folder, skip).warnings());
    copy.setNodeName("old");
    assertEquals(warning, broken.plan(folder, ProjectOptions.DEFAULTS).warnings());
  }

  private ServiceSpec up(String service, ProjectOptions options) throws IOException {
    ComposeFixture.write(
        folder, "== compose.yaml\nservices: {web: {image: web, " + service + "}}\n== app.db\nrows");
    deploys.add(cluster.up(folder, options));
    return cluster.deployed.getFirst();
  }

  private List<Mount> mountsAfterUp(String service) throws IOException {
    return up(service, ProjectOptions.DEFAULTS).getTask().getContainer().getMountsList();
  }

  @Test
  void anonymousVolumesKeepTheirNamesUntilTheyAreRenewedOrTheServiceIsRemoved() throws IOException {
    cluster.image.addPaths("/uploads").addPaths("/tmp");
    String service = "volumes: [/cache], tmpfs: /tmp";
    List<Mount> first = mountsAfterUp(service);
    assertLinesMatch(
        List.of("app_anon-web-cache-[a-z]{6}-\\{\\{.Task.Slot}}", "", "app_anon-web-uploads-.*"),
        first.stream().map(Mount::getSource).toList());
    assertTrue(deploys.getLast().newVolumeNotes().getFirst().contains("the replica waits for it"));
    assertFalse(cluster.deployed.getFirst().getAnnotations().containsLabels(RescheduleDelay.LABEL));
    assertEquals(first, mountsAfterUp(service + ", environment: {A: b}"));
    assertEquals(List.of("web: updated (environment)"), deploys.getLast().changes());
    cluster.image.clear().setMessage("its node is down");
    assertEquals(first, mountsAfterUp(service));
    Mount renewed =
        up(service, new ProjectOptions(false, true, List.of(), List.of()))
            .getTask()
            .getContainer()
            .getMounts(2);
    assertNotEquals(first.get(2).getSource(), renewed.getSource());
    assertFalse(ProjectLabels.inherits(renewed));
    cluster.deployed.clear();
    assertNotEquals(first.getFirst(), mountsAfterUp(service).getFirst());
  }

  @Test
  void newServiceTakesARestoredAnonymousVolumeButNotADetachedOne() throws IOException {
    String stem = "app_anon-web-cache-abcdef-";
    var copy =
        cluster.listing.addCopiesBuilder().setName(stem + 1).setState(VolumeCopy.State.CURRENT);
    assertEquals(
        stem + "{{.Task.Slot}}", mountsAfterUp("volumes: [/cache]").getFirst().getSource());
    cluster.deployed.clear();
    copy.addServices("app_web");
    assertFalse(mountsAfterUp("volumes: [/cache]").getFirst().getSource().startsWith(stem));
  }

  @Test
  void serviceOfAnEarlierVersionInheritsItsAnonymousVolumesOnceItsNodesCan() throws IOException {
    cluster.deployed.add(ComposeFixture.web("volumes: [/cache]"));
    cluster.image.clear().setMessage("node one is old");
    assertEquals("", mountsAfterUp("volumes: [/cache]").getFirst().getSource());
    assertLinesMatch(
        List.of("web: .* may be lost .* node one is old"), deploys.getLast().warnings());
    cluster.image.setState(ImageVolumes.State.KNOWN);
    assertTrue(ProjectLabels.inherits(mountsAfterUp("volumes: [/cache]").getFirst()));
  }

  @Test
  void imageThatCannotBePulledIsRefusedBeforeAnyVolumeIsCreated() {
    cluster.image.setState(ImageVolumes.State.UNAVAILABLE).setMessage("pull failed");
    assertTrue(
        String.valueOf(assertThrows(ComposeError.class, () -> deploy().prepare()).getMessage())
            .contains("pull failed"));
    assertEquals(Map.of(), cluster.created);
  }

  @Test
  void writableFileGetsAVolumeEvenInACheckoutThatLacksIt() throws IOException {
    Mount mount = mountsAfterUp("volumes: ['./app.db:/app.db']").getFirst();
    assertEquals(
        "app_file-app.db file", mount.getSource() + " " + mount.getVolumeOptions().getSubpath());
    Files.delete(folder.resolve("app.db"));
    assertEquals(List.of("web: unchanged"), cluster.up(folder).changes());
  }

  @Test
  void writableFileStaysAConfigIfAVolumeWouldMoveTasks() throws IOException {
    String service = "volumes: ['./app.db:/app.db']";
    assertEquals(List.of(), mountsAfterUp(service + ", scale: 2"));
    assertLinesMatch(
        List.of("./app.db: .* web runs on several nodes.*"), deploys.getLast().warnings());
    cluster.planned.clearImportNode();
    assertEquals(List.of(), mountsAfterUp(service));
    cluster.planned.setImportNode("one");
    cluster.deployed.set(0, ComposeFixture.web("init: true"));
    assertEquals(List.of(), mountsAfterUp(service));
    assertEquals(List.of(), mountsAfterUp(service));
    var send = new ProjectOptions(false, false, List.of(folder.resolve("app.db")), List.of());
    assertEquals(1, up(service, send).getTask().getContainer().getMountsCount());
  }

  @Test
  void directoryOfAnEarlierVersionRestartsNoTask() throws IOException {
    ServiceSpec.Builder old = up("volumes: ['./data:/data']", ProjectOptions.DEFAULTS).toBuilder();
    assertTrue(old.getTask().getContainer().getMounts(0).getVolumeOptions().getNocopy());
    old.getTaskBuilder()
        .getContainerBuilder()
        .getMountsBuilder(0)
        .getVolumeOptionsBuilder()
        .clearNocopy();
    cluster.deployed.set(0, old.build());
    assertEquals(old.getTask(), up("volumes: ['./data:/data']", ProjectOptions.DEFAULTS).getTask());
  }

  @Test
  void socketWithoutASwarmProviderCausesAWarning() throws IOException {
    String socket = "volumes: ['/var/run/docker.sock:/var/run/docker.sock:ro']";
    var unused = up(socket, ProjectOptions.DEFAULTS);
    assertLinesMatch(
        List.of("web: the Docker socket .* --providers.swarm .*"), deploys.getLast().warnings());
    unused = up(socket + ", command: --providers.swarm", ProjectOptions.DEFAULTS);
    assertEquals(List.of(), deploys.getLast().warnings());
  }

  @Test
  void containerOfDockerComposeBlocksWhileItRunsOrHasTheOnlyData() throws IOException {
    var container =
        cluster
            .listing
            .addComposeContainersBuilder()
            .setName("app-db-1")
            .setNodeName("one")
            .setService("db")
            .setRunning(true);
    expectRejection("still runs container app-db-1 on node one");
    container.setRunning(false).putBinds("/data", "/srv/app/data");
    expectRejection("still has the stopped container app-db-1");
    container.putBinds("/data", folder.resolve("data").toString());
    assertEquals(1, deploy().request().getSpec().getServicesCount());
    container.addNetworks("app_default");
    expectRejection("up --adopt");

    container.clearNetworks().addVolumes("a".repeat(64));
    expectRejection("up --adopt");
  }

  @Test
  void bindOfAnEarlierStackDeployIsNotReplacedByANewVolume() throws IOException {
    cluster.deployed.add(
        ComposeFixture.spec("services: {db: {image: db, volumes: ['/srv/data:/data/']}}")
            .getServices(0)
            .getSpec());
    expectRejection("has its data in /srv/data");
  }
}
