package dev.swarm.core.model.spec;

import dev.swarm.v1.VolumeBackup.Mode;
import java.util.Map;
import java.util.Optional;

/** The volume label that selects how a volume is backed up. */
public final class VolumeBackupLabel {
  public static final String KEY = "dev.swarm.volume.backup";
  public static final String OFF = "off";
  private static final Map<String, Mode> MODES =
      Map.of("stop", Mode.STOP, "pause", Mode.PAUSE, "live", Mode.LIVE, OFF, Mode.OFF);

  private VolumeBackupLabel() {}

  /** Returns empty if the label is absent or invalid. */
  public static Optional<Mode> of(Map<String, String> labels) {
    return Optional.ofNullable(MODES.get(labels.getOrDefault(KEY, "")));
  }
}
