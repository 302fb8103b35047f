package dev.swarm.worker.os.files;

import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.Entry.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

/** Estimates the space that a {@link BackupCopy} needs. */
public final class StagingSize {
  private final Path volume;
  private final ParentSnapshot.Cursor parent;
  private final Reflinks reflinks;
  private boolean probed;
  private boolean clones;
  private long bytes;
  private long inodes;
  private long lastChangeNanos;

  private StagingSize(Path volume, ParentSnapshot.Cursor parent, Reflinks reflinks) {
    this.volume = volume;
    this.parent = parent;
    this.reflinks = reflinks;
  }

  public static StagingSize of(Path volume, ParentSnapshot parent, Path scratchDirectory)
      throws IOException {
    try (ParentSnapshot.Cursor cursor = parent.cursor();
        Reflinks reflinks = new Reflinks(scratchDirectory)) {
      StagingSize size = new StagingSize(volume, cursor, reflinks);
      TreeWalker.list(volume, size::add);
      return size;
    }
  }

  /** Returns the bytes on disk, without the files that are unchanged or can be cloned. */
  public long bytes() {
    return bytes;
  }

  public long inodes() {
    return inodes;
  }

  /** Returns the newest ctime. */
  public Instant lastChange() {
    return Instant.EPOCH.plusNanos(lastChangeNanos);
  }

  private void add(Entry entry, Status status) throws IOException {
    lastChangeNanos = Math.max(lastChangeNanos, status.changeNanos());
    if (entry.kind() != Kind.HARD_LINK) {
      inodes++;
    }
    if (needsSpace(entry, status)) {
      bytes += status.allocated();
    }
  }

  private boolean needsSpace(Entry entry, Status status) throws IOException {
    if (entry.kind() != Kind.FILE) {
      return entry.kind() != Kind.HARD_LINK;
    }
    if (parent.match(entry.path(), status) == ParentSnapshot.Match.UNCHANGED) {
      return false;
    }
    if (!reflinks.suits(entry)) {
      return true;
    }
    if (!probed) {
      probed = true;
      clones = reflinks.probe(entry, volume);
    }
    return !clones;
  }
}
