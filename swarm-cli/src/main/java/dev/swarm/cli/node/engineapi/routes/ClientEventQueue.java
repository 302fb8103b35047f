package dev.swarm.cli.node.engineapi.routes;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * A bounded queue of event lines for one client, from several sources. On overflow the stream ends,
 * so that the client does not miss events unknowingly.
 */
final class ClientEventQueue {
  static final int LINES_MAX = 4096;
  private static final byte[] END = {};

  private final BlockingQueue<byte[]> lines = new LinkedBlockingQueue<>(LINES_MAX);

  /** Queues a line without blocking. Thread-safe. */
  void offer(byte[] line) {
    if (!lines.offer(line)) {
      lines.clear();
      end();
    }
  }

  /** Queues the end-of-stream marker. If the queue is full, its lines are discarded first. */
  void end() {
    if (!lines.offer(END)) {
      lines.clear();
      var _ = lines.offer(END);
    }
  }

  /** Waits for the next line. An empty array marks the end of the stream. */
  byte[] next() throws InterruptedException {
    return lines.take();
  }
}
