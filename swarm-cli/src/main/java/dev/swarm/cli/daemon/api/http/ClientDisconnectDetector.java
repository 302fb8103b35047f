package dev.swarm.cli.daemon.api.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * Polls an idle streaming connection to detect that the client has disconnected, which otherwise
 * only a failed write would reveal. The request must have been read in full.
 */
public final class ClientDisconnectDetector {
  private static final long CHECK_PERIOD_MILLIS = 1000;

  private final EndPoint connection;
  private final ByteBuffer readAhead = ByteBuffer.allocate(1).flip();
  private final Scheduler scheduler;
  private final Runnable onDisconnect;
  private Scheduler.Task next = () -> false;
  private boolean stopped;

  public ClientDisconnectDetector(Request client, Runnable onDisconnect) {
    this.connection = client.getConnectionMetaData().getConnection().getEndPoint();
    this.scheduler = client.getComponents().getScheduler();
    this.onDisconnect = onDisconnect;
  }

  public synchronized void start() {
    next = scheduler.schedule(this::check, CHECK_PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  /**
   * Stops checking. A check may have read the first byte of the client's next request, which this
   * method returns to Jetty. Call it on the handler's thread, before the request completes.
   */
  public synchronized void stop() {
    stopped = true;
    var _ = next.cancel();
    if (readAhead.hasRemaining()
        && connection.getConnection() instanceof Connection.UpgradeTo http) {
      http.onUpgradeTo(readAhead);
    }
  }

  private synchronized void check() {
    if (stopped) {
      return;
    }
    if (isDisconnected()) {
      onDisconnect.run();
    } else if (!readAhead.hasRemaining()) {
      start();
    }
  }

  private boolean isDisconnected() {
    try {
      return !connection.isOpen() || connection.fill(readAhead) < 0;
    } catch (IOException e) {
      return true;
    }
  }
}
