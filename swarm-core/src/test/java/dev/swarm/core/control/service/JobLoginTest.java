package dev.swarm.core.control.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.stage.ClusterFixture;
import docker.swarmkit.v1.ServiceSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobLoginTest {
  private final ClusterFixture cluster = new ClusterFixture();

  private static ServiceSpec.Builder spec(String stack, String name, String image) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder()
        .setName(name)
        .putLabels(StackLabel.KEY, stack)
        .putLabels(ProjectLabels.PROJECT, stack);
    spec.getTaskBuilder().getContainerBuilder().setImage(image);
    return spec;
  }

  @ParameterizedTest
  @CsvSource({"shop, private:1, login", "shop, other:1, ''", "blog, private:1, ''"})
  void jobGetsOnlyTheLoginOfItsStackAndImage(String stack, String image, String login) {
    ServiceSpec.Builder service = spec("shop", "shop_web", "private:1");
    service.getTaskBuilder().getContainerBuilder().getPullOptionsBuilder().setRegistryAuth("login");
    cluster.submit(service.build());
    ServiceSpec.Builder job = spec(stack, "job", image);
    job.getReplicatedJobBuilder().setMaxConcurrent(1).setTotalCompletions(1);

    cluster.submit(job.build());

    assertEquals(
        login,
        cluster
            .snapshot()
            .serviceNamed("job")
            .orElseThrow()
            .spec()
            .getTask()
            .getContainer()
            .getPullOptions()
            .getRegistryAuth());
  }
}
