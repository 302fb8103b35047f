package dev.swarm.node;

import static dev.swarm.node.EmbeddedNodes.TIMEOUT;
import static dev.swarm.node.EmbeddedNodes.await;
import static dev.swarm.node.client.Specs.container;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.NodePhase;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.support.ForwardingEngine;
import dev.swarm.worker.node.WorkerNode;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineOwnershipTest {
  private final EmbeddedNodes nodes;

  EngineOwnershipTest(@TempDir Path directory) {
    nodes = new EmbeddedNodes(directory);
  }

  @AfterEach
  void closeNodes() {
    nodes.close();
  }

  @Test
  void secondNodeOnAnEngineIsRefusedUntilTheFirstIsClosed() throws Exception {
    Engine engine = nodes.engine();
    WorkerNode first = nodes.startWorker("first", engine);

    assertThrows(InvalidRequestException.class, () -> nodes.startWorker("second", engine));
    SwarmNode third = nodes.start(nodes.builder("third").engineFactory((_, path) -> engine));
    assertThrows(InvalidRequestException.class, () -> third.init(""));

    first.close();
    assertEquals(NodePhase.INACTIVE, nodes.startWorker("second", engine).phase());
  }

  @Test
  void closedNodeIsUnreachableFromAnEngineThatStillRunsItsTask() throws Exception {
    List<Runnable> listeners = new CopyOnWriteArrayList<>();
    Engine engine =
        new ForwardingEngine(nodes.engine()) {
          @Override
          public void whenOfferChanges(Runnable changed) {
            listeners.add(changed);
          }
        };

    WeakReference<?> ofNode = runTaskAndClose(engine);

    await(
        "the node is collected",
        () -> {
          System.gc();
          return ofNode.refersTo(null);
        });
    assertEquals(1, engine.list().toCompletableFuture().join().size());
    assertEquals(1, listeners.size());
  }

  /** Returns an object that only the node refers to: a second engine. */
  private WeakReference<?> runTaskAndClose(Engine engine) throws IOException {
    Engine own = new ForwardingEngine(nodes.engine()) {};
    try (SwarmNode node =
        SwarmNode.builder(nodes.dataDir("node"))
            .listen(nodes.address("node"))
            .engine(engine)
            .engineFactory((_, path) -> own)
            .start()) {
      node.init("");
      node.client().services().create(container("web", "nginx")).awaitRunning(TIMEOUT);
    }
    return new WeakReference<>(own);
  }
}
