package dev.swarm.compose.file;

import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.v1.ListVolumesResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/** Decides when a service's {@code pull_policy} makes a deploy look up a newer image. */
public final class PullSchedule {
  /** The part of a checkout's record that has the time of a service's last lookup. */
  public static final String PART = "pull";

  private static final Pattern AMOUNT = Pattern.compile("(\\d{1,9})([wdhms])");
  private static final String AMOUNTS = "(\\d{1,9}[wdhms]){1,5}";
  private static final Map<String, Duration> UNITS =
      Map.of(
          "w",
          Duration.ofDays(7),
          "d",
          Duration.ofDays(1),
          "h",
          Duration.ofHours(1),
          "m",
          Duration.ofMinutes(1),
          "s",
          Duration.ofSeconds(1));

  private PullSchedule() {}

  /** Returns a service's policy, in which {@code pull_refresh_after} has become an interval. */
  public static String policyOf(Mapping service) {
    String policy = service.text("pull_policy").orElse("");
    String after = service.text("pull_refresh_after").orElse("");
    return policy.equals("refresh") && !after.isEmpty() ? "every_" + after : policy;
  }

  /** Checks the value of {@code pull_refresh_after}, and returns it. */
  static String refreshInterval(String text) {
    if (!text.isEmpty() && !text.matches(AMOUNTS)) {
      throw new IllegalArgumentException("must be an interval, such as 12h or 1d");
    }
    return text;
  }

  /**
   * Returns the time between lookups; empty if the policy keeps an image.
   *
   * @throws IllegalArgumentException if Docker Compose has no such policy
   */
  public static Optional<Duration> interval(String policy) {
    return switch (policy) {
      case "", "never", "missing", "if_not_present", "build" -> Optional.empty();
      case "always", "refresh" -> Optional.of(Duration.ZERO);
      case "daily" -> interval("every_1d");
      case "weekly" -> interval("every_1w");
      default -> {
        if (!policy.matches("every_" + AMOUNTS)) {
          throw new IllegalArgumentException(
              "must be always, never, missing, build, daily, weekly or an interval such as"
                  + " every_12h");
        }
        yield AMOUNT
            .matcher(policy)
            .results()
            .map(amount ->
                Objects.requireNonNull(UNITS.get(amount.group(2)))
                    .multipliedBy(Long.parseLong(amount.group(1))))
            .reduce(Duration::plus);
      }
    };
  }

  /** Whether a deploy looks up the service's tag. Without a record of the last lookup, it does. */
  public static boolean isDue(String policy, String service, ListVolumesResponse listing) {
    return interval(policy)
        .filter(interval ->
            interval.isZero()
                || listing.getProject().getCheckoutsList().stream()
                    .flatMap(checkout -> checkout.getPartsList().stream())
                    .filter(
                        part -> part.getService().equals(service) && part.getName().equals(PART))
                    .noneMatch(part ->
                        Durations.toJava(part.getDeployedAt())
                            .plus(interval)
                            .isAfter(Durations.toJava(listing.getNow()))))
        .isPresent();
  }
}
