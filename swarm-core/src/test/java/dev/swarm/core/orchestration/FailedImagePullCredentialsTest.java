package dev.swarm.core.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FailedImagePullCredentialsTest {
  private final ClusterFixture clusterFixture = new ClusterFixture();

  private static ServiceSpec spec(RestartCondition condition, String credentials) {
    return ServiceSpecFixtures.with(
        ServiceSpecFixtures.restart(
            ServiceSpecFixtures.replicated("web", 1), condition, Duration.ofMinutes(1)),
        s ->
            s.getTaskBuilder()
                .getContainerBuilder()
                .getPullOptionsBuilder()
                .setRegistryAuth(credentials));
  }

  @ParameterizedTest
  @EnumSource(names = {"ANY", "NONE"})
  void newCredentialsRetryARejectedTaskWithoutDelay(RestartCondition condition) {
    clusterFixture.node("a");
    ServiceId id = clusterFixture.service(spec(condition, "expired"));
    clusterFixture.settle();
    clusterFixture.report(
        clusterFixture.only(clusterFixture.liveTasks(id)).id(), TaskState.REJECTED);
    clusterFixture.settle();
    clusterFixture.update(id, spec(condition, "valid"));
    clusterFixture.settle();
    Task retry = clusterFixture.only(clusterFixture.liveTasks(id));
    assertEquals(TaskState.ASSIGNED, retry.state());
    assertEquals(
        "valid", retry.template().spec().getContainer().getPullOptions().getRegistryAuth());
  }
}
