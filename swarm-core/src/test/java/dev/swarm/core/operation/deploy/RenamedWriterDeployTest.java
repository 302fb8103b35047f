package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.STUCK;
import static dev.swarm.core.operation.deploy.DeployFixture.after;
import static dev.swarm.core.operation.deploy.DeployFixture.spec;
import static dev.swarm.core.stage.ServiceSpecFixtures.volume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Adds a second service with the same program and data while a deploy of the stack runs. */
class RenamedWriterDeployTest {
  private static final ServiceSpec DB = volume(spec("db", "postgres"), "rows");
  private static final ServiceSpec PG = volume(spec("pg", "postgres"), "rows");

  private final DeployFixture stack = new DeployFixture();

  @Test
  void renameIsRefusedWhileAnEarlierDeployRuns() {
    stack.start(stack.request(DB, spec("web", STUCK)));
    stack.run(Duration.ofSeconds(10));
    assertEquals(Deployment.State.RUNNING, stack.stored().getState());

    String refusal = stack.rejection(stack.request(PG)).map(Rejection::message).orElse("accepted");
    assertTrue(refusal.contains("service db runs the same program"), refusal);
  }

  @Test
  void acceptedDeployCreatesAServiceAfterItsTwinHasStarted() {
    DeployRequest.Builder request = stack.request(DB);
    request.getSpecBuilder().addServices(after(PG, Goal.RUNNING, "db"));
    stack.deploy(request);
    assertEquals(Set.of("db", "pg"), stack.images().keySet());
  }
}
