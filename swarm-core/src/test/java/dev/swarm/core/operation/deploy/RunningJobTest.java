package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.*;
import static dev.swarm.core.stage.ServiceSpecFixtures.*;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.SlowStart;
import dev.swarm.core.store.Change;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.Deployment.State;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests a deploy that meets the running migration of an earlier deploy. */
class RunningJobTest {
  private final DeployFixture stack = new DeployFixture();

  enum Migration {
    IN_A_PROJECT,
    WITH_A_DEPENDENT_SERVICE
  }

  private static ServiceSpec job(String image) {
    return with(
        spec("migrate", image),
        spec -> spec.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1));
  }

  private DeployRequest.Builder request(Migration kind, String image) {
    if (kind == Migration.IN_A_PROJECT) {
      return stack.request(label(job(image), ProjectLabels.PROJECT, STACK));
    }
    DeployRequest.Builder request = stack.request(job(image));
    request.getSpecBuilder().addServices(after(spec("web", "one"), Goal.COMPLETED, "migrate"));
    return request;
  }

  private TaskId startMigration(DeployRequest.Builder request) {
    stack.start(request);
    stack.run(Duration.ofSeconds(5));
    TaskId task = stack.cluster.liveTasks(stack.service("migrate").id()).getFirst().id();
    report(task, TaskState.RUNNING);
    return task;
  }

  private void report(TaskId task, TaskState state) {
    stack.cluster.apply(
        Change.AdvanceTask.report(task, TaskStatus.of(state, stack.cluster.now(), "")));
  }

  @ParameterizedTest
  @EnumSource
  void nextDeployWaitsForTheEndOfTheRun(Migration kind) {
    TaskId task = startMigration(request(kind, STUCK));

    stack.start(request(kind, "two"));
    stack.run(Duration.ofMinutes(1));
    assertTrue(stack.cluster.task(task).isRunnable());
    assertEquals(STUCK, stack.images().get("migrate"));

    report(task, TaskState.COMPLETE);
    stack.finish(State.SUCCEEDED);
    assertEquals("two", stack.images().get("migrate"));
  }

  @ParameterizedTest
  @EnumSource
  void nextDeployGivesUpWithoutStoppingTheRun(Migration kind) {
    TaskId task = startMigration(request(kind, STUCK));

    stack.start(request(kind, "two"));
    stack.run(SlowStart.DEFAULT_WAIT.plusSeconds(2));

    assertEquals(State.FAILED, stack.stored().getState());
    String message = stack.status("").getProgress().getMessage();
    assertTrue(message.contains("job migrate is still running"), message);
    assertTrue(stack.cluster.task(task).isRunnable());
  }

  @Test
  void anotherJobOfAStackIsReplacedAsInDocker() {
    TaskId task = startMigration(stack.request(job(STUCK)));

    stack.deploy(stack.request(job("two")));

    assertFalse(stack.snapshot().tasks().find(task).filter(old -> old.isRunnable()).isPresent());
  }
}
