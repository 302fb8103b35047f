package dev.swarm.core.spec;

import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.TaskSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a service asks of nodes that hear no manager: that its tasks are stopped after a while, so
 * that no other runs beside them. Its node counts from when it sent the last beat that was
 * answered, and managers wait for longer than that can take before they start another.
 *
 * @param stopAfter how long a task goes on unheard
 */
public record OnDisconnect(Duration stopAfter) {
  /** The service's label, like {@code stop=30s}. */
  public static final String LABEL = "dev.swarm.on-disconnect";

  public static final String REFUSAL =
      "--on-disconnect (the label "
          + LABEL
          + ") must be like stop=30s, stop=5m or stop=1h, from 10s to 24h";

  /** A node that begins anew does not know when it was heard, and waits so long for a session. */
  public static final Duration UNKNOWN_FOR = Duration.ofSeconds(5);

  /**
   * More than what a node may be late by, beyond the limit and the task's own time to stop: {@link
   * #UNKNOWN_FOR}, a look each second, the engine, and how far managers' clocks differ.
   */
  public static final Duration MARGIN = Duration.ofSeconds(15);

  private static final Duration MIN = Duration.ofSeconds(10);
  private static final Duration MAX = Duration.ofHours(24);
  private static final Pattern STOP = Pattern.compile("stop=(\\d{1,6})([smh])");

  /** What the labels of a service ask for; nothing if they say nothing that is understood. */
  public static Optional<OnDisconnect> of(Annotations service) {
    return Optional.ofNullable(service.getLabelsMap().get(LABEL)).flatMap(OnDisconnect::parse);
  }

  /** Whether the label, if there is one, can be followed. */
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

  /**
   * By when such a task has ended on a node that nobody heard any more at {@code down}, if its
   * agent lives.
   */
  public Instant endedBy(Instant down, TaskSpec spec) {
    return down.plus(stopAfter).plus(StopGrace.of(spec)).plus(MARGIN);
  }
}
