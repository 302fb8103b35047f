package dev.swarm.core.model.spec;

import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.NumberParser;
import docker.swarmkit.v1.Annotations;
import java.time.Duration;
import java.util.Optional;

/**
 * When the swarm removes unused images by itself. The settings are labels of the swarm, so that
 * Docker's client keeps them.
 *
 * @param thresholdPercent the disk usage at which a node removes unused images
 * @param after how long an image may be unused, whatever the disk usage
 */
public record ImagePrunePolicy(Optional<Integer> thresholdPercent, Optional<Duration> after) {
  public static final ImagePrunePolicy OFF =
      new ImagePrunePolicy(Optional.empty(), Optional.empty());

  /** A clean-up ends this far below the threshold, so that the next pull does not start another. */
  private static final int MARGIN_PERCENT = 5;

  /** A setting that limits disk use, with its flag of {@code swarm update} and its label. */
  public enum Setting {
    THRESHOLD("image-prune-threshold", "a percentage from 1 to 99, such as 85"),
    AFTER("image-prune-after", "a duration from 1m to 8760h, such as 168h"),
    PUSH_LIMIT("image-push-limit", "a size such as 20g"),
    LOG_LIMIT("task-log-limit", "a size of at least 1m, such as 100m");

    private final String flag;
    private final String expected;

    Setting(String flag, String expected) {
      this.flag = flag;
      this.expected = expected;
    }

    public String flag() {
      return flag;
    }

    public String label() {
      return "dev.swarm." + flag;
    }

    /** Describes the valid values. */
    public String expected() {
      return expected;
    }

    public boolean accepts(String value) {
      return switch (this) {
        case THRESHOLD -> percent(value).isPresent();
        case AFTER -> age(value).isPresent();
        case PUSH_LIMIT -> size(value).isPresent();
        case LOG_LIMIT -> logSize(value).isPresent();
      };
    }

    /** Returns the value in a new swarm. An older swarm has none until its operator sets one. */
    public String initial() {
      return switch (this) {
        case THRESHOLD -> "85";
        case LOG_LIMIT -> "100m";
        case AFTER, PUSH_LIMIT -> "off";
      };
    }

    /** Sets the label, or removes it if {@code value} is {@code off}. */
    public void apply(String value, Annotations.Builder swarm) {
      if (value.equals("off")) {
        swarm.removeLabels(label());
      } else {
        swarm.putLabels(label(), value);
      }
    }
  }

  /** Reads the swarm's labels. An invalid value counts as off. */
  public static ImagePrunePolicy of(Annotations swarm) {
    return new ImagePrunePolicy(
        percent(swarm.getLabelsOrDefault(Setting.THRESHOLD.label(), "")),
        age(swarm.getLabelsOrDefault(Setting.AFTER.label(), "")));
  }

  /** Returns the most bytes of pushed images that a manager may store. */
  public static Optional<Long> pushLimit(Annotations swarm) {
    return Optional.ofNullable(swarm.getLabelsMap().get(Setting.PUSH_LIMIT.label()))
        .flatMap(ImagePrunePolicy::size);
  }

  /** Returns the most bytes of logs that a node keeps for a task without log settings. */
  public static Optional<Long> logLimit(Annotations swarm) {
    return Optional.ofNullable(swarm.getLabelsMap().get(Setting.LOG_LIMIT.label()))
        .flatMap(ImagePrunePolicy::logSize);
  }

  private static Optional<Long> logSize(String text) {
    return size(text).filter(bytes -> bytes >= 1 << 20);
  }

  public boolean isOn() {
    return !equals(OFF);
  }

  /**
   * Whether to remove an image that nothing needs.
   *
   * @param startPercent the node's disk usage before this clean-up
   * @param nowPercent the usage after the removals so far
   */
  public boolean removes(Duration unused, int startPercent, int nowPercent) {
    return after.filter(limit -> unused.compareTo(limit) >= 0).isPresent()
        || thresholdPercent
            .filter(limit -> startPercent >= limit && nowPercent > limit - MARGIN_PERCENT)
            .isPresent();
  }

  private static Optional<Integer> percent(String text) {
    return text.matches("[1-9][0-9]?%?")
        ? Optional.of(Integer.parseInt(text.replace("%", "")))
        : Optional.empty();
  }

  private static Optional<Duration> age(String text) {
    return RescheduleDelay.parse(text)
        .flatMap(RescheduleDelay::limit)
        .filter(age -> age.toMinutes() >= 1);
  }

  private static Optional<Long> size(String text) {
    try {
      return Optional.of(NumberParser.bytes(text));
    } catch (InvalidValueException e) {
      return Optional.empty();
    }
  }
}
