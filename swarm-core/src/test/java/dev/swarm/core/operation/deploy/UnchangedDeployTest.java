package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.spec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.store.Change;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.Deployment.State;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when the wait of a deploy that changes nothing ends. */
class UnchangedDeployTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final DeployFixture stack = new DeployFixture();

  private DeployRequest.Builder request(String image) {
    return stack.request(spec("api", image));
  }

  private Optional<Task> running() {
    return stack.cluster.tasks().stream()
        .filter(task -> task.state() == TaskState.RUNNING)
        .findAny();
  }

  private void awaitRunning() {
    stack.runUntil(_ -> running().isPresent());
  }

  private void crashAfter(int seconds) {
    awaitRunning();
    stack.run(Duration.ofSeconds(seconds));
    stack.cluster.apply(
        Change.AdvanceTask.report(
            running().orElseThrow().id(),
            TaskStatus.of(TaskState.FAILED, stack.cluster.now(), "exit 1")));
  }

  @ParameterizedTest
  @CsvSource({"false, 1, false", "true, 1, false", "true, 12, false", "false, 2, true"})
  void deployDoesNotSucceedWhileTheServiceCrashes(
      boolean updated, int secondsPerRun, boolean untilHealthy) {
    stack.deploy(request("v1"));
    String image = updated ? "v2" : "v1";
    stack.deploy(request(image));
    stack.run(Duration.ofMinutes(1));
    crashAfter(0);
    crashAfter(secondsPerRun);
    awaitRunning();

    stack.start(request(image).setTimeoutUntilHealthy(untilHealthy));

    for (int run = 0; run < 4; run++) {
      crashAfter(secondsPerRun);
      assertNotEquals(State.SUCCEEDED, stack.stored().getState());
    }
  }

  @Test
  void deploySucceedsOnceTheServiceHasRecovered() {
    stack.deploy(request("v1"));
    stack.deploy(request("v2"));
    crashAfter(60);
    crashAfter(1);
    awaitRunning();
    stack.start(request("v2"));

    stack.run(Duration.ofSeconds(8));

    assertEquals(State.SUCCEEDED, stack.stored().getState());
  }

  @Test
  void deployReturnsImmediatelyIfTheTasksHaveLongBeenRunning() {
    stack.deploy(request("v1"));
    stack.deploy(request("v2"));
    crashAfter(20);
    awaitRunning();
    stack.run(Duration.ofSeconds(30));
    stack.start(request("v2"));

    stack.run(SECOND);

    assertEquals(State.SUCCEEDED, stack.stored().getState());
  }
}
