package dev.swarm.core.placement.filter;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.base.template.TaskContext;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.CreateServiceRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InstanceTemplatesTest {
  private final ClusterFixture cluster = new ClusterFixture();

  private ServiceId create(String variable) {
    var request =
        CreateServiceRequest.newBuilder().setSpec(ServiceSpecFixtures.replicated("web", 1));
    request.getSpecBuilder().getTaskBuilder().getContainerBuilder().addEnv(variable);
    String id = cluster.accept(ServiceControl.create(request.build())).getService().getId();
    cluster.run();
    return new ServiceId(id);
  }

  @ParameterizedTest
  @CsvSource({
    "A={{.Task.FencingToken}}, true",
    "A={{ .Task.RunID }}, true",
    "Attempt={{.Task.ID}}, false"
  })
  void taskWaitsForANodeThatRendersItsTemplates(String variable, boolean waits) {
    NodeId node = cluster.node("n1");
    ServiceId web = create(variable);
    assertEquals(waits, cluster.only(cluster.liveTasks(web)).node().isNone());
    var upgraded = cluster.node(node).description().toBuilder();
    upgraded.getEngineBuilder().addPlugins(TaskContext.INSTANCE_PLUGIN);
    cluster.apply(new Change.PutNode(cluster.node(node).withDescription(upgraded.build())));
    cluster.run();
    assertEquals(node, cluster.only(cluster.liveTasks(web)).node());
  }
}
