package dev.swarm.node.client;

import dev.swarm.v1.Progress;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.api.UnavailableException;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Polls a condition until it holds or a timeout expires. */
final class ConditionPoller {
  private ConditionPoller() {}

  /**
   * Polls an operation until it is done, and returns its last status.
   *
   * @param goal completes the message "timed out waiting for ..."
   * @param failure creates the exception for an operation that has failed
   */
  static <S> S await(
      RetryingManagerConnection connection,
      Duration timeout,
      String goal,
      Function<RetryingManagerConnection, S> read,
      Function<S, Progress> progressOf,
      Function<String, SwarmException> failure) {
    List<S> done = new ArrayList<>();
    until(
        connection,
        timeout,
        goal,
        poll -> {
          S status = read.apply(poll);
          Progress progress = progressOf.apply(status);
          return switch (progress.getState()) {
            case WAITING -> Optional.of(progress.getMessage());
            case FAILED, UNRECOGNIZED -> throw failure.apply(progress.getMessage());
            case DONE -> {
              done.add(status);
              yield Optional.empty();
            }
          };
        });
    return done.getFirst();
  }

  /**
   * Polls until {@code obstacle} returns empty.
   *
   * @param goal completes the message "timed out waiting for ..."
   * @param obstacle returns why the goal has not been reached
   */
  static void until(
      RetryingManagerConnection retryingManagerConnection,
      Duration timeout,
      String goal,
      Function<RetryingManagerConnection, Optional<String>> obstacle) {
    Deadline deadline = RetryingManagerConnection.after(timeout);
    String reason = "";
    for (Duration pause = RetryingManagerConnection.BACKOFF.first();
        ;
        pause = RetryingManagerConnection.BACKOFF.after(pause)) {
      UnavailableException outage = null;
      try {
        Optional<String> found =
            obstacle.apply(retryingManagerConnection.withTimeout(pollTimeout(deadline)));
        if (found.isEmpty()) {
          return;
        }
        reason = found.get();
      } catch (UnavailableException e) {
        outage = e;
      }
      if (deadline.isExpired()) {
        String detail =
            outage == null
                ? reason
                : outage.getMessage() + (reason.isEmpty() ? "" : "\nLast known state: " + reason);
        throw new WaitTimeoutException(
            "timed out after %s waiting for %s: %s"
                .formatted(RetryingManagerConnection.format(timeout), goal, detail),
            outage);
      }
      RetryingManagerConnection.sleep(pause, deadline);
    }
  }

  /** At least 5 s, so that the last poll can still finish. */
  private static Duration pollTimeout(Deadline deadline) {
    return Duration.ofSeconds(Math.max(5, deadline.timeRemaining(TimeUnit.SECONDS)));
  }
}
