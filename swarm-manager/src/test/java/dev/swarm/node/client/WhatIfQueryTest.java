package dev.swarm.node.client;

import static dev.swarm.node.client.Specs.container;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.testkit.TestCluster;
import dev.swarm.v1.Prediction;
import dev.swarm.v1.TaskChange;
import docker.swarmkit.v1.Service;
import java.util.List;
import org.junit.jupiter.api.Test;

class WhatIfQueryTest {
  @Test
  void predictionFollowsTheClusterAndChangesNothing() {
    try (TestCluster cluster = TestCluster.start(0, node -> new ImageEngine())) {
      SwarmClient client = cluster.client();
      cluster.addNode("first");
      client.services().create(container("web", "run")).awaitRunning(ImageEngine.TIMEOUT);
      Service web = client.services().get("web");
      WhatIfQuery loss = client.whatIf().lose("first");

      Prediction alone = loss.predict();
      assertFalse(alone.getFits());
      assertEquals("web.1", alone.getPending(0).getTask());
      assertTrue(alone.getQuorum().getSurvives());

      cluster.addNode("second");
      Prediction scaled = loss.scale("web", 2).predict();
      assertTrue(scaled.getFits());
      assertEquals(
          List.of("second", "second"),
          scaled.getChangesList().stream().map(TaskChange::getToNode).toList());

      assertEquals(web, client.services().get("web"));
      assertEquals(1, client.tasks().ofService("web").size());
      assertThrows(NotFoundException.class, () -> client.whatIf().drain("absent").predict());
    }
  }
}
