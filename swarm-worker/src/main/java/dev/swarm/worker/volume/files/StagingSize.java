package dev.swarm.worker.volume.files;

import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.Entry.Kind;
import java.io.IOException;
import java.nio.file.Path;

/** Estimates the space that a {@link BackupCopy} needs. */
public final class StagingSize {
  private final ParentSnapshot.Cursor parent;
  private final Reflinks reflinks;
  private boolean probed;
  private boolean clones;
  private long bytes;
  private long inodes;

  private StagingSize(ParentSnapshot.Cursor parent, Reflinks reflinks) {
    this.parent = parent;
    this.reflinks = reflinks;
  }

  public static StagingSize of(Path volume, ParentSnapshot parent, Path scratchDirectory)
      throws IOException {
    try (ParentSnapshot.Cursor cursor = parent.cursor();
        Reflinks reflinks = new Reflinks(scratchDirectory)) {
      StagingSize size = new StagingSize(cursor, reflinks);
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

  private void add(Entry entry, TreeWalker.Source source) throws IOException {
    if (entry.kind() != Kind.HARD_LINK) {
      inodes++;
    }
    if (needsSpace(entry, source)) {
      bytes += source.allocatedBytes();
    }
  }

  private boolean needsSpace(Entry entry, TreeWalker.Source source) throws IOException {
    if (entry.kind() != Kind.FILE) {
      return entry.kind() != Kind.HARD_LINK;
    }
    if (parent.match(entry.path(), source.status()) == ParentSnapshot.Match.UNCHANGED) {
      return false;
    }
    if (!reflinks.suits(entry)) {
      return true;
    }
    if (!probed) {
      probed = true;
      clones = reflinks.probe(entry, source.descriptor());
    }
    return !clones;
  }
}
