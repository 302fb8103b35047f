package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.*;
import static dev.swarm.core.stage.ServiceSpecFixtures.*;
import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.Deployment.State;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which deploys are accepted, and what they change. */
class DeployControlTest {
  private static final ServiceSpec WEB = spec("web", "one");
  private static final ServiceSpec API = spec("api", "one");
  private final DeployFixture stack = new DeployFixture();

  @Test
  void modeChangeRejectsTheEditOfAnotherServiceToo() {
    stack.deploy(stack.request(API, WEB));
    Rejection why = stack.rejection(stack.request(image(API, "two"), global("web"))).orElseThrow();
    assertEquals(Rejection.Kind.INVALID, why.kind());
    assertEquals(
        "failed to update service web: service mode change is not allowed: remove the service and"
            + " create it again; nothing was changed",
        why.message());
  }

  @Test
  void deployReplacesADependentsWithRuleByItsTargetsConflictsRule() {
    stack.deploy(
        stack.request(API, ServiceSpecFixtures.label(WEB, PlacementRules.WITH_LABEL, "api")));
    DeployRequest.Builder apart =
        stack.request(ServiceSpecFixtures.label(API, PlacementRules.CONFLICTS_LABEL, "web"));
    apart.getSpecBuilder().addServices(DeployFixture.after(WEB, Goal.STARTED, "api"));

    assertEquals(Optional.empty(), stack.rejection(apart));
  }

  @Test
  void portMovesToANewServiceAndBackInARollback() {
    stack.deploy(stack.request(meshPort(WEB, 8080)));
    stack.start(stack.guarded(meshPort(image(API, STUCK), 8080), WEB));
    assertEquals(List.of(8080), stack.ports("api"));
    assertEquals(List.of(), stack.ports("web"));
    stack.finish(State.ROLLED_BACK);
    assertEquals(List.of(8080), stack.ports("web"));
  }

  @Test
  void twoServicesSwapPortsAndSwapBackInARollback() {
    stack.deploy(stack.request(meshPort(API, 81), meshPort(WEB, 82)));
    stack.deploy(stack.request(meshPort(API, 82), meshPort(WEB, 81)));
    assertEquals(
        List.of(List.of(82), List.of(81)), List.of(stack.ports("api"), stack.ports("web")));
    stack.start(stack.guarded(meshPort(API, 81), meshPort(image(WEB, STUCK), 82)));
    stack.finish(State.ROLLED_BACK);
    assertEquals(
        List.of(List.of(82), List.of(81)), List.of(stack.ports("api"), stack.ports("web")));
  }

  @Test
  void serviceGetsAnotherDynamicPortIfADependentServiceTakesItsPort() {
    stack.deploy(stack.request(meshPort(API, 0)));
    int port = stack.ports("api").getFirst();
    DeployRequest.Builder request = stack.request(meshPort(API, 0));
    request.getSpecBuilder().addServices(after(meshPort(WEB, port), Goal.RUNNING, "api"));
    stack.deploy(request);
    assertEquals(List.of(port), stack.ports("web"));
    assertEquals(1, stack.ports("api").size());
  }

  @Test
  void scalingKeepsTheVersionOfTheTaskSpec() {
    stack.deploy(stack.request(WEB));
    long version = stack.service("web").specVersion();
    stack.deploy(stack.request(replicas(WEB, 2)));
    assertEquals(version, stack.service("web").specVersion());
  }

  @Test
  void portThatTwoServicesAskForIsRejected() {
    stack.deploy(stack.request(meshPort(WEB, 80)));
    assertEquals(
        Rejection.Kind.ALREADY_EXISTS,
        stack.rejection(stack.request(meshPort(API, 80), meshPort(WEB, 80))).orElseThrow().kind());
  }

  @Test
  void pruneRemovesOnlyTheOtherServicesOfTheStackAndFreesTheirPorts() {
    stack.cluster.service(spec("outside", "one"));
    stack.deploy(stack.request(meshPort(API, 80)));
    stack.deploy(stack.request(WEB));
    assertEquals(Set.of("api", "web"), stack.images().keySet());
    stack.deploy(stack.request(meshPort(WEB, 80)).setPrune(true));
    assertEquals(Set.of("web"), stack.images().keySet());
    assertEquals(2, stack.snapshot().services().size());
  }

  @Test
  void prunedServiceWithDataStaysUntilTheDeployHasSucceeded() {
    stack.deploy(stack.request(volume(API, "data")));
    ServiceId api = stack.service("api").id();
    stack.start(stack.guarded(image(WEB, STUCK)).setPrune(true));
    stack.finish(State.ROLLED_BACK);
    assertEquals(api, stack.service("api").id());
    stack.deploy(stack.guarded(WEB).setPrune(true));
    assertEquals(Set.of("web"), stack.images().keySet());
  }

  @Test
  void repeatedRequestIsAppliedOnceEvenAfterANewerDeploy() {
    DeployRequest.Builder first = stack.request(job("migrate", 1, 1), WEB);
    stack.start(first);
    Service job = stack.service("migrate");
    assertEquals(State.RUNNING, stack.start(first).getStatus().getDeployment().getState());
    assertEquals(job, stack.service("migrate"));
    stack.deploy(stack.request(image(WEB, "two")));
    assertEquals(State.SUPERSEDED, stack.start(first).getStatus().getDeployment().getState());
    assertEquals("two", stack.images().get("web"));
  }

  @Test
  void anExitedServiceStartsAgainOnRequest() {
    ServiceSpec once = ServiceSpecFixtures.restart(WEB, RestartCondition.NONE, Duration.ZERO);
    stack.deploy(stack.request(once));
    stack.cluster.report(stack.cluster.tasks().getFirst().id(), TaskState.COMPLETE);
    stack.run(Duration.ofSeconds(1));
    assertEquals(1, stack.cluster.tasks().size());
    assertEquals(2, tasksAfterStartingExited(once));
    assertEquals(2, tasksAfterStartingExited(once), "a running task stays");
  }

  private int tasksAfterStartingExited(ServiceSpec spec) {
    DeployRequest.Builder request = stack.request(spec);
    request.getSpecBuilder().getServicesBuilder(0).setStartExited(true);
    stack.deploy(request);
    return stack.cluster.tasks().size();
  }

  @Test
  void projectThatKeepsCrashingFailsItsFirstDeployButAStackWaits() {
    DeployFixture shop = new DeployFixture();
    ServiceSpec.Builder web = DeployFixture.spec("shop_web", DeployFixture.BROKEN).toBuilder();
    shop.start(shop.request(web.build()).clearTimeout());
    shop.run(Duration.ofMinutes(2));
    assertEquals(Deployment.State.RUNNING, shop.stored().getState());
    shop = new DeployFixture();
    web.getAnnotationsBuilder().putLabels(ProjectLabels.PROJECT, "shop");
    shop.start(shop.request(web.build()).clearTimeout());
    shop.run(Duration.ofSeconds(40));
    assertEquals(Deployment.State.RUNNING, shop.stored().getState());
    shop.run(Duration.ofSeconds(10));
    assertTrue(
        shop.stored().getFailures(0).getProgress().getMessage().contains("failing repeatedly"));
  }
}
