package dev.swarm.cli.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.daemon.InProcessNodes.TestNode;
import docker.swarmkit.v1.NodeRole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManagerAddressChangeTest {
  @TempDir Path disk;

  private static List<String> managers(TestNode asked) {
    return asked.node().status().remoteManagers().stream().map(peer -> peer.addr()).toList();
  }

  private static void move(TestNode testNode, String to) {
    String id = testNode.id();
    testNode.node().changeAddress(to, to);
    assertEquals(id, testNode.id());
  }

  @Test
  void managersAndWorkersLearnAManagersNewAddress() throws IOException {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode first = nodes.initialized("first");
      TestNode second = nodes.joined("second", first, NodeRole.MANAGER);
      nodes.joined("third", first, NodeRole.MANAGER);
      TestNode worker = nodes.joined("worker", first, NodeRole.WORKER);
      String to = InProcessNodes.freeAddress();

      move(first, to);
      InProcessNodes.await(
          "all know where it is",
          () ->
              second.hasManager(first)
                  && second.node(first).getManagerStatus().getAddr().equals(to)
                  && managers(second).contains(to)
                  && managers(worker).contains(to)
                  && !managers(worker).contains(first.address()));
      first.addLabel(first.node(worker));
      first.restart();
      InProcessNodes.await("it is still there", () -> second.hasManager(first));
    }
  }

  @Test
  void singleManagerRecordsItsNewAddress() throws IOException {
    try (InProcessNodes nodes = new InProcessNodes(disk)) {
      TestNode only = nodes.initialized("only");
      String to = InProcessNodes.freeAddress();
      move(only, to);
      assertEquals(to, only.node(only).getManagerStatus().getAddr());
      only.addLabel(only.node(only));
    }
  }
}
