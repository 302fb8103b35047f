package dev.swarm.worker.lifecycle;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Blocking waits for asynchronous results. */
public final class Waits {
  private Waits() {}

  /**
   * Returns the result of {@code stage}.
   *
   * @param failure the start of the error message
   * @throws IOException if the stage fails or times out, or if the thread is interrupted
   */
  public static <T> T await(CompletionStage<T> stage, Duration timeout, String failure)
      throws IOException {
    try {
      return stage.toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      // The timeout can be the remainder of a deadline that has already passed.
      String limit = timeout.toSeconds() > 0 ? " within " + timeout.toSeconds() + " s" : " in time";
      throw new IOException(failure + limit, e);
    } catch (ExecutionException | CompletionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new IOException(failure + ": " + cause.getMessage(), cause);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(failure + ": interrupted", e);
    }
  }
}
