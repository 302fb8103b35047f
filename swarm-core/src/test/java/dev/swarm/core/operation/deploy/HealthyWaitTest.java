package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.*;
import static dev.swarm.core.stage.ServiceSpecFixtures.*;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.store.Change;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.Deployment.State;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the waits that end before the monitor period, for {@code compose up --wait}. */
class HealthyWaitTest {
  private static final ServiceSpec WEB = spec("web", "one");
  private final DeployFixture stack = new DeployFixture();

  private static ServiceSpec checked(ServiceSpec spec) {
    return with(
        spec,
        s ->
            s.getTaskBuilder()
                .getContainerBuilder()
                .getHealthcheckBuilder()
                .addTest("CMD")
                .addTest("true"));
  }

  private boolean onlyMonitors() {
    return DeployReport.onlyMonitors(stack.status(""));
  }

  /** Reports a state for the tasks that should run. */
  private void report(TaskState state) {
    stack.cluster.advanceTime(Duration.ofMillis(100));
    stack.cluster.apply(
        stack.cluster.tasks().stream()
            .filter(Task::isRunnable)
            .filter(task -> task.state().isBefore(state))
            .map(task ->
                Change.AdvanceTask.report(task.id(), TaskStatus.of(state, stack.cluster.now(), "")))
            .toArray(Change[]::new));
  }

  @Test
  void waitEndsWithTheFirstPassedCheck() {
    stack.start(stack.request(checked(WEB)));
    report(TaskState.STARTING);
    assertFalse(onlyMonitors());
    report(TaskState.RUNNING);
    assertTrue(onlyMonitors());
    stack.finish(State.SUCCEEDED);
  }

  @Test
  void taskWithoutACheckMustRunForHalfASecond() {
    stack.start(stack.request(checked(WEB), spec("db", "one")));
    report(TaskState.RUNNING);
    assertFalse(onlyMonitors());
    stack.cluster.advanceTime(Duration.ofMillis(500));
    assertTrue(onlyMonitors());
  }

  @Test
  void oldTaskMustStopAndTheManagersStillNoticeALaterFailure() {
    stack.deploy(stack.request(WEB));
    stack.start(
        stack.request(
            with(
                checked(WEB),
                s -> s.getUpdateBuilder().setOrder(UpdateConfig.UpdateOrder.START_FIRST))));
    report(TaskState.RUNNING);
    assertTrue(stack.status("").getServices(0).hasStableIn());
    assertFalse(onlyMonitors());
    stack.runUntil(deploy -> onlyMonitors());
    report(TaskState.FAILED);
    stack.finish(State.FAILED);
  }

  @Test
  void deployThatMayRollBackIsAwaitedToItsEnd() {
    stack.start(stack.guarded(checked(WEB)));
    report(TaskState.RUNNING);
    assertFalse(onlyMonitors());
  }

  @ParameterizedTest
  @CsvSource({"true, one, SUCCEEDED", "true, stuck, FAILED", "false, one, FAILED"})
  void timeoutSparesTheMonitorPeriodOnlyOfAWaitForHealth(
      boolean untilHealthy, String image, State expected) {
    stack.start(timed(checked(WEB), spec("db", image)).setTimeoutUntilHealthy(untilHealthy));
    stack.finish(expected);
  }

  @Test
  void taskThatFailsAfterTheTimeoutStillFailsTheDeploy() {
    stack.start(DeployRequests.untilHealthy(timed(checked(WEB)).build()).toBuilder());
    report(TaskState.RUNNING);
    stack.run(Duration.ofSeconds(4));
    assertTrue(onlyMonitors());
    report(TaskState.FAILED);
    stack.finish(State.FAILED);
  }

  private DeployRequest.Builder timed(ServiceSpec... services) {
    return stack.request(services).setTimeout(Durations.toWire(Duration.ofSeconds(3)));
  }

  private DeployRequest.Builder webAfterDb(Goal goal) {
    DeployRequest.Builder request = stack.request(spec("db", "one"));
    request.getSpecBuilder().addServices(after(WEB, goal, "db"));
    return request;
  }

  @ParameterizedTest
  @CsvSource({"HEALTHY, 2", "CONVERGED, 1"})
  void onlyTheGoalHealthySkipsTheMonitorPeriodOfADependency(Goal goal, int services) {
    stack.start(webAfterDb(goal));
    report(TaskState.RUNNING);
    stack.cluster.advanceTime(Duration.ofSeconds(1));
    assertEquals(services, stack.images().size());
    assertFalse(onlyMonitors());
  }
}
