package dev.swarm.cli.connection;

import dev.swarm.host.IoFutures;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** A connection that another thread is opening. */
final class PendingConnection implements Closeable {
  private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(1);

  private final FutureTask<HttpConnection> result;
  private final Thread opener;

  PendingConnection(Endpoint endpoint, Duration timeout) {
    result = new FutureTask<>(() -> endpoint.open(timeout));
    opener = Relay.inBackground(result);
  }

  /** Returns the connection, or throws the exception of {@link Endpoint#open}. */
  HttpConnection await() throws IOException {
    try {
      return IoFutures.await(result);
    } catch (InterruptedIOException e) {
      close();
      throw e;
    }
  }

  /** Ends an unfinished login, so that ssh does not prompt after the command has exited. */
  @Override
  public void close() throws IOException {
    opener.interrupt();
    boolean interrupted = Thread.interrupted(); // an earlier interrupt must not skip the wait
    try {
      if (opener.join(CANCEL_TIMEOUT) && result.state() == Future.State.SUCCESS) {
        result.resultNow().close();
      }
    } catch (InterruptedException e) {
      interrupted = true;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
