package dev.swarm.worker.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import docker.swarmkit.v1.Task;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.Channel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class StopHooksTest {
  private static final Task TASK = Task.newBuilder().setId("t1").build();

  private final List<String> closed = new CopyOnWriteArrayList<>();

  private static String runToEnd(SimpleEngine.Body body) throws Exception {
    try (Engine engine = SimpleEngine.of("demo", body)) {
      engine.start(TASK);
      return engine.await(TASK).toCompletableFuture().get(1, TimeUnit.MINUTES).failure();
    }
  }

  @Test
  void everyKindOfStopEndsASocketRead() throws Exception {
    List<Consumer<Engine>> stops =
        List.of(
            engine -> engine.stop(TASK),
            engine -> engine.remove("t1"),
            Engine::close,
            TaskThreads::stop);
    for (Consumer<Engine> stop : stops) {
      try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
          Engine engine =
              SimpleEngine.of(
                  "demo",
                  task -> {
                    try (Socket socket = new Socket();
                        var _ = task.onStop(socket)) {
                      socket.connect(server.getLocalSocketAddress());
                      task.log("read " + socket.getInputStream().read());
                    }
                  })) {
        engine.start(TASK);
        CompletableFuture<Exit> exit = engine.await(TASK).toCompletableFuture();
        try (Socket _ = server.accept()) {
          stop.accept(engine);
          assertFalse(exit.get(1, TimeUnit.MINUTES).failure().startsWith("java.net"));
        }
      }
    }
  }

  @Test
  void hooksRunOnceAndNewestFirstBeforeTheTaskEnds() throws Exception {
    String failure =
        runToEnd(task -> {
          task.onStop(() -> closed.add("first"));
          task.onStop(() -> closed.add("removed")).close();
          task.onStop(() -> closed.add("last"));
          throw new IllegalStateException("own failure");
        });
    assertEquals("java.lang.IllegalStateException: own failure", failure);
    assertEquals(List.of("last", "first"), closed);
  }

  @Test
  void hookThatThrowsOrBlocksDoesNotPreventTheOthers() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    String failure =
        runToEnd(task -> {
          task.onStop(released::countDown);
          task.onStop(released::await);
          task.onStop(() -> {
            throw new AssertionError("broken hook");
          });
        });
    assertEquals("", failure);
    assertTrue(released.await(1, TimeUnit.MINUTES));
  }

  @Test
  void registrationAfterTheStopClosesTheResourceAndThrows() throws Exception {
    CompletableFuture<TaskContext> ended = new CompletableFuture<>();
    assertEquals("", runToEnd(ended::complete));
    TaskContext task = ended.join();
    assertThrows(InterruptedException.class, () -> task.onStop(() -> closed.add("late")));
    assertEquals(List.of("late"), closed);
  }

  @Test
  void reconnectLoopDoesNotAccumulateHooks() throws Exception {
    AtomicInteger kept = new AtomicInteger();
    class ClosedChannel implements Channel {
      @Override
      public boolean isOpen() {
        return false;
      }

      @Override
      public void close() {
        kept.incrementAndGet();
      }
    }
    String failure =
        runToEnd(task -> {
          task.onStop(() -> closed.add("open"));
          for (int i = 0; i < 1_000_000; i++) {
            task.onStop(kept::incrementAndGet).close();
            task.onStop(new ClosedChannel());
          }
        });
    assertEquals("", failure);
    assertEquals(List.of("open"), closed);
    assertTrue(kept.get() < 100, kept::toString);
  }
}
