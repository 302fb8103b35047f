package dev.swarm.cli.daemon.api.proxy;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.util.Blocker;
import org.eclipse.jetty.util.BufferUtil;

/**
 * Provides blocking I/O on a client's asynchronous Jetty connection, for one reader thread and one
 * writer thread.
 */
public final class BlockingClientConnection {
  private final EndPoint connection;

  public BlockingClientConnection(EndPoint connection) {
    this.connection = connection;
  }

  /** Blocks until {@code buffer} holds bytes from the client. Returns false at end of input. */
  public boolean receive(ByteBuffer buffer) throws IOException {
    while (true) {
      BufferUtil.clear(buffer);
      int count = connection.fill(buffer);
      if (count != 0) {
        return count > 0;
      }
      try (Blocker.Callback fillable = Blocker.callback()) {
        connection.fillInterested(fillable);
        fillable.block();
      }
    }
  }

  public void deliver(ByteBuffer bytes) throws IOException {
    try (Blocker.Callback written = Blocker.callback()) {
      connection.write(written, bytes);
      written.block();
    }
  }
}
