package dev.swarm.cli.node.engineapi.http;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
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
   * Stops checking for a client disconnect. The check reads from the connection, so it would
   * consume bytes of the client's next request.
   */
  public synchronized void stop() {
    stopped = true;
    var _ = next.cancel();
  }

  private synchronized void check() {
    if (stopped) {
      return;
    }
    if (isDisconnected()) {
      onDisconnect.run();
    } else {
      start();
    }
  }

  private boolean isDisconnected() {
    try {
      return !connection.isOpen() || connection.fill(ByteBuffer.allocate(1).flip()) < 0;
    } catch (IOException e) {
      return true;
    }
  }
}
