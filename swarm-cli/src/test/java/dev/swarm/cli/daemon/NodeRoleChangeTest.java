package dev.swarm.cli.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.daemon.InProcessNodes.TestNode;
import dev.swarm.worker.api.SwarmException;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeStatus;
import io.grpc.StatusRuntimeException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeRoleChangeTest {
  @TempDir Path disk;

  @Test
  void managerDemotedAndImmediatelyPromotedIsAManagerAgain() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode first = nodes.initialized("first");
      TestNode second = nodes.joined("second", first, NodeRole.WORKER);
      first.setDesiredRole(second, NodeRole.MANAGER);
      InProcessNodes.await("the second manages", () -> second.hasManager(second));

      second.setDesiredRole(first, NodeRole.WORKER);
      second.setDesiredRole(first, NodeRole.MANAGER);
      InProcessNodes.await("the first manages again", () -> first.hasManager(first));
      InProcessNodes.await("the second knows", () -> second.hasManager(first));
      assertEquals(2, first.nodes().size());
      assertEquals("", first.node().status().error());
    }
  }

  /** The node object must not change just after init, or a client's update would conflict. */
  @Test
  void initAndJoinReturnOnlyWhenTheNodeIsReady() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode first = nodes.initialized("first");
      var listed = first.node(first);
      assertEquals(NodeStatus.State.READY, listed.getStatus().getState());
      assertEquals("first", listed.getDescription().getHostname());
      assertTrue(listed.getManagerStatus().getLeader());
      first.addLabel(listed);
      TestNode second = nodes.joined("second", first, NodeRole.MANAGER);
      assertEquals(2, second.nodes().size());
      assertTrue(second.hasManager(second));
      assertEquals(NodeStatus.State.READY, second.node(second).getStatus().getState());
    }
  }

  @Test
  void restartedManagerCanListNodesAsSoonAsItReportsBeingAvailable() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode first = nodes.initialized("first");
      TestNode second = nodes.joined("second", first, NodeRole.MANAGER);
      TestNode third = nodes.joined("third", first, NodeRole.MANAGER);
      for (TestNode testNode : List.of(second, first, third)) {
        testNode.restart();
        InProcessNodes.await(
            "it serves", () -> testNode.node().awaitManagerStatus().controlAvailable());
        assertEquals(3, testNode.nodes().size());
      }
    }
  }

  /** The node keeps working as a worker while its manager cannot bind the port. */
  @Test
  void promotionReportsAPortInUseAndCompletesOnceItIsFree() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode first = nodes.initialized("first");
      TestNode second = nodes.joined("second", first, NodeRole.WORKER);
      int port = Integer.parseInt(second.address().split(":")[1]);
      try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
        first.setDesiredRole(second, NodeRole.MANAGER);
        InProcessNodes.await(
            "it says why", () -> second.node().status().error().contains("address already in use"));
        assertTrue(taken.isBound());
        assertEquals(NodeStatus.State.READY, first.node(second).getStatus().getState());
      }
      InProcessNodes.await("it manages", () -> first.hasManager(second));
      assertEquals("", second.node().status().error());
    }
  }

  /** The error must not depend on whether the node or the leader notices the demotion first. */
  @Test
  void demotedManagerRejectsRequestsLikeAWorker() throws Exception {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode first = nodes.initialized("first");
      TestNode second = nodes.joined("second", first, NodeRole.MANAGER);
      var _ = nodes.joined("third", first, NodeRole.MANAGER);
      first.setDesiredRole(second, NodeRole.WORKER);
      InProcessNodes.await(
          "the second is a worker",
          () -> {
            try {
              var _ = second.nodes();
              return false;
            } catch (StatusRuntimeException e) {
              assertTrue(
                  String.valueOf(e.getStatus().getDescription())
                      .matches(
                          "This node is not a swarm manager.*|.*does not have a"
                              + " leader.*|.*closed.*|.*[Ss]hutdown.*"),
                  e.getStatus().toString());
              return false;
            } catch (SwarmException e) {
              assertTrue(
                  String.valueOf(e.getMessage()).startsWith("This node is not a swarm manager."));
              return String.valueOf(e.getMessage()).contains("Worker nodes");
            }
          });
      assertEquals(3, first.nodes().size());
    }
  }
}
