package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.BROKEN;
import static dev.swarm.core.operation.deploy.DeployFixture.STUCK;
import static dev.swarm.core.operation.deploy.DeployFixture.after;
import static dev.swarm.core.operation.deploy.DeployFixture.spec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.task.ExecTargets;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.spec.ExecLabels;
import dev.swarm.core.model.wire.ExecWait;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.Deployment.State;
import dev.swarm.v1.ExecStart;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class NewestVersionTest {
  private static final String WAITS = "waits";
  private final DeployFixture stack = new DeployFixture();
  private String awaited = "";

  NewestVersionTest() {
    stack.deploy(stack.request(spec("web", "one"), spec("db", "one")));
  }

  /** Sends one request, and returns the selected task's image, or the error. */
  private String attempt(String target) {
    ExecStart start = ExecStart.newBuilder().setTarget(target).setAwaitedDeploy(awaited).build();
    try {
      return NewestVersion.select(stack.snapshot(), start)
          .template()
          .spec()
          .getContainer()
          .getImage()
          .replace(":latest", "");
    } catch (RejectedException e) {
      Optional<String> deploy = ExecWait.awaitedDeploy(e.getMessage());
      awaited = deploy.orElse("");
      return deploy.isPresent() ? WAITS : e.rejection().message();
    }
  }

  private void assertOutcome(String expected, String target) {
    String outcome = attempt(target);
    for (int seconds = 0; outcome.equals(WAITS) && seconds < 100; seconds++) {
      stack.run(Duration.ofSeconds(1));
      outcome = attempt(target);
    }
    assertTrue(outcome.contains(expected), outcome);
  }

  private void assertWarns(String target) {
    String outcome = attempt(target);
    assertTrue(ExecWait.warning(outcome).isPresent(), outcome);
  }

  private void startAfterDb(String dbImage, ServiceSpec dependent) {
    DeployRequest.Builder request = stack.request(spec("db", dbImage));
    request.getSpecBuilder().addServices(after(dependent, Goal.CONVERGED, "db"));
    stack.start(request);
  }

  @ParameterizedTest
  @CsvSource({"web, web", "web, web.1", "added, added"})
  void execWaitsForADependencyAndTheNewTask(String service, String target) {
    startAfterDb("two", spec(service, "two"));
    assertEquals(WAITS, attempt(target));
    assertOutcome("two", target);
  }

  @Test
  void unchangedServiceIsReachedWhileItsStepIsPending() {
    startAfterDb(STUCK, spec("web", "one"));
    assertEquals("one", attempt("web"));
  }

  @Test
  void taskIsReachedBeforeItIsHealthy() {
    stack.start(stack.request(spec("web", STUCK)));
    assertOutcome(STUCK, "web");
  }

  @Test
  void failedDependencyFailsOnlyTheExecThatWaited() {
    startAfterDb(BROKEN, spec("web", "two"));
    assertOutcome("does not run its new version: its deploy failed", "web");
    assertWarns("web");
  }

  @Test
  void execWarnsAfterTheStackWasRolledBack() {
    stack.start(stack.request(spec("web", "two"), spec("db", BROKEN)).setRollbackOnFailure(true));
    stack.finish(State.ROLLED_BACK);
    assertWarns("web");
  }

  @Test
  void supersededDeployFailsTheExec() {
    startAfterDb(STUCK, spec("web", "two"));
    assertEquals(WAITS, attempt("web"));
    stack.start(stack.request(spec("db", "one")));
    assertOutcome("superseded", "web");
  }

  @ParameterizedTest
  @EnumSource(names = {"PAUSE", "ROLLBACK"})
  void failedUpdateFailsTheExecThatWaitedAndWarnsLaterOnes(UpdateConfig.FailureAction action) {
    ServiceSpec.Builder broken = spec("web", BROKEN).toBuilder();
    broken
        .getUpdateBuilder()
        .setFailureAction(action)
        .setOrder(UpdateConfig.UpdateOrder.START_FIRST);
    stack.start(stack.request(broken.build(), spec("db", "one")));
    assertOutcome("does not run its new version", "web");
    stack.finish(State.FAILED);
    assertWarns("web");
    assertEquals("one", attempt("db"));
    stack.deploy(stack.request(spec("web", "one")));
    assertEquals("one", attempt("web"));
  }

  @Test
  void missingReplicaOrServiceFailsWithoutWaiting() {
    assertEquals("service or task web.2 not found", attempt("web.2"));
    assertEquals("service other not found", attempt("other"));
  }

  private static ServiceSpec named(String service) {
    ServiceSpec.Builder named = spec(service, "one").toBuilder();
    named.getAnnotationsBuilder().putLabels(ExecLabels.CONTAINER_NAME, "front");
    return named.build();
  }

  @Test
  void addedContainerNameFindsTheSameTaskUnlessItIsAmbiguous() throws RejectedException {
    TaskId before = new ExecTargets(stack.snapshot()).select("web", "").id();
    stack.deploy(stack.request(named("web")));
    assertEquals(before, new ExecTargets(stack.snapshot()).select("front", "").id());
    stack.deploy(stack.request(named("db")));
    assertThrows(
        RejectedException.class, () -> new ExecTargets(stack.snapshot()).select("front", ""));
  }
}
