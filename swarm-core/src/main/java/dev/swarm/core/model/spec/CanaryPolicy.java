package dev.swarm.core.model.spec;

import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The settings {@code --update-canary} and {@code --update-promote-after}.
 *
 * @param count how many tasks of a new version start beside the old ones; 0 for none
 * @param promoteAfter how long they must stay healthy; empty if only a user promotes them
 */
public record CanaryPolicy(int count, Optional<Duration> promoteAfter) {
  public static final String COUNT_LABEL = "dev.swarm.update-canary";
  public static final String PROMOTE_LABEL = "dev.swarm.update-promote-after";
  public static final String COUNT_VALUES = "a number from 0 to 999";
  public static final String PROMOTE_VALUES = "never, or a duration from 0s to 8760h such as 10m";

  /** Reads the labels. An invalid value, which only an older version stores, counts as unset. */
  public static CanaryPolicy of(ServiceSpec spec) {
    Map<String, String> labels = spec.getAnnotations().getLabelsMap();
    String count = labels.getOrDefault(COUNT_LABEL, "");
    return new CanaryPolicy(
        isCount(count) ? Integer.parseInt(count) : 0,
        RescheduleDelay.parse(labels.getOrDefault(PROMOTE_LABEL, "never"))
            .flatMap(RescheduleDelay::limit));
  }

  public static boolean isCount(String text) {
    return text.matches("[0-9]{1,3}");
  }

  public static boolean isDelay(String text) {
    return RescheduleDelay.parse(text).isPresent();
  }
}
