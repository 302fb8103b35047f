package dev.swarm.worker.os.files;

import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.Entry.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

/** Adds up a directory's {@link TreeCount} and {@link TreeSize} in one walk. */
public final class TreeTally {
  private final Instant countedBefore;
  private long files;
  private long directories;
  private long bytes;
  private long names;
  private long diskBytes;
  private long lastWrite;

  TreeTally(Instant countedBefore) {
    this.countedBefore = countedBefore;
  }

  /** Measures a directory, which a task may be writing to. */
  public static TreeTally of(Path directory) throws IOException {
    return unchangedSince(directory, Instant.MAX);
  }

  /** The count omits the entries that a program has created or changed since {@code time}. */
  public static TreeTally unchangedSince(Path directory, Instant time) throws IOException {
    TreeTally tally = new TreeTally(time);
    TreeWalker.list(directory, tally::add);
    return tally;
  }

  void add(Entry entry, Status status) {
    if (entry.path().isEmpty()) {
      return;
    }
    names++;
    lastWrite = Math.max(lastWrite, entry.seconds());
    diskBytes += entry.kind() == Kind.HARD_LINK ? 0 : status.allocated();
    if (!status.changedAt().isBefore(countedBefore)) {
      return;
    }
    if (status.kind() == Kind.FILE) {
      files++;
      bytes += status.size();
    } else if (status.kind() == Kind.DIRECTORY) {
      directories++;
    }
  }

  public TreeCount count() {
    return new TreeCount(files, directories, bytes);
  }

  public TreeSize size() {
    return new TreeSize(names, diskBytes, lastWrite);
  }
}
