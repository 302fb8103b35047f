package dev.swarm.worker.os.files;

import dev.swarm.core.api.Clock;
import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.Entry.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Turns a snapshot that restic takes in place, while the writers run, into a {@link
 * ParentSnapshot}. Such a snapshot is not consistent, so it is no backup. It does have the right
 * content for each file that has not changed since {@link #stamp}. Calls block.
 */
public final class Seed implements AutoCloseable {
  private final Spool files;
  private long busyBytes;

  public Seed(Path scratchDirectory) {
    files = new Spool(scratchDirectory);
  }

  /**
   * Lists the files whose stamps can be trusted. Call it before restic takes the snapshot. Returns
   * false if there are none, which makes a seed useless.
   */
  public boolean stamp(Path volume, Clock clock) throws IOException {
    Optional<Flush> flush = Flush.of(volume, clock::now);
    if (flush.isPresent()) {
      TreeWalker.list(volume, (entry, status) -> add(entry, status, flush.get()));
    }
    return files.size() > 0;
  }

  private void add(Entry entry, Status status, Flush flush) throws IOException {
    if (status.kind() == Kind.FILE && flush.covers(status)) {
      files.add(SavedFile.of(entry.path(), status, SavedFile.Proof.CONTENT).encode());
    } else if (entry.kind() == Kind.FILE) {
      busyBytes += status.allocated();
    }
  }

  /** Returns the size of the files that must be staged despite the seed. */
  public long busyBytes() {
    return busyBytes;
  }

  public void savedAs(String snapshot, ParentSnapshot parent) throws IOException {
    parent.replace(snapshot, files, ParentSnapshot.Origin.SEED);
  }

  @Override
  public void close() {
    files.close();
  }
}
