package dev.swarm.worker.data.volume;

import dev.swarm.core.Sha256;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.v1.BackupRepository;
import dev.swarm.worker.engine.support.BootId;
import dev.swarm.worker.os.files.ParentSnapshot;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides where a node keeps each {@link ParentSnapshot}, and how long that is valid. */
final class ParentSnapshots {
  private static final Logger LOG = LoggerFactory.getLogger(ParentSnapshots.class);
  private static final String SUFFIX = ".swarm-saved";
  private static final Duration UNUSED_LIMIT = Duration.ofDays(60);

  interface Listing {
    void write() throws IOException;
  }

  private ParentSnapshots() {}

  /**
   * Returns the list of the files in the source's last snapshot. The list is valid for one
   * repository and one boot, because a power failure can keep a write but lose its ctime.
   */
  static ParentSnapshot of(BackupSource source, Instant now) throws IOException {
    BackupRepository repository = source.restic().repository();
    String boot = BootId.read();
    String scope =
        String.join(
            "\n",
            boot.isEmpty() ? now.toString() : boot,
            repository.getUrl(),
            repository.getPassword());
    return new ParentSnapshot(fileOf(source, now), Sha256.hex(scope));
  }

  /**
   * Writes the list of saved files. A failure is only logged, because the backup itself is
   * complete.
   */
  static void tryListing(BackupSource source, Listing listing) {
    try {
      listing.write();
    } catch (IOException e) {
      LOG.warn(
          "cannot list the saved files of {}, so its next backup reads them again: {}",
          HostData.describe(source.name()),
          Reason.of(e));
    }
  }

  /**
   * Returns the file for a source's list. A volume's list lies beside its data, and so is removed
   * with the volume. A host path's list lies in the directory that holds the engine's volumes.
   */
  private static Path fileOf(BackupSource source, Instant now) throws IOException {
    return switch (TaskData.named(source.name())) {
      case TaskData.Volume _ -> source.data().resolveSibling(source.data().getFileName() + SUFFIX);
      case TaskData.HostPath(String path) -> {
        Path volumes = NodeVolumes.parent(source.scratchDirectory());
        removeUnused(volumes, now.minus(UNUSED_LIMIT));
        yield volumes.resolve("." + Sha256.hex(path) + SUFFIX);
      }
    };
  }

  /**
   * Deletes the host paths' lists that were last written before {@code before}. Their names start
   * with a dot, which no volume's name does.
   */
  private static void removeUnused(Path volumes, Instant before) throws IOException {
    try (DirectoryStream<Path> lists = Files.newDirectoryStream(volumes, ".*" + SUFFIX)) {
      for (Path list : lists) {
        if (Files.getLastModifiedTime(list).toInstant().isBefore(before)) {
          Files.deleteIfExists(list);
        }
      }
    }
  }
}
