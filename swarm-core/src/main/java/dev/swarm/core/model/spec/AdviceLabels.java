package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Annotations;
import java.util.List;

/** The labels of the swarm that dismiss the advice of {@code swarm health}. */
public final class AdviceLabels {
  public static final List<String> KINDS =
      List.of(
          "NoBackup",
          "NoAlertReceiver",
          "LogsUnlimited",
          "ImagePruningOff",
          "TwoManagers",
          "UpgradeUnfinished",
          "AddressNotLocal");

  static final String DISMISSED = "dev.swarm.dismissed-advice.";

  private AdviceLabels() {}

  /** Dismisses one of the {@link #KINDS}, or shows it again. */
  public static void dismiss(String kind, boolean dismissed, Annotations.Builder swarm) {
    if (dismissed) {
      swarm.putLabels(DISMISSED + kind, "true");
    } else {
      swarm.removeLabels(DISMISSED + kind);
    }
  }

  public static boolean isDismissed(String kind, Annotations swarm) {
    return swarm.containsLabels(DISMISSED + kind);
  }
}
