package dev.swarm.worker.volume;

import dev.swarm.core.port.Clock;
import dev.swarm.core.port.Reason;
import dev.swarm.core.spec.HostData;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.worker.volume.files.BackupCopy;
import dev.swarm.worker.volume.files.ParentSnapshot;
import dev.swarm.worker.volume.files.Seed;
import dev.swarm.worker.volume.files.StagingSize;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stages and uploads the files of one directory that its last snapshot may lack. Calls block. */
final class StagedVolume implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StagedVolume.class);

  /** A smaller volume is copied faster than restic runs twice more. */
  private static final long SEEDED_BYTES_MIN = 1L << 30;

  private final BackupSource source;
  private final StagingSpace space;
  private final Clock clock;
  private final ParentSnapshot parent;
  private final BackupCopy copy;
  private long estimatedBytes;
  private long temporaryBytes;

  StagedVolume(BackupSource source, StagingSpace space, Clock clock, Executor threads)
      throws IOException {
    this.source = source;
    this.space = space;
    this.clock = clock;
    parent = ParentSnapshots.of(source, clock.now());
    copy =
        new BackupCopy(
            source.data(),
            source.staging().data(),
            source.scratchDirectory(),
            parent,
            clock,
            threads);
  }

  void forgetParent() throws IOException {
    parent.forget();
  }

  void estimate() throws IOException {
    estimatedBytes = StagingSize.of(source.data(), parent, source.scratchDirectory());
  }

  long estimatedBytes() {
    return estimatedBytes;
  }

  boolean needsSeed() {
    return !space.fits(source.name(), estimatedBytes)
        || (parent.id().isEmpty() && estimatedBytes >= SEEDED_BYTES_MIN);
  }

  /** Uploads the files in place, so that only those that change meanwhile need staging. */
  void seed() throws IOException {
    try (Seed seed = new Seed(source.scratchDirectory())) {
      if (!seed.stamp(source.data(), clock)) {
        return;
      }
      space.require(source.name(), Math.min(seed.busyBytes(), estimatedBytes));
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

  void claimSpace(long bytes) throws IOException {
    space.claim(source.name(), bytes);
  }

  void livePass() throws IOException {
    copy.livePass(this::claimSpace);
  }

  void lastPass() throws IOException {
    try {
      copy.lastPass(this::claimSpace);
    } catch (ParentSnapshot.UnusableException e) {
      forgetParent();
      throw e;
    }
  }

  void finish() throws IOException {
    copy.finish();
  }

  ResticSnapshot upload() throws IOException {
    ResticSnapshot saved =
        copy.placeholders() == 0
            ? source.restic().save(source.staging().scratch(), source.backupTags())
            : uploadChanges(parent.id().orElseThrow());
    try {
      copy.savedAs(saved.getId());
    } catch (IOException e) {
      LOG.warn(
          "cannot list the saved files of {}, so its next backup reads them again: {}",
          HostData.describe(source.name()),
          Reason.of(e));
    }
    return saved.toBuilder()
        .setDiskBytes(saved.getDiskBytes() + copy.placeholderBytes())
        .setAddedBytes(saved.getAddedBytes() + temporaryBytes)
        .build();
  }

  private ResticSnapshot uploadChanges(String parentId) throws IOException {
    if (copy.lookalikes() == 0) {
      return saveChanges(parentId, copy.placeholders(), source.backupTags());
    }
    // restic cannot be told to read certain files, so it gets a parent in which their times differ.
    copy.alterLookalikeTimes();
    ResticSnapshot altered = saveChanges(parentId, copy.placeholders(), source.temporaryTags());
    temporaryBytes += altered.getAddedBytes();
    copy.restoreLookalikeTimes();
    return saveChanges(
        altered.getId(), altered.getFiles() - copy.lookalikes(), source.backupTags());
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
    copy.close();
  }
}
