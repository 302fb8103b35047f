package dev.swarm.compose.takeover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.TakeoverFixture;
import dev.swarm.compose.mount.ProjectMode;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.v1.DeployRequest;
import docker.swarmkit.v1.ContainerSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProjectAdoptionTest {
  private static final String DB = "db: {image: db, volumes: ['./data:/data']}";

  @TempDir Path folder;
  private final TakeoverFixture cluster = new TakeoverFixture();

  @BeforeEach
  void runUnderCompose() {
    cluster.runUnderCompose(folder);
  }

  private ProjectAdoption plan(String services) throws IOException {
    ComposeFixture.write(
        folder, "== compose.yaml\nservices: {" + services + "}\n== data/rows\n1\n");
    return new ProjectAdoption(cluster.planAs(ProjectMode.ADOPT, folder), cluster);
  }

  private void expectFailure(String part, ProjectAdoption adoption) {
    String message =
        assertThrows(IOException.class, () -> adoption.run(adoption.prepare())).toString();
    assertTrue(message.contains(part), message);
  }

  private void expectRefusal(String part, String services) {
    String message = assertThrows(ComposeError.class, () -> plan(services)).toString();
    assertTrue(message.contains(part), message);
    assertEquals(List.of(), cluster.changes);
  }

  @Test
  void tasksGetTheImageAndDataOfTheContainers() throws IOException {
    ProjectAdoption adoption = plan(DB);
    DeployRequest request = adoption.prepare();
    assertEquals(List.of(), cluster.changes);
    assertFalse(cluster.volumes().getProject().hasDirectory());

    adoption.run(request);

    assertEquals(
        List.of(
            "docker update --restart=no c1",
            "docker stop c1",
            "give theirs to ours",
            "deploy",
            "docker rm c1",
            "docker volume rm theirs"),
        cluster.changes);
    ContainerSpec task = cluster.deployed.getFirst().getTask().getContainer();
    assertEquals("db:latest@" + TakeoverFixture.OLD, task.getImage());
    assertEquals(folder + "/data", task.getMounts(0).getSource());
    assertEquals(folder.toString(), cluster.volumes().getProject().getDirectory().getPath());
  }

  @Test
  void failedDeployIsRemovedBeforeTheContainersStart() throws IOException {
    cluster.failing = "deploy";
    expectFailure("containers run again", plan(DB));

    assertLinesMatch(
        List.of(
            ">> the adoption >>",
            "deploy",
            "remove stack",
            "give ours to theirs",
            "remove ours",
            "docker stop c1",
            "docker update --restart=always c1",
            "docker start c1"),
        cluster.changes);
    assertEquals(List.of(), cluster.volumes().getProject().getImagesList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"remove stack", "give ours to theirs"})
  void containersStayStoppedWhileTheSwarmMayHaveTheirData(String step) throws IOException {
    cluster.failing = "deploy|" + step;
    expectFailure("still stopped", plan(DB));
    assertEquals(step, cluster.changes.getLast());
  }

  @Test
  void cancelledAdoptionDeploysNothing() throws IOException {
    ProjectAdoption adoption = plan(DB);
    cluster.onChange = change -> adoption.cancel();
    expectFailure("containers run again", adoption);
    assertFalse(cluster.changes.contains("deploy"));
  }

  @Test
  void resumedAdoptionKeepsAndNamesTheVolumeThatItDidNotEmpty() throws IOException {
    cluster.failing = "deploy|remove stack";
    expectFailure("still stopped", plan(DB));
    cluster.failing = "";
    cluster.changes.clear();
    cluster.listing.getComposeContainersBuilder(0).setRunning(false);

    ProjectAdoption resumed = plan(DB);

    assertLinesMatch(
        List.of(".*Volume " + TakeoverFixture.ANONYMOUS + " is kept.*"),
        resumed.run(resumed.prepare()).getWarningsList());
    assertFalse(cluster.changes.toString().contains("theirs"), cluster.changes::toString);
  }

  @Test
  void imageThatLostItsTagInTheContainerdStoreIsFoundOrRefused() throws IOException {
    cluster.localImage =
        "[{\"RepoDigests\": [], \"Descriptor\": {\"digest\": \"%s\"}}]"
            .formatted(TakeoverFixture.OLD);
    assertEquals(
        TakeoverFixture.OLD,
        plan(DB).prepare().getSpec().getServices(0).getImageLookup().getDigest());

    cluster.localImage = "[]";
    expectRefusal("no longer has the image", DB);
  }

  @Test
  void repeatedAdoptionChoosesTheSameVolumes() throws IOException {
    assertEquals(plan(DB).prepare(), plan(DB).prepare());
  }

  @Test
  void fileThatDiffersFromTheContainersIsRefused() {
    expectRefusal("its task would have other files", "db: {image: db}");
    expectRefusal("its task would have " + folder + "/other", DB.replace("./data", "./other"));
    expectRefusal("runs image db", DB.replace("image: db", "image: 'db:2'"));
    expectRefusal("lacks service db", "web: {image: db}");
  }

  @Test
  void taskThatWouldWaitOrLeaveItsDataIsRefused() {
    cluster.prediction.addChangesBuilder().setService("app_db").setToNode("two");
    expectRefusal("on another node", DB);
    cluster.prediction.addPendingBuilder().setReason("no memory");
    expectRefusal("no memory", DB);
  }

  @Test
  void clientOnAnotherMachineCanOnlyPlan() throws IOException {
    cluster.listing.clearMachines();
    expectRefusal("not a ready node", DB);
    assertLinesMatch(
        List.of(".*up --adopt.*"), cluster.planAs(ProjectMode.PREVIEW, folder).warnings());
  }

  @Test
  void planNamesChangedVariablesWithoutTheirValues() throws IOException {
    String notes = plan(DB.replace("db,", "db, environment: [KEY=secret],")).notes().toString();
    assertTrue(notes.contains("container's: KEY") && !notes.contains("secret"), notes);
  }

  @Test
  void unhealthyContainerIsRefusedUnlessTheFileHasAnotherCheck() throws IOException {
    cluster.container =
        cluster
            .container
            .replace(
                "\"Running\": true",
                """
                "Running": true, "Health": {"Status": "unhealthy", "Log": [{"Output": "sh: curl: not found"}]}\
                """)
            .replace(
                "\"Env\"", "\"Healthcheck\": {\"Test\": [\"CMD-SHELL\", \"curl db\"]}, \"Env\"");

    expectRefusal(
        "fails its health check (sh: curl: not found)",
        DB.replace("db,", "db, healthcheck: {test: curl db},"));
    assertFalse(plan(DB.replace("db,", "db, healthcheck: {disable: true},")).notes().isEmpty());
  }

  @ParameterizedTest
  @ValueSource(strings = {"network_mode: host", "extra_hosts: ['server:host-gateway']"})
  void serviceThatUsesItsMachineIsTiedToIt(String key) throws IOException {
    cluster.prediction.addChangesBuilder().setService("app_agent").setToNode("one");

    ProjectAdoption adoption = plan("agent: {image: db, %s}, %s".formatted(key, DB));

    Map<String, String> labels =
        adoption.prepare().getSpec().getServices(0).getSpec().getAnnotations().getLabelsMap();
    assertEquals(folder.toString(), labels.get(ProjectLabels.ON_NODE));
    assertEquals("1", labels.get(ProjectLabels.NODE));
    assertTrue(adoption.notes().contains("agent: runs on node one"), adoption.notes()::toString);
  }
}
