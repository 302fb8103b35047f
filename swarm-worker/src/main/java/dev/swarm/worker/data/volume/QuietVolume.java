package dev.swarm.worker.data.volume;

import dev.swarm.core.api.Clock;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.v1.ResticSnapshot;
import dev.swarm.worker.os.files.ParentSnapshot;
import dev.swarm.worker.os.files.QuietTree;
import dev.swarm.worker.os.files.TreeCount;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * Uploads a directory in place, without a copy or a pause. The snapshot counts only if nothing has
 * changed the directory meanwhile. Calls block.
 */
final class QuietVolume implements AutoCloseable {
  /** The snapshot is not valid. The backup must start again, and stage the volume. */
  static final class RejectedException extends IOException {
    private static final long serialVersionUID = 1L;

    RejectedException(String name, String reason) {
      super("cannot save %s in place: %s".formatted(HostData.describe(name), reason));
    }
  }

  private final BackupSource source;
  private final ParentSnapshot parent;
  private final QuietTree tree;
  private long addedBytes;

  QuietVolume(BackupSource source, ParentSnapshot parent) {
    this.source = source;
    this.parent = parent;
    tree = new QuietTree(source.data(), source.scratchDirectory());
  }

  /**
   * Records the state of each file, for {@link #upload} to compare. Call it before the pause of the
   * group's other volumes. Returns false if the volume must be staged instead.
   */
  boolean stamp(Instant lastChange, Clock clock) throws IOException {
    return tree.stamp(parent, lastChange, clock);
  }

  /**
   * Uploads the volume, and checks that nothing has changed it since {@link #stamp}. Call it after
   * the pause of the group's other volumes, so that the snapshot is valid for that instant.
   *
   * @throws RejectedException if the snapshot is not valid; the leader's clean-up removes it
   */
  ResticSnapshot upload() throws IOException {
    ResticSnapshot saved = save();
    addedBytes = saved.getAddedBytes();
    if (!tree.isUnchanged()) {
      if (parent.id().isEmpty()) {
        tree.seededAs(saved.getId(), parent);
      }
      throw new RejectedException(source.name(), "it changed during the upload");
    }
    TreeCount found = TreeCount.of(source.staging().scratch()).plus(tree.tally().count());
    if (!Restic.countOf(saved).equals(found)) {
      throw new RejectedException(
          source.name(), "restic saved %s instead of %s".formatted(Restic.countOf(saved), found));
    }
    ParentSnapshots.tryListing(source, () -> tree.savedAs(saved.getId(), parent));
    return saved.toBuilder().setDiskBytes(tree.tally().size().bytes()).build();
  }

  private ResticSnapshot save() throws IOException {
    Restic restic = source.restic();
    Path root = source.staging().scratch();
    Optional<String> parentId = parent.id();
    if (parentId.isEmpty()) {
      return restic.saveInPlace(root, source.data(), source.backupTags());
    }
    return restic
        .saveChangesInPlace(
            root, source.data(), parentId.get(), tree.unchangedFiles(), source.backupTags())
        .orElseThrow(() ->
            new RejectedException(
                source.name(), "it changed, or the previous snapshot is unusable"));
  }

  /** Returns what the upload has added to the repository, even if it was rejected. */
  long addedBytes() {
    return addedBytes;
  }

  @Override
  public void close() {
    tree.close();
  }
}
