package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.TIMEOUT;
import static dev.swarm.node.EmbeddedNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.testing.FreePorts;
import dev.swarm.worker.node.WorkerNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfiguredAddressesTest {
  @TempDir Path directory;

  @Test
  void onlyManagerMovesWhenTheBuilderChangesAndAtNoOtherTime() throws IOException {
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
      nodes.initialized("a").close();

      String listen = FreePorts.address();
      SwarmNode node = nodes.start(nodes.builder("a").listen(listen));
      awaitManagerAddress(node, listen);
      node.close();

      String advertise = FreePorts.address();
      node = nodes.start(nodes.builder("a").listen(advertise).advertise(advertise));
      awaitManagerAddress(node, advertise);

      String manual = FreePorts.address();
      node.changeAddress(manual, manual);
      node.close();
      node = nodes.start(nodes.builder("a").listen(advertise).advertise(advertise));
      awaitManagerAddress(node, manual);
      node.close();

      node = nodes.start(SwarmNode.builder(nodes.dataDir("a")));
      awaitManagerAddress(node, manual);
    }
  }

  @Test
  void workerMovesUnlessItKeepsItsAddressesOrHasNoRecordOfThem() throws IOException {
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
      SwarmNode manager = nodes.initialized("manager");
      Path data = nodes.dataDir("worker");
      try (WorkerNode worker = WorkerNode.builder(data).start()) {
        String token = manager.client().joinTokens().worker();
        EmbeddedNodes.join(() -> worker.join(token, nodes.address("manager")), worker::status);
      }

      try (WorkerNode worker = WorkerNode.builder(data).advertise("127.0.0.2").start()) {
        assertEquals("127.0.0.2", worker.status().nodeAddr());
      }
      try (SwarmNode daemon =
          SwarmNode.builder(data).advertise("127.0.0.3").keepAddresses().start()) {
        assertEquals("127.0.0.2", daemon.status().nodeAddr());
      }
      Files.delete(data.resolve("addresses.json")); // as in a directory of release 0.3.0
      try (WorkerNode worker = WorkerNode.builder(data).advertise("127.0.0.4").start()) {
        assertEquals("127.0.0.2", worker.status().nodeAddr());
      }
    }
  }

  @Test
  void oneOfSeveralManagersIsReadyOnlyAtItsNewAddress() throws IOException {
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory)) {
      SwarmNode first = nodes.initialized("first");
      SwarmNode second = nodes.start("second");
      String token = first.client().joinTokens().manager();
      EmbeddedNodes.join(() -> second.join(token, nodes.address("first")), second::status);
      second.awaitReady(TIMEOUT);
      second.close();

      String address = FreePorts.address();
      SwarmNode moved = nodes.start(nodes.builder("second").listen(address).advertise(address));
      moved.awaitReady(TIMEOUT);

      assertEquals(address, first.client().nodes().get(moved.id()).getManagerStatus().getAddr());
    }
  }

  private static void awaitManagerAddress(SwarmNode node, String address) {
    await(
        "the manager is at " + address,
        () -> node.client().nodes().get(node.id()).getManagerStatus().getAddr().equals(address));
  }
}
