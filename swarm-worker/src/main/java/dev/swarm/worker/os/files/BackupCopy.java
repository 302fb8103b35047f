package dev.swarm.worker.os.files;

import dev.swarm.core.api.Clock;
import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.Entry.Kind;
import dev.swarm.worker.os.files.ParentSnapshot.Match;
import dev.swarm.worker.os.files.ParentSnapshot.Origin;
import dev.swarm.worker.os.files.SavedFile.Proof;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * A {@link TreeCopy} that has only the content that a parent snapshot may lack. Each other file is
 * a <i>placeholder</i>: a sparse file with the original's size and metadata, whose content restic
 * takes from the parent. Calls block.
 */
public final class BackupCopy implements AutoCloseable {
  /**
   * The size of the largest file that {@link #prove} compares. A larger file may be mostly holes,
   * which the comparison would have to read.
   */
  private static final long COMPARED_BYTES_MAX = 256 << 20;

  /**
   * If a pass copies no more than this, the rest can be copied during the pause, and no further
   * pass is needed.
   */
  private static final long FEW_BYTES = 16 << 20;

  /**
   * The least cost of a file in {@link #copiedMuch}. Copying even an empty file takes at least as
   * long as copying this many bytes.
   */
  private static final long FILE_COST_BYTES = 16 << 10;

  /** Limits the space of a copy, whose files may change after its size was estimated. */
  public interface Quota {
    /** Throws if the copy may not grow to this size. */
    void require(long bytes) throws IOException;
  }

  private final Path volume;
  private final Path copy;
  private final Path scratchDirectory;
  private final ParentSnapshot parent;
  private final Clock clock;
  private final StagedFiles staged;
  private final Spool cloned;
  private final Reflinks reflinks;
  private final TreeCopy tree;
  private Instant backupStart = Instant.MAX;
  private boolean busy;
  private long passCostBytes;

  public BackupCopy(
      Path volume,
      Path copy,
      Path scratchDirectory,
      ParentSnapshot parent,
      Clock clock,
      Executor threads)
      throws IOException {
    this.volume = volume;
    this.copy = copy;
    this.scratchDirectory = scratchDirectory;
    this.parent = parent;
    this.clock = clock;
    staged = new StagedFiles(scratchDirectory);
    cloned = new Spool(scratchDirectory);
    reflinks = new Reflinks(scratchDirectory);
    try {
      tree = new TreeCopy(volume, copy, scratchDirectory, clock, threads);
    } catch (IOException e) {
      reflinks.close();
      throw e;
    }
  }

  /**
   * Tolerates files that are created, extended or removed during the last pass. Programs on the
   * host may write a host path, and only containers can be paused.
   */
  public void allowHostWrites() {
    tree.allowHostWrites();
  }

  /**
   * Records the volume as busy if a pass finds a file that has changed since {@code time}. The next
   * backup then does not try to upload the volume in place.
   */
  public void watchWritesSince(Instant time) {
    backupStart = time;
  }

  /** Copies the changes since the previous pass, while writers may run. */
  public void livePass(Quota quota) throws IOException {
    pass(quota, false);
    tree.await();
  }

  /** Whether the latest pass copied enough that another one could shorten the pause. */
  public boolean copiedMuch() {
    return passCostBytes > FEW_BYTES;
  }

  /**
   * Copies the last changes while the writers are paused. Returns once the volume has been read, so
   * that the writers can resume. {@link #finish} then completes the copy.
   */
  public void lastPass(Quota quota) throws IOException {
    pass(quota, true);
  }

  private void pass(Quota quota, boolean last) throws IOException {
    passCostBytes = 0;
    try (ParentSnapshot.Cursor cursor = parent.cursor()) {
      tree.filterWith(new Pass(cursor, quota, last));
      tree.pass(last);
    }
  }

  /** Completes the copy after the last pass. */
  public void finish() throws IOException {
    tree.await();
    cloned.forEach(record -> reflinks.install(Entry.decode(record), tree.writer()));
  }

  public long placeholders() {
    return staged.placeholders();
  }

  /** Returns the space that the originals of the placeholders take. */
  public long placeholderBytes() {
    return staged.placeholderBytes();
  }

  /** Returns the number of copied files that restic could mistake for those in the parent. */
  public long lookalikes() {
    return staged.lookalikes();
  }

  public void alterLookalikeTimes() throws IOException {
    staged.setLookalikeTimes(tree.writer(), true);
  }

  public void restoreLookalikeTimes() throws IOException {
    staged.setLookalikeTimes(tree.writer(), false);
  }

  /** Makes the verified snapshot of this copy the next backup's parent. */
  public void savedAs(String snapshot) throws IOException {
    Origin origin = busy ? Origin.BUSY_VOLUME : Origin.QUIET_VOLUME;
    if (staged.allProven()) {
      parent.replace(snapshot, staged.files(), origin);
      return;
    }
    Optional<Flush> flush = Flush.of(volume, clock::now);
    if (flush.isEmpty()) {
      parent.forget();
      return;
    }
    try (Descriptor originals = Descriptor.root(volume);
        Descriptor copies = Descriptor.root(copy);
        Spool files = new Spool(scratchDirectory)) {
      staged
          .files()
          .forEach(record ->
              files.add(prove(SavedFile.decode(record), flush.get(), originals, copies).encode()));
      parent.replace(snapshot, files, origin);
    }
  }

  /**
   * Compares a file with its copy, if it had changed too recently for its stamp to be trusted. If
   * they are equal, the file is listed as proven, so the next backup need not copy it.
   */
  private static SavedFile prove(
      SavedFile file, Flush flush, Descriptor originals, Descriptor copies) {
    if (file.proof() != Proof.NONE || file.size() > COMPARED_BYTES_MAX) {
      return file;
    }
    try (Descriptor original = originals.pinPath(file.path());
        Descriptor copied = copies.pinPath(file.path())) {
      Status status = original.status();
      boolean same =
          status.kind() == Kind.FILE
              && file.hasStatus(status)
              && flush.covers(status)
              && Files.mismatch(original.asPath(), copied.asPath()) < 0;
      return same ? SavedFile.of(file.path(), status, Proof.CONTENT) : file;
    } catch (IOException e) {
      return file; // a writer may have removed it
    }
  }

  @Override
  public void close() {
    tree.close();
    reflinks.close();
    cloned.close();
    staged.close();
  }

  /** Chooses a placeholder, a reflink or a plain copy for each file. */
  private final class Pass implements ContentFilter {
    private final ParentSnapshot.Cursor saved;
    private final Quota quota;
    private final boolean last;
    private long bytes;

    Pass(ParentSnapshot.Cursor saved, Quota quota, boolean last) {
      this.saved = saved;
      this.quota = quota;
      this.last = last;
    }

    @Override
    public void opened(Status status) {
      busy |= status.changedAt().isAfter(backupStart);
    }

    @Override
    public boolean omits(Entry file, Status status) throws IOException {
      boolean unchanged = saved.match(file.path(), status) == Match.UNCHANGED;
      if (unchanged && last) {
        staged.addFile(file, status, Match.UNCHANGED, true);
      }
      return unchanged;
    }

    @Override
    public boolean omitsUnopened(Entry file, Status status) throws IOException {
      return saved.lacksXattrs(file.path()) && omits(file, status);
    }

    @Override
    public void kept(Entry file, Status status) throws IOException {
      addCopied(file, status, true);
    }

    @Override
    public boolean copiesItself(Entry file, TreeWalker.Source source) throws IOException {
      passCostBytes += Math.max(FILE_COST_BYTES, source.status().allocated());
      boolean isCloned = reflinks.add(file, source.descriptor());
      addCopied(file, source.status(), false);
      return isCloned;
    }

    private void addCopied(Entry file, Status status, boolean proven) throws IOException {
      if (!reflinks.has(file)) {
        bytes += status.allocated();
        quota.require(bytes);
      } else if (last) {
        cloned.add(file.encode());
      }
      if (last) {
        staged.addFile(file, status, saved.match(file.path(), status), proven);
      }
    }

    @Override
    public void linked(Entry link, Status status) throws IOException {
      if (last && status.kind() == Kind.FILE) {
        staged.addLink(link, status, saved.match(link.path(), status));
      }
    }
  }
}
