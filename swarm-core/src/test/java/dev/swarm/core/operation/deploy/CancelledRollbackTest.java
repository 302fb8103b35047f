package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.BROKEN;
import static dev.swarm.core.operation.deploy.DeployFixture.STACK;
import static dev.swarm.core.operation.deploy.DeployFixture.TIMEOUT;
import static dev.swarm.core.operation.deploy.DeployFixture.spec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.CancelDeployRequest;
import dev.swarm.v1.Deployment.State;
import dev.swarm.v1.RollBackStackRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CancelledRollbackTest {
  private static final CancelDeployRequest UNDO =
      CancelDeployRequest.newBuilder().setStack(STACK).setRollback(true).build();

  private final DeployFixture stack = new DeployFixture();

  @BeforeEach
  void deployTwice() {
    stack.deploy(stack.request(spec("shop_web", "v1")));
    stack.deploy(stack.request(spec("shop_web", "v2")));
  }

  private void updateOutsideADeploy(String image) {
    ServiceSpec.Builder spec = stack.service("shop_web").spec().toBuilder();
    spec.getTaskBuilder().getContainerBuilder().setImage(image);
    stack.update("shop_web", spec.build());
    stack.run(TIMEOUT);
  }

  private void startRollback() {
    stack.cluster.accept(
        StackTakeovers.rollBack(RollBackStackRequest.newBuilder().setStack(STACK).build()));
    stack.run(Duration.ofSeconds(1));
  }

  @Test
  void undoReturnsToTheDeployedRevision() {
    startRollback();
    assertEquals(Map.of("shop_web", "v1"), stack.images());

    stack.cluster.accept(DeployCancellation.cancel(UNDO));

    stack.finish(State.SUCCEEDED);
    assertEquals(Map.of("shop_web", "v2"), stack.images());
  }

  @Test
  void undoReturnsToAChangeMadeOutsideADeploy() {
    updateOutsideADeploy("v3");
    startRollback();
    assertEquals(Map.of("shop_web", "v2"), stack.images());

    stack.cluster.accept(DeployCancellation.cancel(UNDO));

    stack.finish(State.SUCCEEDED);
    assertEquals(Map.of("shop_web", "v3"), stack.images());
  }

  @Test
  void undoDoesNotReturnToAFailedVersion() {
    updateOutsideADeploy(BROKEN);
    startRollback();

    Verdict<?> verdict =
        DeployCancellation.cancel(UNDO)
            .decide(stack.snapshot(), StoredDeploys.trial(stack.snapshot(), stack.cluster.now()));

    assertTrue(
        verdict instanceof Verdict.Rejected<?> rejected
            && rejected.rejection().message().contains("from revision 3, which did not complete"),
        verdict::toString);
  }
}
