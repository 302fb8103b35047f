package dev.swarm.core.control.service;

import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.StoppedServices;
import dev.swarm.core.stage.ClusterFixture;
import docker.swarmkit.v1.ServiceSpec;
import org.junit.jupiter.api.Test;

class StopWarningsTest {
  private static final ServiceSpec WEB = replicated("shop_web", 2);

  @Test
  void stopWarnsOfADownNodeThatMayStillRunATask() {
    ClusterFixture cluster = new ClusterFixture();
    NodeId node = cluster.node("n1");
    cluster.running(WEB);
    cluster.state(node, Node.State.DOWN);

    String warnings = cluster.submit(with(WEB, StoppedServices::stop));

    assertTrue(warnings.contains("may still run on node n1, which is down"), warnings);
  }
}
