package dev.swarm.core.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RegistryCredentialsTest {
  private final ClusterFixture clusterFixture = new ClusterFixture();
  private ServiceSpec spec = ServiceSpecFixtures.replicated("web", 1);

  @BeforeEach
  void node() {
    clusterFixture.node("a");
  }

  private ServiceSpec with(String credentials) {
    return ServiceSpecFixtures.with(
        spec,
        s ->
            s.getTaskBuilder()
                .getContainerBuilder()
                .getPullOptionsBuilder()
                .setRegistryAuth(credentials));
  }

  private ServiceId create(RestartCondition condition, Duration delay) {
    spec = ServiceSpecFixtures.restart(spec, condition, delay);
    ServiceId id = clusterFixture.service(with("old"));
    clusterFixture.settle();
    return id;
  }

  private void redeploy(ServiceId id) {
    clusterFixture.update(id, with("new"));
    clusterFixture.settle();
  }

  private Task wanted(ServiceId id) {
    return clusterFixture.only(clusterFixture.liveTasks(id));
  }

  private void report(ServiceId id, TaskState state) {
    clusterFixture.report(wanted(id).id(), state);
    clusterFixture.settle();
  }

  private static String credentials(Task task) {
    return task.template().spec().getContainer().getPullOptions().getRegistryAuth();
  }

  @Test
  void runningTaskIsKeptAndItsReplacementUsesNewCredentials() {
    ServiceId id = create(RestartCondition.ANY, Duration.ZERO);
    clusterFixture.run();
    List<Task> before = clusterFixture.tasks(id);
    redeploy(id);
    clusterFixture.failOver();
    clusterFixture.run();
    assertEquals(before, clusterFixture.tasks(id));
    assertEquals(Optional.empty(), clusterFixture.service(id).updateStatus());
    report(id, TaskState.FAILED);
    assertEquals("new", credentials(wanted(id)));
  }

  @Test
  void addingCredentialsKeepsARunningTask() {
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.run();
    List<Task> before = clusterFixture.tasks(id);
    redeploy(id);
    assertEquals(before, clusterFixture.tasks(id));
  }

  @Test
  void newCredentialsDoNotRerunCompletedTask() {
    ServiceId id = create(RestartCondition.NONE, Duration.ZERO);
    clusterFixture.run();
    report(id, TaskState.COMPLETE);
    redeploy(id);
    assertEquals(List.of(), clusterFixture.liveTasks(id));
  }
}
