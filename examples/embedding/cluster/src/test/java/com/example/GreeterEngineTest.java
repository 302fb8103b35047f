package com.example;

import static dev.swarm.node.client.Specs.generic;
import static java.time.Duration.ofMinutes;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.swarm.testkit.SwarmExtension;
import dev.swarm.testkit.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class GreeterEngineTest {
  @RegisterExtension
  static final SwarmExtension SWARM = SwarmExtension.of(3, node -> new GreeterEngine());

  @Test
  void taskMovesWhenItsNodeIsKilled(TestCluster cluster) {
    var hello = cluster.client().services().create(generic("hello", "greeter", "world"));
    String before = hello.awaitRunning(ofMinutes(1)).getFirst().getNodeId();

    cluster.node(before).kill();
    cluster.advance(ofMinutes(1)); // the manager misses the node's heartbeats

    assertNotEquals(before, hello.awaitRunning(ofMinutes(1)).getFirst().getNodeId());
  }
}
