package dev.swarm.worker.volume;

import dev.swarm.core.spec.BackupPathsLabel;
import dev.swarm.core.spec.HostData;
import dev.swarm.core.spec.VolumeBackupLabel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Divides the free space among the copies of a group. */
final class StagingSpace {
  /** Staging must not fill the disk on which the tasks write. */
  private static final long SPARE_BYTES = 128 << 20;

  private final Path directory;
  private final Map<String, Long> claims = new HashMap<>();
  private long free;

  StagingSpace(Path directory) throws IOException {
    this.directory = directory;
    measure();
  }

  /** Must not be called once copying has started. */
  void measure() throws IOException {
    free = Files.getFileStore(directory).getUsableSpace();
  }

  boolean fits(String name, long bytes) {
    return neededWith(name, bytes) <= free;
  }

  /** Raises a volume's share to {@code bytes}. */
  void claim(String name, long bytes) throws IOException {
    if (bytes <= claims.getOrDefault(name, -1L)) {
      return;
    }
    require(name, bytes);
    claims.put(name, bytes);
  }

  void require(String name, long bytes) throws IOException {
    if (fits(name, bytes)) {
      return;
    }
    String label =
        HostData.isPath(name) ? BackupPathsLabel.KEY + "=" + name : VolumeBackupLabel.KEY;
    throw new IOException(
        "cannot stage a copy: the volume needs %d MiB, but only %d MiB are free; free some space, or set the label %s=stop, which stops its tasks during the upload (live does not, but corrupts the backup of a database)"
            .formatted(neededWith(name, bytes) >> 20, free >> 20, label));
  }

  private long neededWith(String name, long bytes) {
    long claimed = claims.values().stream().mapToLong(Long::longValue).sum();
    long total = claimed - claims.getOrDefault(name, 0L) + bytes;
    return total + total / 10 + SPARE_BYTES;
  }
}
