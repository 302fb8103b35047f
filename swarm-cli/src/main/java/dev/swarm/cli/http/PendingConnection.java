package dev.swarm.cli.http;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** A connection that another thread is opening. */
final class PendingConnection implements Closeable {
  private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(1);

  private final FutureTask<HttpConnection> result;
  private final Thread opener;

  PendingConnection(Endpoint endpoint, Duration timeout) {
    result = new FutureTask<>(() -> endpoint.open(timeout));
    opener = Thread.ofPlatform().daemon().name("connect").start(result);
  }

  /** Returns the connection, or throws the exception of {@link Endpoint#open}. */
  HttpConnection await() throws IOException {
    try {
      return result.get();
    } catch (InterruptedException e) {
      close();
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while connecting to the daemon");
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new IllegalStateException(e);
    }
  }

  /** Ends an unfinished login, so that ssh does not prompt after the command has exited. */
  @Override
  public void close() throws IOException {
    opener.interrupt();
    try {
      if (opener.join(CANCEL_TIMEOUT) && result.state() == Future.State.SUCCESS) {
        result.resultNow().close();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
