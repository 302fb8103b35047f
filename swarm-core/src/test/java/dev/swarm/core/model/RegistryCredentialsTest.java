package dev.swarm.core.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.stage.Specs;
import dev.swarm.core.stage.Stage;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** New registry credentials replace only tasks that still have to pull their image. */
class RegistryCredentialsTest {
  private final Stage stage = new Stage();
  private ServiceSpec spec = Specs.replicated("web", 1);

  @BeforeEach
  void node() {
    stage.node("a");
  }

  private ServiceSpec with(String credentials) {
    return Specs.with(
        spec,
        s ->
            s.getTaskBuilder()
                .getContainerBuilder()
                .getPullOptionsBuilder()
                .setRegistryAuth(credentials));
  }

  private ServiceId create(RestartCondition condition, Duration delay) {
    spec = Specs.restart(spec, condition, delay);
    ServiceId id = stage.service(with("old"));
    stage.settle();
    return id;
  }

  private void redeploy(ServiceId id) {
    stage.update(id, with("new"));
    stage.settle();
  }

  private Task wanted(ServiceId id) {
    return stage.only(stage.wanted(id));
  }

  private void report(ServiceId id, TaskState state) {
    stage.report(wanted(id).id(), state);
    stage.settle();
  }

  private static String credentials(Task task) {
    return task.template().spec().getContainer().getPullOptions().getRegistryAuth();
  }

  @Test
  void runningTaskIsKeptAndItsReplacementUsesNewCredentials() {
    ServiceId id = create(RestartCondition.ANY, Duration.ZERO);
    stage.run();
    List<Task> before = stage.tasks(id);
    redeploy(id);
    stage.failOver();
    stage.run();
    assertEquals(before, stage.tasks(id));
    assertEquals(Optional.empty(), stage.service(id).updateStatus());
    report(id, TaskState.FAILED);
    assertEquals("new", credentials(wanted(id)));
  }

  @Test
  void addingCredentialsKeepsARunningTask() {
    ServiceId id = stage.service(spec);
    stage.run();
    List<Task> before = stage.tasks(id);
    redeploy(id);
    assertEquals(before, stage.tasks(id));
  }

  @Test
  void newCredentialsDoNotRerunCompletedTask() {
    ServiceId id = create(RestartCondition.NONE, Duration.ZERO);
    stage.run();
    report(id, TaskState.COMPLETE);
    redeploy(id);
    assertEquals(List.of(), stage.wanted(id));
  }
}
