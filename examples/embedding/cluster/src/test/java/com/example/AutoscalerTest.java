package com.example;

import static dev.swarm.node.client.Specs.generic;
import static java.time.Duration.ofMinutes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.testkit.SwarmExtension;
import dev.swarm.testkit.TestCluster;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class AutoscalerTest {
  @RegisterExtension
  static final SwarmExtension SWARM = SwarmExtension.of(3, node -> new GreeterEngine());

  @Test
  void replicasFollowTheQueue(TestCluster cluster) {
    var swarm = cluster.client();
    var waiting = new AtomicInteger();
    cluster.reconcile(
        swarm.services(), Map.of("queue", ""), new Autoscaler(swarm, queue -> waiting.get()));
    swarm.services().create(generic("mailer", "greeter", "").label("queue", "mail"));

    for (int replicas : new int[] {5, 2}) {
      waiting.set(replicas * 100);
      cluster.advance(ofMinutes(1));
      assertEquals(replicas, swarm.services().rollout("mailer").awaitRunning(ofMinutes(1)).size());
    }
  }
}
