package dev.swarm.manager.rpc.edge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class HandshakeQueueTest {
  private static final int THREADS = 2;
  private static final int BACKLOG = THREADS * HandshakeQueue.BACKLOG_PER_THREAD;

  private final Queue<Runnable> threads = new ArrayDeque<>();
  private final Queue<Runnable> loop = new ArrayDeque<>();
  private final HandshakeQueue handshakes = new HandshakeQueue(threads::add, THREADS);
  private final List<Integer> started = new ArrayList<>();

  private static void run(Queue<Runnable> tasks) {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private void fillBacklog() {
    for (int i = 0; i < BACKLOG; i++) {
      handshakes.execute(() -> {});
    }
  }

  private void connect(int client, Runnable computation) {
    handshakes.add(
        new HandshakeQueue.Start(
            loop::add,
            () -> {
              started.add(client);
              handshakes.execute(computation);
            }));
  }

  @Test
  void burstOfHandshakesRunsOnFewThreadsWithABoundedBacklog() {
    List<Integer> computed = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      int client = i;
      connect(client, () -> computed.add(client));
    }
    while (!loop.isEmpty()) {
      run(loop);
      assertTrue(started.size() - computed.size() <= BACKLOG);
      assertTrue(threads.size() <= THREADS);
      run(threads);
    }
    assertEquals(1000, computed.size());
    assertEquals(999, started.get(BACKLOG), "the newest waiting handshake starts first");
  }

  @Test
  void stalledClientsDoNotDelayOthers() {
    for (int i = 0; i < 10 * BACKLOG; i++) {
      handshakes.add(new HandshakeQueue.Start(loop::add, () -> {}));
    }
    run(loop);
    connect(1, () -> {});
    run(loop);
    assertEquals(List.of(1), started);
  }

  @Test
  void exceptionsInTlsHandshakeTasksDoNotExhaustTheThreads() {
    for (int i = 0; i < 2 * BACKLOG; i++) {
      handshakes.execute(() -> {
        throw new IllegalStateException("injected");
      });
      assertThrows(IllegalStateException.class, () -> run(threads));
    }
    connect(1, () -> started.add(2));
    run(loop);
    run(threads);
    assertEquals(List.of(1, 2), started);
  }

  @Test
  void connectionQueuedForHandshakePausesReadsAndKeepsItsBytesInOrder() {
    fillBacklog();
    EmbeddedChannel connection = new EmbeddedChannel(new HandshakeStartHandler(handshakes));
    for (int i = 0; i < HandshakeStartHandler.READS_MAX; i++) {
      assertFalse(connection.writeInbound(Unpooled.buffer().writeInt(i)));
    }
    assertFalse(connection.config().isAutoRead());

    run(threads);
    connection.runPendingTasks();
    connection.writeInbound(Unpooled.buffer().writeInt(HandshakeStartHandler.READS_MAX));
    for (int i = 0; i <= HandshakeStartHandler.READS_MAX; i++) {
      assertEquals(i, connection.<ByteBuf>readInbound().readInt());
    }
    assertTrue(connection.config().isAutoRead());
  }

  @Test
  void connectionThatClosesWhileWaitingStartsNoHandshake() {
    fillBacklog();
    EmbeddedChannel connection = new EmbeddedChannel(new HandshakeStartHandler(handshakes));
    ByteBuf hello = Unpooled.buffer().writeInt(1);
    connection.writeInbound(hello);
    var _ = connection.close();
    assertEquals(0, hello.refCnt());

    run(threads);
    connection.runPendingTasks();
    assertNull(connection.readInbound());
  }
}
