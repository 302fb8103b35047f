package dev.swarm.cli.node.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.node.daemon.NodesInOneProcess.One;
import docker.swarmkit.v1.NodeRole;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the other nodes learn a manager's new address without rejoining. */
class MovedNodeTest {
  @TempDir Path disk;

  private static List<String> managers(One asked) {
    return asked.node().status().remoteManagers().stream().map(peer -> peer.addr()).toList();
  }

  private static void move(One one, String to) {
    String id = one.id();
    one.node().changeAddress(to, to);
    assertEquals(id, one.id());
  }

  @Test
  void managersAndWorkersLearnAManagersNewAddress() throws IOException {
    try (NodesInOneProcess nodes = new NodesInOneProcess(disk)) {
      One first = nodes.founded("first");
      One second = nodes.joined("second", first, NodeRole.MANAGER);
      nodes.joined("third", first, NodeRole.MANAGER);
      One worker = nodes.joined("worker", first, NodeRole.WORKER);
      String to = NodesInOneProcess.freeAddress();

      move(first, to);
      NodesInOneProcess.await(
          "all know where it is",
          () ->
              second.hasManager(first)
                  && second.node(first).getManagerStatus().getAddr().equals(to)
                  && managers(second).contains(to)
                  && managers(worker).contains(to)
                  && !managers(worker).contains(first.address()));
      first.labels(first.node(worker));
      first.restart();
      NodesInOneProcess.await("it is still there", () -> second.hasManager(first));
    }
  }

  @Test
  void singleManagerRecordsItsNewAddress() throws IOException {
    try (NodesInOneProcess nodes = new NodesInOneProcess(disk)) {
      One only = nodes.founded("only");
      String to = NodesInOneProcess.freeAddress();
      move(only, to);
      assertEquals(to, only.node(only).getManagerStatus().getAddr());
      only.labels(only.node(only));
    }
  }
}
