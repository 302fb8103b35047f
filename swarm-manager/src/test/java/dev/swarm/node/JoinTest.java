package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.host.DurableFiles;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.JoinRequest;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.api.UnavailableException;
import dev.swarm.worker.node.WorkerNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JoinTest {
  private final EmbeddedNodes nodes;

  JoinTest(@TempDir Path directory) {
    nodes = new EmbeddedNodes(directory);
  }

  @AfterEach
  void closeNodes() {
    nodes.close();
  }

  @Test
  void failedManagerJoinsLeaveNoNodeBehind() throws Exception {
    SwarmClient swarm = nodes.initialized("first").client();
    String token = swarm.joinTokens().manager();
    String address = nodes.address("first");

    WorkerNode worker = nodes.startWorker("worker", nodes.engine());
    assertFails("use the worker token", () -> worker.join(token, address));
    SwarmNode busy = nodes.start(nodes.builder("busy").listen(address));
    assertFails(
        "listen tcp " + address + ": bind: address already in use",
        () -> busy.join(token, address));
    assertEquals(1, swarm.nodes().list().size());
    assertTrue(
        swarm.cluster().getBlacklistedCertificatesMap().isEmpty(), "no certificate was issued");

    SwarmNode broken =
        nodes.start(
            nodes
                .builder("broken")
                .engineFactory((_, path) -> {
                  throw new IOException("no engine today");
                }));
    assertFails("no engine today", () -> broken.join(token, address));
    assertEquals(1, swarm.nodes().list().size());

    busy.join(swarm.joinTokens().worker(), address); // a worker does not listen
    assertEquals(2, swarm.nodes().list().size());
  }

  @Test
  void nodeSavesANewManagerListOnceItsDiskWorksAgain() throws Exception {
    SwarmNode first = nodes.initialized("first");
    Path state = nodes.dataDir("first").resolve("swarm/state.json");
    Path obstacle = blockWrites(state);
    SwarmNode second = nodes.start("second");
    EmbeddedNodes.join(
        () -> second.join(first.client().joinTokens().manager(), nodes.address("first")),
        second::status);
    EmbeddedNodes.await("the write fails", () -> first.status().error().contains("cannot save"));

    Files.delete(obstacle);

    EmbeddedNodes.await("the error has ended", () -> first.status().error().isEmpty());
    assertTrue(Files.readString(state).contains(second.id()));
  }

  @Test
  void managerKeepsRunningIfItCannotSaveANewAddress() throws Exception {
    SwarmNode first = nodes.initialized("first");
    Path obstacle = blockWrites(nodes.dataDir("first").resolve("swarm/state.json"));
    String address = nodes.address("moved");

    assertFails("cannot save this node's new address", () -> first.changeAddress(address, address));

    Files.delete(obstacle);
    assertEquals(
        nodes.address("first"),
        first.client().nodes().get(first.id()).getManagerStatus().getAddr());
  }

  /** Returns the directory to delete when the file's writes are to work again. */
  private static Path blockWrites(Path file) {
    Path obstacle =
        file.resolveSibling(file.getFileName() + DurableFiles.UNFINISHED).resolve("full");
    EmbeddedNodes.await(
        "no write is in progress", () -> Files.exists(Files.createDirectories(obstacle)));
    return obstacle;
  }

  private static void assertFails(String reason, Runnable join) {
    String message = String.valueOf(assertThrows(SwarmException.class, join::run).getMessage());
    assertTrue(message.contains(reason), message);
  }

  @Test
  void managersThatJoinTogetherAllBecomeVoters() throws Exception {
    SwarmClient swarm = nodes.initialized("first").client();
    String token = swarm.joinTokens().manager();
    String address = nodes.address("first");

    List<CompletableFuture<Void>> joins =
        Stream.of(nodes.start("second"), nodes.start("third"))
            .map(node ->
                CompletableFuture.runAsync(
                    () -> node.join(token, address), Thread::startVirtualThread))
            .toList();

    joins.forEach(CompletableFuture::join);
    await(
        "all are voters",
        () -> swarm.nodes().list().stream().filter(node -> node.hasManagerStatus()).count() == 3);
  }

  @Test
  void joinEndsAtItsTimeoutAndContinuesInTheBackground() throws Exception {
    SwarmNode node = nodes.start("node");
    String token = "SWMTKN-1-" + "0".repeat(50) + "-" + "0".repeat(25);
    JoinRequest request = JoinRequest.of(token, nodes.address("absent"));
    assertThrows(InvalidRequestException.class, () -> node.join(request, Duration.ZERO));
    assertEquals(NodePhase.INACTIVE, node.phase());

    var late =
        assertThrows(UnavailableException.class, () -> node.join(request, Duration.ofMillis(1)));

    assertEquals(NodePhase.JOINING, node.phase());
    assertTrue(late.getMessage().contains("Call status() to see its progress."), late::getMessage);
    assertTrue(late.commandLineMessage().contains("Use the \"docker info\" command"));
  }

  @Test
  void correctedJoinReplacesThePendingOneButAnInvalidJoinDoesNot() throws Exception {
    SwarmClient swarm = nodes.initialized("first").client();
    String token = swarm.joinTokens().worker();
    SwarmNode node = nodes.start("node");
    String wrong = nodes.address("absent");
    CompletableFuture<Void> pending =
        CompletableFuture.runAsync(() -> node.join(token, wrong), Thread::startVirtualThread);
    await("the node is joining", () -> node.phase() == NodePhase.JOINING);

    assertThrows(SwarmException.class, () -> node.join("typo", nodes.address("first")));
    assertEquals(NodePhase.JOINING, node.phase());
    node.join(token, nodes.address("first"));

    String error = String.valueOf(assertThrows(RuntimeException.class, pending::join).getMessage());
    assertTrue(error.contains("another join"), error);
    assertEquals(NodePhase.MEMBER, node.phase());
    assertEquals(2, swarm.nodes().list().size());
  }
}
