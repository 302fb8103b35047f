package dev.swarm.cli.client.command.framework;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Deadline;
import dev.swarm.cli.terminal.Sleeper;
import dev.swarm.core.base.text.Printable;
import dev.swarm.v1.Progress;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Polls the progress of an operation that the managers run. The operation continues during an
 * election or a daemon restart, and so does the polling.
 */
public final class DaemonPoller {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration BRIEF_INTERVAL = Duration.ofMillis(40);
  private static final Duration OUTAGE_MAX = Duration.ofMinutes(1);
  private static final Duration EXPLAIN_AFTER = Duration.ofSeconds(10);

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
    return retry(requests, OUTAGE_MAX, _ -> {});
  }

  /** Retries for up to {@code outageMax}, and passes each retried failure to {@code retried}. */
  public <T> T retry(Requests<T> requests, Duration outageMax, Consumer<IOException> retried)
      throws IOException {
    return deadline(outageMax)
        .retry(
            requests::send,
            failure -> {
              if (failure instanceof IOException e && !isPermanent(e)) {
                retried.accept(e);
                return true;
              }
              return false;
            });
  }

  public Deadline deadline(Duration limit) {
    return Deadline.after(limit, POLL_INTERVAL, sleeper, awaited);
  }

  /** Returns whether repeating the request cannot succeed. */
  public static boolean isPermanent(IOException e) {
    return e instanceof DaemonErrorException error
        && (error.status() < 500 || error.isUnsupported());
  }

  /** Polls an operation until it is done or has failed, and returns its last status. */
  public <S> S await(Requests<S> read, Function<S, Progress> progressOf) throws IOException {
    return await(retry(read), read, progressOf);
  }

  /** Like {@link #await(Requests, Function)}, for an operation whose status is already known. */
  public <S> S await(S first, Requests<S> read, Function<S, Progress> progressOf)
      throws IOException {
    S status = first;
    while (progressOf.apply(status).getState() == Progress.State.WAITING) {
      pause();
      status = retry(read);
    }
    return status;
  }

  /** Shows what an operation waits for, once it has taken 10 s, and returns {@code progress}. */
  public Progress explain(ProgressDisplay display, Progress progress) {
    if (sleeper.nanoTime() - created >= EXPLAIN_AFTER.toNanos()) {
      String text = progress.getState() == Progress.State.DONE ? "done" : progress.getMessage();
      display.show(ProgressDisplay.Line.plain("waiting for " + awaited, Printable.of(text)));
    }
    return progress;
  }

  /** Throws the message of an operation that has failed. */
  public static void requireSuccess(Progress progress) throws IOException {
    if (progress.getState() == Progress.State.FAILED) {
      throw new IOException(progress.getMessage());
    }
  }

  /** Returns the time on a clock that only measures intervals. */
  public Instant now() {
    return Instant.EPOCH.plusNanos(sleeper.nanoTime() - created).plusSeconds(1);
  }

  /** Like {@link #pause}, but shorter during the first seconds, when a user notices the delay. */
  public void pauseBriefly() throws InterruptedIOException {
    long share = (sleeper.nanoTime() - created) / 40;
    sleeper.pause(
        Duration.ofNanos(Math.clamp(share, BRIEF_INTERVAL.toNanos(), POLL_INTERVAL.toNanos())),
        awaited);
  }

  /** Waits until the next poll is due. */
  public void pause() throws InterruptedIOException {
    sleeper.pause(POLL_INTERVAL, awaited);
  }
}
