package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.BROKEN;
import static dev.swarm.core.operation.deploy.DeployFixture.STACK;
import static dev.swarm.core.operation.deploy.DeployFixture.STUCK;
import static dev.swarm.core.operation.deploy.DeployFixture.TIMEOUT;
import static dev.swarm.core.operation.deploy.DeployFixture.addSecret;
import static dev.swarm.core.operation.deploy.DeployFixture.after;
import static dev.swarm.core.operation.deploy.DeployFixture.secret;
import static dev.swarm.core.operation.deploy.DeployFixture.spec;
import static dev.swarm.core.stage.ServiceSpecFixtures.label;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.control.revision.StackRevisionControl;
import dev.swarm.core.control.secret.SecretControl;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.spec.CanaryPolicy;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.orchestration.canary.UpdateControl;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.Deployment.State;
import dev.swarm.v1.PromoteStackRequest;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import docker.swarmkit.v1.RemoveSecretRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class CanaryDeployTest {
  private static final PromoteStackRequest PROMOTE =
      PromoteStackRequest.newBuilder().setStack(STACK).build();

  private final DeployFixture stack = new DeployFixture();

  private static ServiceSpec web(String image) {
    return label(spec("shop_web", image), CanaryPolicy.COUNT_LABEL, "1");
  }

  private List<TaskId> tasks() {
    return stack.cluster.liveTasks(stack.service("shop_web").id()).stream().map(Task::id).toList();
  }

  private void awaitUser(DeployRequest.Builder request) {
    stack.start(request);
    stack.runUntil(deployment -> DeployReport.awaitsUser(stack.status("")));
  }

  @Test
  void stopWarnsIfTheDeployWillStartTheServiceAgain() {
    stack.deploy(stack.request(web("v1"), spec("shop_front", "v1")));
    DeployRequest.Builder request = stack.guarded(web("v2"));
    request.getSpecBuilder().addServices(after(spec("shop_front", "v2"), Goal.STARTED, "shop_web"));
    awaitUser(request);

    ServiceSpec.Builder stopped = stack.service("shop_front").spec().toBuilder();
    StoppedServices.stop(stopped);

    assertEquals(
        List.of(
            "a deploy is in progress, and will start service shop_front again unless you cancel it",
            "service shop_front is not in a Compose project, so a stop deletes its anonymous"
                + " volumes, including those of its image's VOLUME instructions"),
        stack.cluster.submit(stopped.build()).lines().toList());
  }

  private String edit(Consumer<ServiceSpec.Builder> change) {
    return stack.cluster.submit(with(stack.service("shop_web").spec(), change));
  }

  @Test
  void restartWarnsThatACanaryAwaitsPromotion() {
    stack.deploy(stack.request(web("v1")));
    List<TaskId> old = tasks();
    awaitUser(stack.request(web("v2")));

    String warnings = edit(StoppedServices::start);
    stack.run(TIMEOUT);

    assertEquals(
        "a canary awaits promotion in service shop_web, so this restarts only the canaries:"
            + " promote it or roll it back first",
        warnings);
    assertTrue(tasks().containsAll(old));
  }

  @Test
  void stopWarnsThatACanaryAwaitsPromotion() {
    stack.deploy(stack.request(web("v1")));
    awaitUser(stack.request(web("v2")));

    String warnings = edit(StoppedServices::stop);
    stack.run(TIMEOUT);
    edit(StoppedServices::start);
    stack.run(TIMEOUT);

    assertEquals(
        "a canary awaits promotion in service shop_web, so the next start runs both versions"
            + " again: promote it or roll it back first",
        warnings.lines().findFirst().orElseThrow());
    assertEquals(
        List.of("v1:latest", "v2:latest"),
        stack.cluster.liveTasks(stack.service("shop_web").id()).stream()
            .map(task -> task.template().spec().getContainer().getImage())
            .sorted()
            .toList());
  }

  @Test
  void restartAfterAFailedCanaryWarnsOfTheFailure() {
    stack.deploy(stack.request(web("v1")));
    stack.start(stack.request(web(BROKEN)));
    stack.finish(State.FAILED);

    assertTrue(
        edit(StoppedServices::start).startsWith("the last update of service shop_web failed"));
  }

  @Test
  void deployHoldsItsTimeoutAndDependentsUntilThePromotion() {
    stack.deploy(stack.request(web("v1"), spec("shop_front", "v1")));
    DeployRequest.Builder request = stack.guarded(web("v2"));
    request.getSpecBuilder().addServices(after(spec("shop_front", "v2"), Goal.STARTED, "shop_web"));
    assertEquals(1, stack.plan(request).getServices(0).getCanaries());

    awaitUser(request);
    stack.run(TIMEOUT.multipliedBy(3));
    assertEquals(State.RUNNING, stack.stored().getState());
    assertEquals("v1", stack.images().get("shop_front"));

    assertEquals(
        List.of("shop_web"),
        stack.cluster.accept(UpdateControl.promote(PROMOTE)).getServicesList());
    stack.finish(State.SUCCEEDED);
    assertEquals(Map.of("shop_web", "v2", "shop_front", "v2"), stack.images());
  }

  @Test
  void failedSecondDeployReturnsToTheVersionThatTheReplicasRun() {
    stack.deploy(stack.request(web("v1")));
    List<TaskId> old = tasks();
    awaitUser(stack.guarded(web("v2")));
    for (String image : List.of(BROKEN, STUCK)) {
      stack.start(stack.guarded(web(image)));
      stack.finish(State.ROLLED_BACK);
      assertEquals(Map.of("shop_web", "v1"), stack.images());
      assertEquals(old, tasks());
    }
  }

  @Test
  void rollbackAfterThePromotionNeedsNoCanaries() {
    stack.deploy(stack.request(web("v1")));
    awaitUser(stack.request(web("v2")));
    stack.cluster.accept(UpdateControl.promote(PROMOTE));
    stack.finish(State.SUCCEEDED);
    stack.cluster.accept(
        StackRevisionControl.rollBack(RollBackStackRequest.newBuilder().setStack(STACK).build()));
    assertEquals(List.of(), stack.service("shop_web").canaries());
    assertEquals(Map.of("shop_web", "v1"), stack.images());
  }

  @Test
  void secretOfTheOldVersionCannotBeRemoved() {
    DeployRequest.Builder first = stack.request(secret(web("v1"), "shop_key"));
    addSecret(first, "shop_key", "one");
    stack.deploy(first);
    awaitUser(stack.request(web("v2")));
    String id = stack.snapshot().secrets().keys().iterator().next();
    Verdict<?> verdict =
        SecretControl.remove(RemoveSecretRequest.newBuilder().setSecretId(id).build())
            .decide(stack.snapshot(), StoredDeploys.trial(stack.snapshot(), stack.cluster.now()));
    assertTrue(
        verdict instanceof Verdict.Rejected<?> rejected
            && rejected.rejection().message().contains("in use"));
  }

  @Test
  void deployerRunsAndPromotesCanariesOnlyInItsOwnStacks() throws RejectedException {
    stack.actAs(deployer(STACK));
    stack.deploy(stack.request(web("v1")));
    awaitUser(stack.request(web("v2")));
    awaitUser(stack.request(web("v3")));

    assertThrows(
        RejectedException.class,
        () -> deployer("other").admit(Role.DEPLOYER, PROMOTE, stack.snapshot()));
    stack.cluster.accept(
        stack.caller.guard(
            UpdateControl.promote(stack.caller.admit(Role.DEPLOYER, PROMOTE, stack.snapshot()))));
    stack.finish(State.SUCCEEDED);
  }

  private static Permissions deployer(String stack) {
    return Permissions.of(new Principal("ci", Role.DEPLOYER, List.of(stack), List.of()));
  }
}
