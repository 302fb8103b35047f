package dev.swarm.core.data.csi;

import dev.swarm.core.Sha256;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.VolumeSpec;
import java.util.Optional;

/**
 * Names the disks of cluster volumes. A driver returns its existing disk for a repeated name, even
 * if another swarm with the same storage account has created that disk.
 */
public final class Disks {
  /** CSI allows 128 bytes, but Hetzner Cloud and other storage systems allow only 63 or 64. */
  private static final int NAME_MAX = 63;

  private static final int SUFFIX_LENGTH = 10;

  private Disks() {}

  /** Returns the name that the driver gets. */
  public static String name(VolumeSpec spec) {
    return spec.getDiskName().isEmpty() ? spec.getAnnotations().getName() : spec.getDiskName();
  }

  /**
   * Returns a name that no other swarm chooses. It follows from the swarm's ID, so a swarm finds
   * the disk again after it has forgotten the volume, or was restored from an earlier backup.
   */
  public static String uniqueName(String swarmId, String volume) {
    String suffix = "-" + Sha256.hex(swarmId + "/" + volume).substring(0, SUFFIX_LENGTH);
    return volume.substring(0, Math.min(volume.length(), NAME_MAX - suffix.length())) + suffix;
  }

  /** Returns the volume that already has the disk which the spec names. */
  public static Optional<ClusterVolume> holder(Snapshot state, VolumeSpec spec) {
    String driver = ClusterVolumes.driverName(spec);
    return ClusterVolumes.all(state)
        .filter(volume -> ClusterVolumes.driverName(volume.spec()).equals(driver))
        .filter(volume -> name(volume.spec()).equalsIgnoreCase(name(spec)))
        .findFirst();
  }

  /** Says why the swarm does not delete a volume's disk, and how to remove the volume. */
  public static String inUseElsewhere(String volume) {
    return "the driver has reported that the disk is in use elsewhere, so this swarm does not delete it. To forget the volume and keep the disk, run 'swarm volume rm --force %s'"
        .formatted(volume);
  }
}
