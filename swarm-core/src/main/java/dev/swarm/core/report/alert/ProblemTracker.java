package dev.swarm.core.report.alert;

import dev.swarm.core.auth.permission.ResponseFilter;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.AlertReceiver;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.v1.Alert;
import dev.swarm.v1.AlertOutbox;
import dev.swarm.v1.Problem;
import dev.swarm.v1.ReceiverSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Follows the problems from one health check to the next, on the monotonic clock, and opens and
 * ends alerts. Not thread-safe.
 */
public final class ProblemTracker {
  /**
   * A problem that returns sooner continues its alert. A new leader also needs time to hear from
   * the nodes.
   */
  private static final Duration ENDS_AFTER = Duration.ofSeconds(30);

  /** For each receiver. Critical problems have as much room again. */
  static final int ALERTS_MAX = 100;

  private static final int EFFECTS_MAX = 5;
  private static final int TEXT_BYTES_MAX = 500;

  /** A problem is {@code confirmed} once two consecutive checks have found it. */
  private record ObservedProblem(Problem problem, Duration age, boolean confirmed) {}

  private final Map<String, Duration> lastSeen = new HashMap<>();
  private Map<String, ObservedProblem> current = Map.of();
  private List<Problem> problems = List.of();
  private Optional<Duration> firstCheck = Optional.empty();
  private Duration lastCheck = Duration.ZERO;
  private Instant now = Instant.EPOCH;

  /** Takes the result of a health check. */
  public void observe(List<Problem> found, Instant at, long nanoTime) {
    Duration check = Duration.ofNanos(nanoTime);
    Map<String, ObservedProblem> next = new LinkedHashMap<>();
    for (Problem problem : found) {
      String key = ProblemKind.key(problem);
      lastSeen.put(key, check);
      if (problem.getCausedBy().isEmpty() && problem.getSeverity() != Problem.Severity.INFO) {
        ObservedProblem before = current.get(key);
        // A new leader counts the time before its election, or elections could postpone an alert
        // forever.
        Duration head =
            firstCheck.isEmpty()
                ? Duration.between(Durations.toJava(problem.getSince()), at)
                : Duration.ZERO;
        next.putIfAbsent(
            key,
            before == null
                ? new ObservedProblem(problem, head, false)
                : new ObservedProblem(problem, before.age().plus(check.minus(lastCheck)), true));
      }
    }
    current = next;
    problems = found;
    now = at;
    lastCheck = check;
    firstCheck = firstCheck.or(() -> Optional.of(check));
    lastSeen.values().removeIf(this::isLongAgo);
  }

  private boolean isLongAgo(Duration check) {
    return lastCheck.minus(check).compareTo(ENDS_AFTER) >= 0;
  }

  /**
   * Returns the outbox with an alert for each problem that has lasted, and an end for each that is
   * over.
   */
  public AlertOutbox update(AlertOutbox outbox, AlertReceiver receiver) {
    Map<String, Alert> alerts = new LinkedHashMap<>();
    for (Alert alert : outbox.getAlertsList()) {
      String key = ProblemKind.key(alert.getProblem());
      boolean ends =
          !alert.hasEndedAt()
              && !lastSeen.containsKey(key)
              && firstCheck.filter(this::isLongAgo).isPresent();
      alerts.put(
          key,
          ends
              ? alert.toBuilder().setEndedAt(Durations.toWire(now)).setDelivered(false).build()
              : alert);
    }
    current.forEach((key, observation) -> {
      Alert known = alerts.get(key);
      int limit =
          observation.problem().getSeverity() == Problem.Severity.CRITICAL
              ? 2 * ALERTS_MAX
              : ALERTS_MAX;
      if ((known == null ? alerts.size() < limit : known.hasEndedAt())
          && isDue(observation, receiver)) {
        alerts.put(key, open(observation.problem()));
      }
    });
    return outbox.toBuilder().clearAlerts().addAllAlerts(alerts.values()).build();
  }

  private boolean isDue(ObservedProblem observation, AlertReceiver receiver) {
    ReceiverSpec spec = receiver.info().getSpec();
    Duration delay =
        spec.hasAfter()
            ? Durations.toJava(spec.getAfter())
            : ProblemKind.of(observation.problem()).delay();
    return observation.confirmed()
        && observation.age().compareTo(delay) >= 0
        && !receiver.isHeartbeat()
        && !receiver.isSilenced(now)
        && !observation
            .problem()
            .getObject()
            .equals(ProblemKind.ALERT_DELIVERY_FAILED.object(receiver.id()));
  }

  private Alert open(Problem problem) {
    Alert.Builder alert =
        Alert.newBuilder()
            .setProblem(
                problem.toBuilder()
                    .setSummary(shareable(problem.getSummary()))
                    .setRemedy(shareable(problem.getRemedy())));
    if (ProblemKind.NODE_DOWN.matches(problem)) {
      List<Problem> effects =
          problems.stream()
              .filter(other -> other.getCausedBy().equals(problem.getObject()))
              .toList();
      effects.stream()
          .limit(EFFECTS_MAX)
          .forEach(effect -> alert.addEffects(shareable(effect.getSummary())));
      if (effects.size() > EFFECTS_MAX) {
        alert.addEffects("and " + (effects.size() - EFFECTS_MAX) + " more");
      }
    }
    return alert.build();
  }

  /** The readers of a chat channel see no more of a task's output than a viewer does. */
  private static String shareable(String text) {
    return Excerpt.of(Printable.of(ResponseFilter.text(text)), TEXT_BYTES_MAX);
  }
}
