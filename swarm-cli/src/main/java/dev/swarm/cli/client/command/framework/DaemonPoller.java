package dev.swarm.cli.client.command.framework;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.terminal.Sleeper;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;

/**
 * Polls the progress of an operation that the managers run. The operation continues during an
 * election or a daemon restart, and so does the polling.
 */
public final class DaemonPoller {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration OUTAGE_MAX = Duration.ofMinutes(1);

  private final CommandContext context;
  private final Sleeper sleeper;
  private final String awaited;
  private final long created;

  /**
   * Creates a poller for one operation.
   *
   * @param awaited completes the error message "interrupted while waiting for"
   */
  public DaemonPoller(CommandContext context, String awaited) {
    this.context = context;
    this.sleeper = context.clientEnvironment().sleeper();
    this.awaited = awaited;
    this.created = sleeper.nanoTime();
  }

  /** Sends a GET request, and retries connection failures and server errors for up to a minute. */
  public JsonNode get(RequestTarget target) throws IOException {
    return retry(() -> context.api().get(target));
  }

  /** One or more requests that are safe to repeat. */
  public interface Requests<T> {
    T send() throws IOException;
  }

  /** Sends requests with the retries of {@link #get}. */
  public <T> T retry(Requests<T> requests) throws IOException {
    long started = sleeper.nanoTime();
    while (true) {
      try {
        return requests.send();
      } catch (IOException e) {
        boolean permanent =
            e instanceof DaemonErrorException error
                && (error.status() < 500 || error.isUnsupported());
        if (permanent || sleeper.nanoTime() - started > OUTAGE_MAX.toNanos()) {
          throw e;
        }
      }
      pause();
    }
  }

  /** Returns the time on a clock that only measures intervals. */
  public Instant now() {
    return Instant.EPOCH.plusNanos(sleeper.nanoTime() - created).plusSeconds(1);
  }

  /** Waits until the next poll is due. */
  public void pause() throws InterruptedIOException {
    try {
      sleeper.sleep(POLL_INTERVAL);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + awaited);
    }
  }
}
