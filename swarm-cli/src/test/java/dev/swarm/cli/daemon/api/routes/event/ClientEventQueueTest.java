package dev.swarm.cli.daemon.api.routes.event;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import org.junit.jupiter.api.Test;

final class ClientEventQueueTest {
  private final ClientEventQueue queue = new ClientEventQueue();

  @Test
  void fullQueueIsDeliveredBeforeItsEnd() throws Exception {
    offer(ClientEventQueue.LINES_MAX);
    queue.end();
    offer(1);
    take(ClientEventQueue.LINES_MAX);
    assertEquals(0, queue.next().length);
  }

  @Test
  void overflowDeliversTheQueuedLinesAndThenFails() throws Exception {
    offer(ClientEventQueue.LINES_MAX + 1);
    take(1);
    offer(1);
    queue.end();
    take(ClientEventQueue.LINES_MAX - 1);
    assertThrows(IOException.class, queue::next);
  }

  private void offer(int lines) {
    for (int i = 0; i < lines; i++) {
      queue.offer(new byte[1]);
    }
  }

  private void take(int lines) throws Exception {
    for (int i = 0; i < lines; i++) {
      assertEquals(1, queue.next().length);
    }
  }
}
