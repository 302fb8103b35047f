package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.TaskSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The {@code --on-disconnect} policy for at-most-one tasks: a node that loses contact with the
 * managers stops the task after a timeout (self-fencing). The node counts from when it sent its
 * last acknowledged heartbeat. Managers wait longer than that before they start a replacement.
 *
 * @param stopAfter how long a task keeps running without contact
 */
public record OnDisconnect(Duration stopAfter) {
  /** The service label, with a value such as {@code stop=30s}. */
  public static final String LABEL = "dev.swarm.on-disconnect";

  public static final String REFUSAL =
      "--on-disconnect (the label "
          + LABEL
          + ") must be like stop=30s, stop=5m or stop=1h, from 10s to 24h";

  /** How long a restarted agent keeps such tasks running while it tries to reach a manager. */
  public static final Duration UNKNOWN_FOR = Duration.ofSeconds(5);

  /**
   * Extra wait beyond the timeout and the stop grace period. It covers {@link #UNKNOWN_FOR}, the
   * agent's one-second checks, engine latency and clock skew between managers.
   */
  public static final Duration MARGIN = Duration.ofSeconds(15);

  /** How often a connected node postpones the kill of {@link #killAfter}. */
  public static final Duration KILL_RENEWAL = Duration.ofSeconds(5);

  /** Longer than {@link #KILL_RENEWAL}, and shorter than {@link #MARGIN}. */
  private static final Duration KILL_MARGIN = Duration.ofSeconds(10);

  private static final Duration MIN = Duration.ofSeconds(10);
  private static final Duration MAX = Duration.ofHours(24);
  private static final Pattern STOP = Pattern.compile("stop=(\\d{1,6})([smh])");

  /**
   * Reads the policy from the service's {@code dev.swarm.on-disconnect} label; empty if that is
   * absent or malformed.
   */
  public static Optional<OnDisconnect> of(Annotations service) {
    return Optional.ofNullable(service.getLabelsMap().get(LABEL)).flatMap(OnDisconnect::parse);
  }

  public static boolean isValid(Annotations service) {
    return !service.containsLabels(LABEL) || of(service).isPresent();
  }

  private static Optional<OnDisconnect> parse(String text) {
    Matcher stop = STOP.matcher(text);
    if (!stop.matches()) {
      return Optional.empty();
    }
    long count = Long.parseLong(stop.group(1));
    Duration after =
        switch (stop.group(2)) {
          case "s" -> Duration.ofSeconds(count);
          case "m" -> Duration.ofMinutes(count);
          default -> Duration.ofHours(count);
        };
    return after.compareTo(MIN) < 0 || after.compareTo(MAX) > 0
        ? Optional.empty()
        : Optional.of(new OnDisconnect(after));
  }

  /** Returns how long after the last contact a node kills a task that its agent has not stopped. */
  public Duration killAfter(TaskSpec spec) {
    return stopAfter.plus(StopGrace.of(spec)).plus(KILL_MARGIN);
  }

  /** Returns when a node that was marked Down at {@code down} will have ended the task. */
  public Instant endedBy(Instant down, TaskSpec spec) {
    return down.plus(stopAfter).plus(StopGrace.of(spec)).plus(MARGIN);
  }
}
