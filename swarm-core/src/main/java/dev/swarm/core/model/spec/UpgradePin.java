package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Annotations;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The record of an unfinished upgrade. It is a label of the swarm, because the old managers must
 * store it.
 *
 * @param from the oldest version that a manager ran when the upgrade began
 * @param level the feature level that the upgrade has pinned
 * @param formerLimit the user's own limit of the feature level, or 0
 */
public record UpgradePin(String from, int level, int formerLimit) {
  public static final String LABEL = "dev.swarm.upgrade";

  private static final Pattern VALUE =
      Pattern.compile("from=([\\w.+-]{1,64}),level=(\\d{1,9}),former-limit=(\\d{1,9})");

  /** Returns empty if the label is absent or malformed. */
  public static Optional<UpgradePin> of(Annotations swarm) {
    Matcher value = VALUE.matcher(swarm.getLabelsOrDefault(LABEL, ""));
    if (!value.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        new UpgradePin(
            value.group(1), Integer.parseInt(value.group(2)), Integer.parseInt(value.group(3))));
  }

  public String labelValue() {
    return "from=" + from + ",level=" + level + ",former-limit=" + formerLimit;
  }
}
