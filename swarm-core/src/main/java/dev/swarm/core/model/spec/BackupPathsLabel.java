package dev.swarm.core.model.spec;

import dev.swarm.v1.VolumeBackup.Mode;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The label of a service or its containers that selects how host paths are backed up, such as
 * {@code /srv/pg,./uploads=live}. The item {@code target:/data=off} accepts that the mount at that
 * path in the container cannot be saved.
 */
public final class BackupPathsLabel {
  public static final String KEY = "dev.swarm.backup.paths";

  private static final String TARGET = "target:";

  private BackupPathsLabel() {}

  /** One item of the label. Its mode is empty if it is invalid. */
  public record Entry(String path, Optional<Mode> mode) {
    private static Entry parse(String text) {
      int equals = text.lastIndexOf('=');
      return equals < 0
          ? new Entry(text, Optional.of(Mode.PAUSE))
          : new Entry(
              text.substring(0, equals),
              VolumeBackupLabel.of(Map.of(VolumeBackupLabel.KEY, text.substring(equals + 1))));
    }

    public boolean isValid() {
      return isTarget()
          ? mode.equals(Optional.of(Mode.OFF))
          : mode.isPresent() && (path.startsWith("/") || path.startsWith("./"));
    }

    /** Whether the item has a path in the container, instead of a host path. */
    public boolean isTarget() {
      return path.startsWith(TARGET + "/");
    }

    /** An absolute path names all mounts in it, and a relative one the mounts that end with it. */
    public boolean names(HostPathMount mount) {
      String normal = HostPathMount.normalize(path);
      return isValid()
          && !isTarget()
          && (path.startsWith("/") ? mount.isInside(normal) : mount.path().endsWith(normal));
    }

    private int precision() {
      return path.startsWith("/") ? path.length() : Integer.MAX_VALUE;
    }
  }

  public static List<Entry> entries(ServiceSpec service) {
    return HostPathMount.labelItems(service, KEY).stream().map(Entry::parse).toList();
  }

  /** Returns the name by which an item refers to a path in the container. */
  public static String target(String path) {
    return TARGET + HostPathMount.normalize(path);
  }

  public static boolean excludesTarget(ServiceSpec service, String path) {
    return entries(service).stream()
        .filter(entry -> entry.isTarget() && entry.isValid())
        .anyMatch(entry -> target(entry.path.substring(TARGET.length())).equals(target(path)));
  }

  /** Returns the value of the service's own label with one more item. */
  public static String valueWith(ServiceSpec service, String item) {
    String present = service.getAnnotations().getLabelsOrDefault(KEY, "").strip();
    return present.isEmpty() ? item : present + "," + item;
  }

  /** Returns the mode in the most precise entry, or else in the label of a bound volume. */
  public static Optional<Mode> of(ServiceSpec service, HostPathMount mount) {
    Optional<Mode> labelled =
        entries(service).stream()
            .filter(entry -> entry.names(mount))
            .max(Comparator.comparingInt(Entry::precision))
            .flatMap(Entry::mode);
    return labelled.isPresent() ? labelled : ofBoundVolume(service, mount.path());
  }

  private static Optional<Mode> ofBoundVolume(ServiceSpec service, String path) {
    return service.getTask().getContainer().getMountsList().stream()
        .filter(mount -> HostData.boundPath(mount).equals(Optional.of(path)))
        .flatMap(mount -> VolumeBackupLabel.of(mount.getVolumeOptions().getLabelsMap()).stream())
        .findFirst();
  }
}
