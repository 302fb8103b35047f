package dev.swarm.core.model.spec;

import dev.swarm.core.base.level.ClusterFeature;
import docker.swarmkit.v1.Annotations;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How long a task waits for its Down node before it may be replaced on another node.
 *
 * @param limit absent if the task waits until the node is removed
 */
public record RescheduleDelay(Optional<Duration> limit) {
  /**
   * The label of a service, or of the swarm, that overrides the default: a duration, or {@code
   * never}.
   */
  public static final String LABEL = "dev.swarm.reschedule-after";

  public static final String REFUSAL =
      "--reschedule-after (the label "
          + LABEL
          + ") must be never, or a duration from 0s to 8760h such as 30s, 10m or 1h30m";

  public static final RescheduleDelay NEVER = new RescheduleDelay(Optional.empty());

  /** Below feature level 12, the default delay for a task that writes a node-local volume. */
  private static final Duration LOCAL_VOLUME = Duration.ofMinutes(5);

  /** The default delay for a task that is not the only writer of a shared volume or bind mount. */
  public static final Duration SHARED_STORAGE = Duration.ofSeconds(30);

  /** The default delay for a task that {@linkplain #runsOnce must not be started twice}. */
  public static final Duration BRIEF_OUTAGE = Duration.ofSeconds(30);

  private static final Duration MAX = Duration.ofDays(365);
  private static final String PART = "(\\d{1,9}(?:\\.\\d{1,9})?)(ms|s|m|h)";
  private static final Pattern ONE_PART = Pattern.compile(PART);
  private static final Pattern DURATION = Pattern.compile("0|(?:" + PART + "){1,4}");

  /**
   * Returns how long a task waits for its Down node: the service's {@code --reschedule-after}
   * value, or else a default for the kind of storage that the task writes. The swarm's default
   * applies only to node-local volumes, so that {@code never} does not end the failover of other
   * services.
   *
   * @param service the service's current labels, so that a change applies to existing tasks
   */
  public static RescheduleDelay of(Annotations service, Storage storage, RescheduleDelay swarm) {
    return configured(service)
        .orElseGet(() ->
            switch (storage) {
              case NONE -> after(Duration.ZERO);
              case SHARED -> after(SHARED_STORAGE);
              case LOCAL -> swarm;
            });
  }

  /** Returns the default of a swarm that has set none. */
  public static RescheduleDelay forLocalVolumes(int featureLevel) {
    return ClusterFeature.DATA_SAFETY.isIn(featureLevel) ? NEVER : after(LOCAL_VOLUME);
  }

  /** Returns the delay for a task without storage that {@linkplain #runsOnce runs once}. */
  public static RescheduleDelay ofSingleRun(Annotations service) {
    return configured(service).orElseGet(() -> after(BRIEF_OUTAGE));
  }

  /** Whether a second copy of a task would repeat work: it is a job's, or an embedded engine's. */
  public static boolean runsOnce(ServiceMode mode, TaskPolicy task) {
    return mode.isJob()
        || !(task.runtime().equals(TaskPolicy.CONTAINER)
            || task.runtime().equals(SecretVariables.PROCESS));
  }

  public static boolean isValid(Annotations service) {
    return !service.containsLabels(LABEL) || configured(service).isPresent();
  }

  /**
   * Parses a {@code --reschedule-after} value, such as {@code 1h30m} or {@code never}; empty if it
   * is malformed or over 365 days.
   */
  public static Optional<RescheduleDelay> parse(String text) {
    if (text.equals("never")) {
      return Optional.of(NEVER);
    }
    if (!DURATION.matcher(text).matches()) {
      return Optional.empty();
    }
    Duration total = Duration.ZERO;
    for (Matcher part = ONE_PART.matcher(text); part.find(); ) {
      BigDecimal unit = BigDecimal.valueOf(millisOf(part.group(2)));
      total = total.plusMillis(new BigDecimal(part.group(1)).multiply(unit).longValue());
    }
    return total.compareTo(MAX) > 0 ? Optional.empty() : Optional.of(after(total));
  }

  /** When a wait that began at {@code start} ends; {@link Instant#MAX} for {@link #NEVER}. */
  public Instant endsAt(Instant start) {
    return limit.map(start::plus).orElse(Instant.MAX);
  }

  /** Returns the value of the label of a service or the swarm, if it is set and valid. */
  public static Optional<RescheduleDelay> configured(Annotations service) {
    return Optional.ofNullable(service.getLabelsMap().get(LABEL)).flatMap(RescheduleDelay::parse);
  }

  private static RescheduleDelay after(Duration limit) {
    return new RescheduleDelay(Optional.of(limit));
  }

  private static long millisOf(String unit) {
    return switch (unit) {
      case "ms" -> 1;
      case "s" -> 1_000;
      case "m" -> 60_000;
      default -> 3_600_000;
    };
  }
}
