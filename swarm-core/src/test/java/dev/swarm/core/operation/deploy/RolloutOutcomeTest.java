package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.BROKEN;
import static dev.swarm.core.operation.deploy.DeployFixture.STACK;
import static dev.swarm.core.operation.deploy.DeployFixture.STUCK;
import static dev.swarm.core.operation.deploy.DeployFixture.TIMEOUT;
import static dev.swarm.core.operation.deploy.DeployFixture.after;
import static dev.swarm.core.operation.deploy.DeployFixture.spec;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.model.spec.CanaryPolicy;
import dev.swarm.core.orchestration.canary.UpdateControl;
import dev.swarm.core.progress.Rollouts;
import dev.swarm.v1.CancelDeployRequest;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.Deployment.State;
import dev.swarm.v1.PromoteStackRequest;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import dev.swarm.v1.ServiceRollout.Outcome;
import docker.swarmkit.v1.GlobalService;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how rollouts end, and what deploys and rollbacks conclude from that. */
class RolloutOutcomeTest {
  private static final Map<String, String> FIRST = Map.of("api", "v1", "web", "v1");
  private final DeployFixture stack = new DeployFixture();

  private static ServiceSpec canary(String image) {
    return label(spec("api", image), CanaryPolicy.COUNT_LABEL, "1");
  }

  private static ServiceSpec broken(FailureAction action) {
    ServiceSpec.Builder spec = spec("api", BROKEN).toBuilder();
    spec.getUpdateBuilder().setFailureAction(action);
    return spec.build();
  }

  private static ServiceSpec publishing(ServiceSpec plain, int port) {
    ServiceSpec.Builder spec = plain.toBuilder();
    spec.getEndpointBuilder().addPortsBuilder().setTargetPort(80).setPublishedPort(port);
    return spec.build();
  }

  private DeployRequest.Builder ordered(ServiceSpec api, String web) {
    DeployRequest.Builder request = stack.request(api);
    request.getSpecBuilder().addServices(after(spec("web", web), Goal.CONVERGED, "api"));
    return request;
  }

  private void startAndRun(DeployRequest.Builder request) {
    stack.start(request);
    stack.run(TIMEOUT);
  }

  private long rollout() {
    return Rollouts.idOf(stack.service("api"));
  }

  private Outcome outcome(long id) {
    return new Rollouts(stack.snapshot(), stack.service("api"), stack.cluster.now())
        .find(id)
        .getOutcome();
  }

  private Optional<String> rollbackTarget() {
    return stack
        .service("api")
        .previous()
        .map(spec -> spec.getTask().getContainer().getImage().replace(":latest", ""));
  }

  private DeployStatus cancel(String id, boolean rollback) {
    return stack.cluster.accept(
        stack.caller.guard(
            DeployCancellation.cancel(
                CancelDeployRequest.newBuilder()
                    .setStack(STACK)
                    .setId(id)
                    .setRollback(rollback)
                    .build())));
  }

  @Test
  void returningToTheOldVersionAtACanaryAbortsTheDeploy() {
    stack.deploy(ordered(canary("v1"), "v1"));
    ServiceSpec old = stack.service("api").spec();
    startAndRun(ordered(canary("v2"), "v2"));
    long second = rollout();

    stack.update("api", old);

    stack.finish(State.FAILED);
    assertEquals(FIRST, stack.images());
    assertEquals(Outcome.ABORTED, outcome(second));
    assertTrue(stack.status("").getProgress().getMessage().contains("was aborted"));
    assertEquals(Optional.empty(), rollbackTarget());
  }

  @Test
  void rollbacksSkipTheVersionsThatDidNotComplete() {
    List<Long> ids = new ArrayList<>();
    for (String image : List.of("v1", BROKEN, STUCK, "v4")) {
      startAndRun(stack.request(spec("api", image)));
      ids.add(rollout());
    }
    assertEquals(
        List.of(Outcome.COMPLETED, Outcome.FAILED, Outcome.SUPERSEDED, Outcome.COMPLETED),
        ids.stream().map(this::outcome).toList());
    assertEquals(Optional.of("v1"), rollbackTarget());

    stack.cluster.accept(
        StackTakeovers.rollBack(RollBackStackRequest.newBuilder().setStack(STACK).build()));
    assertEquals(Map.of("api", "v1"), stack.images());
  }

  @Test
  void unfinishedVersionThatRunsIsABetterTargetThanAFailedFirstOne() {
    ServiceSpec.Builder slow = spec("api", "v2").toBuilder();
    slow.getReplicatedBuilder().setReplicas(2);
    slow.getUpdateBuilder().setParallelism(1).getDelayBuilder().setSeconds(86_400);
    ServiceSpec.Builder first = slow.clone().setTask(spec("api", BROKEN).getTask());
    startAndRun(stack.request(first.build()));
    startAndRun(stack.request(slow.build()));
    long second = rollout();
    startAndRun(stack.request(spec("api", STUCK)));

    assertEquals(Outcome.SUPERSEDED, outcome(second));
    assertEquals(Optional.of("v2"), rollbackTarget());
  }

  @Test
  void promotionBesideAnUnfinishedUpdateKeepsTheCompletedTarget() {
    for (ServiceSpec spec : List.of(spec("api", "v1"), spec("api", STUCK), canary("v3"))) {
      startAndRun(stack.request(spec));
    }
    stack.cluster.accept(
        UpdateControl.promote(PromoteStackRequest.newBuilder().setStack(STACK).build()));
    assertEquals(Optional.of("v1"), rollbackTarget());
  }

  @Test
  void failedDeployDoesNotReturnToAnEarlierFailure() {
    stack.deploy(stack.request(spec("api", "v1")));
    startAndRun(stack.request(spec("api", BROKEN)));
    stack.start(stack.guarded(spec("api", STUCK)));
    stack.finish(State.ROLLED_BACK);
    assertEquals(Map.of("api", "v1"), stack.images());
  }

  @Test
  void updateThatContinuesAfterFailuresDoesNotCountAsHealthy() {
    stack.deploy(ordered(spec("api", "v1"), "v1"));
    long web = stack.service("web").specVersion();
    stack.start(ordered(broken(FailureAction.CONTINUE), "v2").setRollbackOnFailure(true));
    stack.finish(State.ROLLED_BACK);
    assertEquals(FIRST, stack.images());
    assertEquals(web, stack.service("web").specVersion());
  }

  @Test
  void automaticRollbackAllocatesADynamicPort() {
    stack.deploy(stack.request(publishing(spec("api", "v1"), 0)));
    startAndRun(stack.request(broken(FailureAction.ROLLBACK)));
    assertTrue(stack.ports("api").getFirst() >= 30_000);
  }

  @Test
  void automaticRollbackLeavesAPortToItsNewOwner() {
    stack.deploy(stack.request(publishing(spec("api", "v1"), 8080)));
    stack.start(stack.request(publishing(broken(FailureAction.ROLLBACK), 9090)));
    startAndRun(stack.request(publishing(spec("web", "v1"), 8080)));
    assertEquals(FIRST, stack.images());
    assertEquals(List.of(9090), stack.ports("api"));
  }

  @Test
  void globalServiceWithoutAMatchingNodeEndsWithAWarning() {
    for (String image : List.of("v1", "v2")) {
      ServiceSpec.Builder spec = spec("api", image).toBuilder();
      spec.setGlobal(GlobalService.getDefaultInstance())
          .getTaskBuilder()
          .getPlacementBuilder()
          .addConstraints("node.labels.gpu==yes");
      stack.deploy(stack.request(spec.build()));
      assertTrue(stack.status("").getServices(0).getWarnings(0).contains("matches no active node"));
    }
  }

  @Test
  void cancelledDeployTakesNoFurtherStepAndCanStillBeRolledBackOnce() {
    stack.actAs(Permissions.of(new Principal("ci", Role.DEPLOYER, List.of(STACK), List.of())));
    stack.deploy(stack.request(spec("shop_api", "v1")));
    DeployRequest.Builder request = stack.guarded(spec("shop_api", "v2"));
    request.getSpecBuilder().addServices(after(spec("shop_web", "v2"), Goal.CONVERGED, "shop_api"));
    stack.start(request);

    assertEquals(cancel(request.getId(), false), cancel(request.getId(), false));
    stack.run(TIMEOUT.multipliedBy(2));
    stack.finish(State.FAILED);
    assertEquals(Map.of("shop_api", "v2"), stack.images());
    assertTrue(stack.service("shop_api").updateStatus().orElseThrow().getPausedOnRequest());

    assertEquals(cancel(request.getId(), true), cancel(request.getId(), true));
    stack.finish(State.SUCCEEDED);
    assertEquals(Map.of("shop_api", "v1"), stack.images());
  }
}
