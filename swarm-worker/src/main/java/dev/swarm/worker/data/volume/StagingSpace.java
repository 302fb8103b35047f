package dev.swarm.worker.data.volume;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.BackupPathsLabel;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.model.spec.VolumeBackupLabel;
import dev.swarm.worker.engine.support.BackupTools;
import dev.swarm.worker.os.files.Inodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Divides a disk's free bytes and inodes among the staged copies of a group, and keeps a reserve
 * for the running tasks.
 */
final class StagingSpace {
  /** Staging must not fill the disk on which the tasks write. */
  private static final long SPARE_BYTES = 128 << 20;

  private static final long SPARE_INODES_MAX = 10_000;

  /** A pass checks the disk's reserve once for this many copied files. */
  private static final int FILES_PER_CHECK = 256;

  private final Path directory;
  private final UnaryOperator<String> remedy;
  private final Map<String, Long> claims = new HashMap<>();
  private long free;
  private Inodes inodes = Inodes.UNKNOWN;
  private long claimedInodes;
  private long copiedFiles;

  StagingSpace(Path directory) throws IOException {
    this(directory, StagingSpace::stopAdvice);
  }

  /**
   * Measures the free space on the disk that has {@code directory}.
   *
   * @param remedy returns, for a volume's name, the advice to give if its copy does not fit
   */
  StagingSpace(Path directory, UnaryOperator<String> remedy) throws IOException {
    this.directory = directory;
    this.remedy = remedy;
    measure();
  }

  /**
   * Measures the free bytes and inodes. Must not be called once copying has started, because the
   * copied files would then count twice.
   */
  void measure() throws IOException {
    free = Files.getFileStore(directory).getUsableSpace();
    inodes = Inodes.of(directory.toString());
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

  /**
   * Like {@link #claim}, but called for each file that a pass copies. It also checks the disk's
   * reserve at intervals.
   */
  void grow(String name, long bytes) throws IOException {
    claim(name, bytes);
    if (++copiedFiles % FILES_PER_CHECK == 0) {
      checkReserve();
    }
  }

  void require(String name, long bytes) throws IOException {
    if (!fits(name, bytes)) {
      throw new IOException(
          "cannot stage a copy: the volume needs %d MiB, but only %d MiB are free; free some space, or %s"
              .formatted(neededWith(name, bytes) >> 20, free >> 20, remedy.apply(name)));
    }
  }

  private long neededWith(String name, long bytes) {
    long claimed = claims.values().stream().mapToLong(Long::longValue).sum();
    long total = claimed - claims.getOrDefault(name, 0L) + bytes;
    return total + total / 10 + SPARE_BYTES;
  }

  /**
   * Claims a copy's inodes. If the disk has too few, the copy gets a {@link StagingImage}.
   *
   * @return the bytes that the image needs besides the files, or 0 without an image
   */
  long claimInodes(String name, long count, NodeVolumes.Staging staging) throws IOException {
    if (claimInodes(count)) {
      return 0;
    }
    long imageBytes = StagingImage.overheadBytes(count);
    claim(name, imageBytes);
    try {
      staging.moveToImage(free, count);
    } catch (IOException e) {
      throw lackOfInodes(name, count, e);
    }
    return imageBytes;
  }

  /** Returns false, and claims nothing, if too few inodes would remain. */
  boolean claimInodes(long count) {
    long total = claimedInodes + count;
    if (inodes.total() > 0 && total + total / 10 + spareInodes() > inodes.free()) {
      return false;
    }
    claimedInodes = total;
    return true;
  }

  private long spareInodes() {
    return Math.min(SPARE_INODES_MAX, inodes.total() / 10);
  }

  private IOException lackOfInodes(String name, long count, IOException imageFailure) {
    return new IOException(
        "cannot stage a copy: the disk cannot spare %d inodes, and %s; %s"
            .formatted(count, Reason.of(imageFailure), remedy.apply(name)),
        imageFailure);
  }

  /** Throws if the tasks have written so much since the claims that half of the reserve is gone. */
  private void checkReserve() throws IOException {
    boolean lacksInodes =
        claimedInodes > 0 && Inodes.of(directory.toString()).free() < spareInodes() / 2;
    if (lacksInodes || Files.getFileStore(directory).getUsableSpace() < SPARE_BYTES / 2) {
      throw new BackupTools.DisturbedException(
          "the disk was filling up during the copy; free some space");
    }
  }

  private static String stopAdvice(String name) {
    String label =
        switch (TaskData.named(name)) {
          case TaskData.HostPath(String path) -> BackupPathsLabel.KEY + "=" + path;
          case TaskData.Volume _ -> VolumeBackupLabel.KEY;
        };
    return "set the label %s=stop, which stops its tasks during the upload (live does not, but corrupts the backup of a database)"
        .formatted(label);
  }
}
