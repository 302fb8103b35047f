package dev.swarm.cli.node.engineapi.routes.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.testkit.TestCluster;
import dev.swarm.worker.engine.SimpleEngine;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.Mount;
import org.junit.jupiter.api.Test;

class OlderLeaderWarningsTest {
  @Test
  void warningsEqualThoseOfACurrentLeader() {
    try (TestCluster cluster = TestCluster.start(2, _ -> SimpleEngine.of("container", _ -> {}))) {
      var control = ControlGrpc.newBlockingStub(cluster.channel());
      var request = CreateServiceRequest.newBuilder();
      var spec = request.getSpecBuilder();
      spec.getAnnotationsBuilder().setName("db").putLabels("dev.swarm.with", "absent");
      spec.getReplicatedBuilder().setReplicas(1);
      spec.getEndpointBuilder().addPortsBuilder().setTargetPort(80);
      spec.getTaskBuilder()
          .getContainerBuilder()
          .setImage("db")
          .addMountsBuilder()
          .setType(Mount.Type.VOLUME)
          .setSource("data")
          .setTarget("/data");
      var created = control.createService(request.build());
      assertTrue(created.getWarningsCount() > 0 && created.getRollout() > 0);
      assertEquals(
          created.getWarningsList(), new OlderLeaderWarnings(control).of(created.getService()));
    }
  }
}
