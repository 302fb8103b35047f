package dev.swarm.core.operation.deploy;

import static dev.swarm.core.stage.ServiceSpecFixtures.constraint;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.orchestration.move.Daemons;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A deploy starts an owner before its sidecar exists, and the owner's data then ties it. */
class SidecarDeployTest {
  private static final ServiceSpec VPN = volume(DeployFixture.spec("vpn", "one"), "state");
  private static final ServiceSpec APP = DeployFixture.spec("app", "one");

  private final DeployFixture stack = new DeployFixture();

  SidecarDeployTest() {
    List.of("a", "b").forEach(name -> Daemons.install(stack.cluster, stack.cluster.node(name)));
  }

  private void deployAsSidecar(ServiceSpec app) {
    DeployRequest.Builder request = stack.request(VPN);
    request
        .getSpecBuilder()
        .addServices(
            DeployFixture.after(label(app, Sidecar.OWNER_LABEL, "vpn"), Goal.STARTED, "vpn"));
    stack.deploy(request);
  }

  private void assertBothRunOn(String node) {
    for (String name : List.of("vpn", "app")) {
      Task task = stack.cluster.only(stack.cluster.liveTasks(stack.service(name).id()));
      assertEquals(TaskState.RUNNING, task.state(), task.status().err());
      assertEquals(node, stack.snapshot().nodeName(task.node()));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void writerOfAPlannedSidecarsNewVolumeStartsBesideTheOwner(String node) {
    DeployRequest.Builder request = stack.request(constraint(VPN, "node.hostname==" + node));
    ServiceSpec writer = volume(DeployFixture.spec("writer", "one"), "downloads");
    ServiceSpec app = label(volume(APP, "downloads"), Sidecar.OWNER_LABEL, "vpn");
    request
        .getSpecBuilder()
        .addServices(DeployFixture.after(writer, Goal.STARTED, "vpn"))
        .addServices(DeployFixture.after(app, Goal.STARTED, "vpn", "writer"));

    stack.deploy(request);

    assertBothRunOn(node);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void ownerStartsOnANodeThatMeetsThePlannedSidecarsConstraint(String node) {
    deployAsSidecar(constraint(APP, "node.hostname==" + node));

    assertBothRunOn(node);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void newOwnerStartsWithTheDataOfAServiceThatBecomesItsSidecar(String node) {
    stack.deploy(stack.request(constraint(volume(APP, "data"), "node.hostname==" + node)));

    deployAsSidecar(volume(APP, "data"));

    assertBothRunOn(node);
  }
}
