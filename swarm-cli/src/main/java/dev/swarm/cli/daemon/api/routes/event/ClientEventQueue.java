package dev.swarm.cli.daemon.api.routes.event;

import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue of event lines for one client, from several sources. On overflow the stream fails
 * after the queued lines, so that the client does not miss events unknowingly. Thread-safe.
 */
final class ClientEventQueue {
  static final int LINES_MAX = 4096;
  private static final byte[] END = {};

  // One more place is reserved for END.
  private final BlockingQueue<byte[]> lines = new LinkedBlockingQueue<>(LINES_MAX + 1);
  private boolean ended;
  private volatile @Nullable String failure;

  /** Queues a line without blocking, unless the stream has ended. */
  synchronized void offer(byte[] line) {
    if (ended) {
      return;
    }
    if (lines.size() < LINES_MAX) {
      lines.add(line);
    } else {
      fail("the client reads too slowly");
    }
  }

  /** Makes the stream fail after the queued lines, unless it has ended. */
  synchronized void fail(String cause) {
    if (!ended) {
      failure = cause;
      end();
    }
  }

  /** Ends the stream after the queued lines. */
  synchronized void end() {
    if (!ended) {
      ended = true;
      lines.add(END);
    }
  }

  /**
   * Waits for the next line. An empty array marks the end of the stream.
   *
   * @throws IOException in place of the end if the stream has failed
   */
  byte[] next() throws IOException, InterruptedException {
    byte[] line = lines.take();
    if (line.length == 0 && failure != null) {
      throw new IOException("the event stream was closed because " + failure);
    }
    return line;
  }
}
