package dev.swarm.worker.os.files;

import dev.swarm.core.api.Clock;
import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.Entry.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Makes a parent of a snapshot that restic takes in place while the writers run. Such a snapshot is
 * no backup, but it has the content of each file whose stamp stays the same. Calls block.
 */
public final class Seed implements AutoCloseable {
  private final Spool files;
  private long busyBytes;

  public Seed(Path scratchDirectory) {
    files = new Spool(scratchDirectory);
  }

  /** Must precede the snapshot. Returns false if no file has a stamp that could prove anything. */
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
