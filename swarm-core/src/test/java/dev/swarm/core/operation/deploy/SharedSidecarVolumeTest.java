package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.after;
import static dev.swarm.core.operation.deploy.DeployFixture.spec;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.orchestration.move.Daemons;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A sidecar needs its owner's node, and that of a volume that another service also writes. */
class SharedSidecarVolumeTest {
  private final DeployFixture stack = new DeployFixture();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void firstDeployPutsAllOnOneNode(boolean writerAwaitsOwner) {
    List.of("a", "b").forEach(name -> Daemons.install(stack.cluster, stack.cluster.node(name)));
    ServiceSpec writer = volume(spec("writer", "one"), "downloads");
    ServiceSpec client =
        label(volume(spec("client", "one"), "downloads"), Sidecar.OWNER_LABEL, "vpn");
    DeployRequest.Builder request = stack.request(volume(spec("vpn", "one"), "state"));
    request
        .getSpecBuilder()
        .addServices(
            writerAwaitsOwner ? after(writer, Goal.STARTED, "vpn") : after(writer, Goal.STARTED))
        .addServices(after(client, Goal.STARTED, "vpn"));

    stack.deploy(request);

    assertEquals(1, stack.cluster.tasks().stream().map(Task::node).distinct().count());
  }
}
