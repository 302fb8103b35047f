package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Network;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.agent.task.AssignmentSet;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import dev.swarm.worker.driver.docker.FakeDocker.Request;
import dev.swarm.worker.driver.secret.SecretFiles;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first release created bridge networks instead of overlays. */
class LegacyBridgeMigrationTest {
  private static final String RUNNING = "[{\"Id\":\"c1\",\"State\":\"running\"}]";
  private static final List<NodeCondition> REPORTED =
      List.of(new NodeCondition(NodeCondition.Kind.LEGACY_NETWORK, "back"));

  @TempDir Path directory;
  private FakeDocker docker;
  private DockerEngine tasks;
  private AttachmentEngine attachments;
  private volatile String networks = bridge("overlay");
  private volatile String containers = "[]";

  @BeforeEach
  void start() throws IOException {
    docker = new FakeDocker(directory);
    docker.answer = this::answer;
    SecretFiles secrets = new SecretFiles(directory.resolve("secrets"));
    tasks =
        new DockerEngine(
            docker.address(), () -> "n1", secrets, new VirtualTime(), true, Optional.empty());
    attachments = tasks.attachments(Optional.empty());
  }

  @AfterEach
  void stop() throws IOException {
    attachments.close();
    tasks.close();
    docker.close();
  }

  private static String bridge(String swarmDriver) {
    return "[{\"Id\":\"b1\",\"Name\":\"back\",\"Driver\":\"bridge\",\"Labels\":{\"%s\":\"%s\",\"%s\":\"n1\"}}]"
        .formatted(Network.DRIVER_LABEL, swarmDriver, Network.NODE_LABEL);
  }

  private Optional<Reply> answer(Request request) {
    if (request.is("DELETE", "/networks/b1")) {
      networks = "[]";
      return Optional.of(new Reply(204, ""));
    }
    return Optional.of(Reply.ok(request.is("GET", "/networks") ? networks : containers));
  }

  private List<NodeCondition> conditions() {
    return NodeCondition.of(attachments.describe().toCompletableFuture().join().engine());
  }

  @Test
  void usedBridgeIsReportedUntilItsLastContainerIsGone() {
    containers = RUNNING;
    assertEquals(REPORTED, conditions());
    assertEquals(bridge("overlay"), networks);

    containers = "[]";
    assertEquals(List.of(), conditions());
    assertEquals("[]", networks);
  }

  @Test
  void legacyBridgeIsStillReportedWhileEngineIsDown() throws IOException {
    containers = RUNNING;
    assertEquals(REPORTED, conditions());

    docker.stop();

    assertEquals(REPORTED, conditions());
  }

  @Test
  void swarmScopedBridgeNetworkIsNotReported() {
    networks = bridge("bridge");
    containers = RUNNING;

    assertEquals(List.of(), conditions());
  }

  @Test
  void unusedLegacyBridgeIsReplacedWhenNextTaskNeedsNetwork() {
    Task.Builder task = Task.newBuilder().setId("t1").setNodeId("n1");
    task.getSpecBuilder().getAttachmentBuilder().setContainerId("c1");
    var overlay = task.addNetworksBuilder().addAddresses("10.0.1.5/24").getNetworkBuilder();
    overlay.setId("nx").getSpecBuilder().getAnnotationsBuilder().setName("back");
    overlay.getDriverStateBuilder().setName("overlay");

    var _ = attachments.prepare(task.build(), AssignmentSet.EMPTY).toCompletableFuture().join();

    assertEquals(
        List.of("back swarm"),
        docker.requests.stream()
            .filter(request -> request.is("POST", "/networks/create"))
            .map(Request::body)
            .map(body -> body.path("Name").asText() + " " + body.path("Driver").asText())
            .toList());
  }
}
