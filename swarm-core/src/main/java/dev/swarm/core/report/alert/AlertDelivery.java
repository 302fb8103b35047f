package dev.swarm.core.report.alert;

import dev.swarm.core.base.io.Backoff;
import dev.swarm.v1.Alert;
import dev.swarm.v1.AlertOutbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when the next request goes to a receiver, and which alerts it has. After a receiver
 * rejects a message, its alerts are retried in smaller messages, and after newer alerts. Not
 * thread-safe.
 */
public final class AlertDelivery {
  // A request waits for the next check, so these pauses give periods of about 30 s and 60 s.
  private static final Backoff AFTER_FAILURE =
      new Backoff(Duration.ofSeconds(25), Duration.ofMinutes(15));
  private static final Duration AFTER_HEARTBEAT = Duration.ofSeconds(55);
  private static final Duration RETRY_AFTER_MAX = Duration.ofHours(1);

  /** The statuses that ask for patience, whatever the message is. */
  private static final Set<Integer> BUSY = Set.of(429, 503);

  /** The statuses that blame the message. */
  private static final Set<Integer> INVALID = Set.of(400, 413, 422);

  /**
   * The outcome of a request.
   *
   * @param failure the reason, which never quotes the URL; empty after a success
   * @param status the HTTP status, or 0 without a response
   */
  public record Response(String failure, int status, Duration retryAfter) {
    public static Response of(int status, Duration retryAfter) {
      return new Response(status / 100 == 2 ? "" : "HTTP status " + status, status, retryAfter);
    }

    public static Response failed(String failure) {
      return new Response(failure, 0, Duration.ZERO);
    }
  }

  /** The alerts of rejected messages, least recently tried first. */
  private final Set<Alert> rejected = new LinkedHashSet<>();

  private int retriesPerMessage;
  private Duration backoff = AFTER_FAILURE.first();
  private Duration pausedUntil = Duration.ofNanos(Long.MIN_VALUE);
  private Duration retriesPausedUntil = pausedUntil;

  /** Returns the alerts of the request that is due, if one is. A heartbeat has none. */
  public Optional<List<Alert>> next(AlertOutbox outbox, boolean heartbeat, long nanoTime) {
    Duration now = Duration.ofNanos(nanoTime);
    List<Alert> changedAlerts = new ArrayList<>(outbox.getAlertsList());
    changedAlerts.removeIf(Alert::getDelivered);
    rejected.retainAll(changedAlerts);
    changedAlerts.removeAll(rejected);
    if (now.compareTo(changedAlerts.isEmpty() ? retriesPausedUntil : pausedUntil) < 0) {
      return Optional.empty();
    }
    return Optional.of(
            changedAlerts.isEmpty()
                ? rejected.stream().limit(retriesPerMessage).toList()
                : changedAlerts)
        .filter(alerts -> heartbeat || !alerts.isEmpty());
  }

  /** Returns the outbox after a request with the alerts {@code sent}. */
  public AlertOutbox after(AlertOutbox outbox, List<Alert> sent, Response response, long nanoTime) {
    Duration now = Duration.ofNanos(nanoTime);
    if (response.failure().isEmpty()) {
      backoff = AFTER_FAILURE.first();
      retriesPerMessage = Integer.MAX_VALUE;
      pausedUntil = now.plus(sent.isEmpty() ? AFTER_HEARTBEAT : Duration.ZERO);
      retriesPausedUntil = pausedUntil;
      return delivered(outbox, sent).build();
    }
    boolean isRejection = response.status() != 0 && !BUSY.contains(response.status());
    Duration asked = Collections.min(List.of(response.retryAfter(), RETRY_AFTER_MAX));
    Duration pause = AFTER_FAILURE.first();
    if (response.status() / 100 == 4) {
      pause = backoff;
      backoff = AFTER_FAILURE.after(backoff);
    }
    // The receiver's own time replaces the backoff.
    retriesPausedUntil = now.plus(asked.isPositive() ? asked : pause);
    pausedUntil = isRejection ? now.plus(asked) : retriesPausedUntil;
    if (isRejection) {
      sent.forEach(rejected::remove);
      rejected.addAll(sent);
      retriesPerMessage = Math.max(1, sent.size() / 2);
    }
    // Ends that the receiver never accepts would fill the outbox. A message has only the end after
    // a failure; before, it repeats the open alerts, which may have made it too large.
    boolean givesUp =
        !outbox.getFailure().isEmpty()
            && INVALID.contains(response.status())
            && sent.size() == 1
            && sent.getFirst().hasEndedAt();
    return delivered(outbox, givesUp ? sent : List.of()).setFailure(response.failure()).build();
  }

  private static AlertOutbox.Builder delivered(AlertOutbox outbox, List<Alert> sent) {
    AlertOutbox.Builder result = AlertOutbox.newBuilder();
    for (Alert alert : outbox.getAlertsList()) {
      if (!sent.contains(alert)) {
        result.addAlerts(alert);
      } else if (!alert.hasEndedAt()) {
        result.addAlerts(alert.toBuilder().setDelivered(true));
      }
    }
    return result;
  }
}
