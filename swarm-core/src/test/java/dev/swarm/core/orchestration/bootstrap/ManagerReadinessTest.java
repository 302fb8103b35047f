package dev.swarm.core.orchestration.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.stage.ClusterFixture;
import docker.swarmkit.v1.NodeRole;
import java.util.List;
import org.junit.jupiter.api.Test;

class ManagerReadinessTest {
  private final ClusterFixture cluster = new ClusterFixture();

  private NodeId manager(String id) {
    return cluster.node(id, 1, spec -> spec.toBuilder().setDesiredRole(NodeRole.MANAGER).build());
  }

  private String obstacle(NodeId self, NodeId... voters) {
    return ManagerReadiness.obstacle(cluster.snapshot(), self, List.of(voters)).orElse("");
  }

  @Test
  void replacementIsReadyWhenItVotesAndItsFormerNodeDoesNot() {
    NodeId other = manager("other");
    NodeId self = manager("self");
    NodeId former = cluster.node("former");
    cluster.label(former, Copies.REPLACED_BY, "self");

    assertEquals("its manager is not a Raft voter", obstacle(self, other, former));
    assertEquals(
        "the replaced manager former still counts for the quorum",
        obstacle(self, self, other, former));
    assertEquals("it is being demoted", obstacle(former, self, other, former));
    assertEquals("", obstacle(other, self, other, former));
    assertEquals("", obstacle(self, self, other));
  }
}
