package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.Optional;

/**
 * The {@code --rebalance-after} setting, with which a replicated service opts in to automatic
 * rebalancing.
 */
public final class AutoRebalance {
  /** The service label: a duration, or {@code never}. */
  public static final String LABEL = "dev.swarm.rebalance-after";

  public static final String VALUES = "never, or a duration from 5s to 24h such as 30s or 10m";

  private static final Duration MIN = Duration.ofSeconds(5);
  private static final Duration MAX = Duration.ofHours(24);

  private AutoRebalance() {}

  /**
   * Returns how long a node must be stable before tasks move to it; empty if the service has not
   * opted in.
   */
  public static Optional<Duration> delay(ServiceSpec spec) {
    Annotations service = spec.getAnnotations();
    return service.containsLabels(LABEL)
            && ServiceMode.parse(spec) instanceof ServiceMode.Replicated
        ? parse(service.getLabelsOrThrow(LABEL))
        : Optional.empty();
  }

  public static boolean isValid(String value) {
    return value.equals("never") || parse(value).isPresent();
  }

  private static Optional<Duration> parse(String value) {
    return RescheduleDelay.parse(value)
        .flatMap(RescheduleDelay::limit)
        .filter(delay -> delay.compareTo(MIN) >= 0 && delay.compareTo(MAX) <= 0);
  }
}
