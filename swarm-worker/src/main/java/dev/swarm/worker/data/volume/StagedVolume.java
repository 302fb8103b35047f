package dev.swarm.worker.data.volume;

import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.worker.engine.support.BackupTools;
import dev.swarm.worker.os.files.BackupCopy;
import dev.swarm.worker.os.files.FileChangedException;
import dev.swarm.worker.os.files.ParentSnapshot;
import dev.swarm.worker.os.files.Seed;
import dev.swarm.worker.os.files.StagingSize;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Stages and uploads the files of one directory that its last snapshot may lack. Calls block. */
final class StagedVolume implements AutoCloseable {
  /**
   * From this size, a volume's first backup uploads a {@linkplain #seed seed} before staging.
   * Copying a smaller volume takes less time than the two extra runs of restic.
   */
  private static final long SEEDED_BYTES_MIN = 1L << 30;

  private final BackupSource source;
  private final StagingSpace space;
  private final Clock clock;
  private final Executor threads;
  private final ParentSnapshot parent;
  private @Nullable BackupCopy copy;
  private long estimatedBytes;
  private long estimatedInodes;
  private Instant lastChange = Instant.EPOCH;
  private long imageBytes;
  private long temporaryBytes;

  StagedVolume(BackupSource source, StagingSpace space, Clock clock, Executor threads)
      throws IOException {
    this.source = source;
    this.space = space;
    this.clock = clock;
    this.threads = threads;
    parent = ParentSnapshots.of(source, clock.now());
  }

  void forgetParent() throws IOException {
    parent.forget();
  }

  void estimate() throws IOException {
    StagingSize size = StagingSize.of(source.data(), parent, source.scratchDirectory());
    estimatedBytes = size.bytes();
    estimatedInodes = size.inodes();
    lastChange = size.lastChange();
  }

  /**
   * Returns a {@link QuietVolume} to use instead of this object, if the volume has at least {@code
   * inodesMin} inodes and seems to be idle. It uploads the volume without a staged copy.
   */
  Optional<QuietVolume> inPlace(long inodesMin) throws IOException {
    if (estimatedInodes < inodesMin || !parent.wasQuiet()) {
      return Optional.empty();
    }
    QuietVolume quiet = new QuietVolume(source, parent);
    boolean stamped = false;
    try {
      stamped = quiet.stamp(lastChange, clock);
      return stamped ? Optional.of(quiet) : Optional.empty();
    } finally {
      if (!stamped) {
        quiet.close();
      }
    }
  }

  long estimatedBytes() {
    return estimatedBytes;
  }

  /** Reserves inodes for the staged copy. Even a placeholder for an unchanged file needs one. */
  void claimInodes() throws IOException {
    imageBytes = space.claimInodes(source.name(), estimatedInodes, source.staging());
    if (imageBytes > 0) {
      // The image is another file system, so the files that a reflink could clone now need space.
      estimate();
    }
  }

  boolean needsSeed() {
    return !space.fits(source.name(), imageBytes + estimatedBytes)
        || (parent.id().isEmpty() && estimatedBytes >= SEEDED_BYTES_MIN);
  }

  /**
   * Uploads a temporary snapshot, the seed, while the writers run. The seed becomes the parent
   * snapshot, so only the files that have changed since its start need staging.
   */
  void seed() throws IOException {
    try (Seed seed = new Seed(source.scratchDirectory())) {
      if (!seed.stamp(source.data(), clock)) {
        return;
      }
      space.require(source.name(), imageBytes + Math.min(seed.busyBytes(), estimatedBytes));
      source.writeProperties();
      ResticSnapshot saved =
          source
              .restic()
              .saveLive(source.staging().scratch(), source.data(), source.temporaryTags());
      temporaryBytes += saved.getAddedBytes();
      seed.savedAs(saved.getId(), parent);
    }
    space.measure();
    estimate();
  }

  /** Claims the estimated space, and prepares the passes. */
  void begin(Instant backupStart) throws IOException {
    space.claim(source.name(), imageBytes + estimatedBytes);
    copy =
        new BackupCopy(
            source.data(),
            source.staging().data(),
            source.scratchDirectory(),
            parent,
            clock,
            threads);
    copy.watchWritesSince(backupStart);
    if (TaskData.named(source.name()) instanceof TaskData.HostPath) {
      copy.allowHostWrites();
    }
  }

  private BackupCopy copy() {
    return Objects.requireNonNull(copy);
  }

  private void grow(long bytes) throws IOException {
    space.grow(source.name(), imageBytes + bytes);
  }

  void livePass() throws IOException {
    copy().livePass(this::grow);
  }

  boolean copiedMuch() {
    return copy().copiedMuch();
  }

  void lastPass() throws IOException {
    try {
      copy().lastPass(this::grow);
    } catch (ParentSnapshot.UnusableException e) {
      forgetParent();
      throw e;
    } catch (FileChangedException e) {
      throw new BackupTools.DisturbedException(
          "%s: %s, or use the backup mode live if it has no database"
              .formatted(HostData.describe(source.name()), Reason.of(e)));
    }
  }

  void finish() throws IOException {
    copy().finish();
  }

  ResticSnapshot upload() throws IOException {
    ResticSnapshot saved =
        copy().placeholders() == 0
            ? source.restic().save(source.staging().scratch(), source.backupTags())
            : uploadChanges(parent.id().orElseThrow());
    ParentSnapshots.tryListing(source, () -> copy().savedAs(saved.getId()));
    return saved.toBuilder()
        .setDiskBytes(saved.getDiskBytes() + copy().placeholderBytes())
        .setAddedBytes(saved.getAddedBytes() + temporaryBytes)
        .build();
  }

  private ResticSnapshot uploadChanges(String parentId) throws IOException {
    if (copy().lookalikes() == 0) {
      return saveChanges(parentId, copy().placeholders(), source.backupTags());
    }
    // A lookalike is a changed file with the same size and modification time as in the parent, so
    // restic would skip it. restic cannot be told to read certain files. A temporary snapshot, in
    // which the lookalikes have other times, therefore becomes the parent of the real one.
    copy().alterLookalikeTimes();
    ResticSnapshot altered = saveChanges(parentId, copy().placeholders(), source.temporaryTags());
    temporaryBytes += altered.getAddedBytes();
    copy().restoreLookalikeTimes();
    return saveChanges(
        altered.getId(), altered.getFiles() - copy().lookalikes(), source.backupTags());
  }

  private ResticSnapshot saveChanges(String parentId, long unread, List<String> tags)
      throws IOException {
    try {
      return source.restic().saveChanges(source.staging().scratch(), parentId, unread, tags);
    } catch (ParentSnapshot.UnusableException e) {
      forgetParent();
      throw e;
    }
  }

  @Override
  public void close() {
    if (copy != null) {
      copy.close();
    }
  }
}
