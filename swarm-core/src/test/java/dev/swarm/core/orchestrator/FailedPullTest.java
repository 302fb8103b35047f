package dev.swarm.core.orchestrator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.stage.Specs;
import dev.swarm.core.stage.Stage;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that new registry credentials apply immediately to a task that could not pull its image.
 */
class FailedPullTest {
  private final Stage stage = new Stage();

  private static ServiceSpec spec(RestartCondition condition, String credentials) {
    return Specs.with(
        Specs.restart(Specs.replicated("web", 1), condition, Duration.ofMinutes(1)),
        s ->
            s.getTaskBuilder()
                .getContainerBuilder()
                .getPullOptionsBuilder()
                .setRegistryAuth(credentials));
  }

  @ParameterizedTest
  @EnumSource(names = {"ANY", "NONE"})
  void newCredentialsRetryARejectedTaskWithoutDelay(RestartCondition condition) {
    stage.node("a");
    ServiceId id = stage.service(spec(condition, "expired"));
    stage.settle();
    stage.report(stage.only(stage.wanted(id)).id(), TaskState.REJECTED);
    stage.settle();
    stage.update(id, spec(condition, "valid"));
    stage.settle();
    Task retry = stage.only(stage.wanted(id));
    assertEquals(TaskState.ASSIGNED, retry.state());
    assertEquals(
        "valid", retry.template().spec().getContainer().getPullOptions().getRegistryAuth());
  }
}
