package dev.swarm.worker.os.files;

import dev.swarm.core.api.Clock;
import dev.swarm.core.pki.NativeCrypto;
import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.Entry.Kind;
import dev.swarm.worker.os.files.ParentSnapshot.Match;
import dev.swarm.worker.os.files.ParentSnapshot.Origin;
import dev.swarm.worker.os.files.SavedFile.Proof;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Proves that nothing changes a volume while restic reads it in place. After a {@link Flush}, each
 * change gives a file or a directory a new ctime. If two walks find the same stamps, the volume had
 * one state at every instant between them. Calls block.
 */
public final class QuietTree implements AutoCloseable {
  private final Path volume;
  private final Path scratchDirectory;
  private final Spool files;
  private final TreeTally tally = new TreeTally(Instant.MAX);
  private byte[] stamps = {};
  private long unchangedFiles;

  /** Ends a walk that has found a reason to stage the volume. */
  private static final class UnsuitableException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  public QuietTree(Path volume, Path scratchDirectory) {
    this.volume = volume;
    this.scratchDirectory = scratchDirectory;
    files = new Spool(scratchDirectory);
  }

  /**
   * Takes the stamps, which must precede the snapshot. Returns false if they could miss a write, or
   * if restic could mistake a changed file for that in the parent.
   *
   * @param lastChange the volume's newest ctime, for which this waits until it can be trusted
   */
  public boolean stamp(ParentSnapshot parent, Instant lastChange, Clock clock) throws IOException {
    Optional<Flush> flush =
        awaitSettled(lastChange, clock) ? Flush.of(volume, clock::now) : Optional.empty();
    if (flush.isEmpty()) {
      return false;
    }
    try (ParentSnapshot.Cursor saved = parent.cursor();
        Descriptor root = Descriptor.root(volume)) {
      Survey survey = new Survey(flush.get(), saved, root.status());
      TreeWalker.walk(volume, scratchDirectory, TreeWalker.Tolerance.REMOVED, survey);
      stamps = survey.digest.digest();
      return true;
    } catch (UnsuitableException | Linux.Failure e) {
      return false; // a copy tolerates more while the writers run, and reports the rest
    }
  }

  /** Returns false for a change in the future. */
  private static boolean awaitSettled(Instant change, Clock clock) throws IOException {
    Duration age = Duration.between(change, clock.now());
    if (age.isNegative()) {
      return false;
    }
    try {
      TimeUnit.MILLISECONDS.sleep(Flush.SETTLED_AGE.minus(age).toMillis() + 1);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the job was cancelled");
    }
  }

  /** Whether nothing has changed between {@link #stamp} and this call. */
  public boolean isUnchanged() throws IOException {
    MessageDigest digest = NativeCrypto.sha256();
    try {
      TreeWalker.list(volume, (entry, status) -> addStamp(digest, entry, status));
    } catch (Linux.Failure e) {
      return false;
    }
    return MessageDigest.isEqual(stamps, digest.digest());
  }

  private static void addStamp(MessageDigest digest, Entry entry, Status status) {
    digest.update(SavedFile.of(entry.path(), status, Proof.NONE).encode());
    digest.update((byte) 0); // ends the path
  }

  public TreeTally tally() {
    return tally;
  }

  /** Returns the number of files that restic must take from the parent. */
  public long unchangedFiles() {
    return unchangedFiles;
  }

  /** Makes the verified snapshot the next backup's parent. */
  public void savedAs(String snapshot, ParentSnapshot parent) throws IOException {
    parent.replace(snapshot, files, Origin.QUIET_VOLUME);
  }

  /** Makes a {@link Seed} of a snapshot for which restic has read all files while some changed. */
  public void seededAs(String snapshot, ParentSnapshot parent) throws IOException {
    parent.replace(snapshot, files, Origin.SEED);
  }

  @Override
  public void close() {
    files.close();
  }

  /** Opens only the files that may have extended attributes, so that a later pause need not. */
  private final class Survey implements TreeWalker.Visitor {
    private final MessageDigest digest = NativeCrypto.sha256();
    private final Flush flush;
    private final ParentSnapshot.Cursor saved;
    private final Status root;

    Survey(Flush flush, ParentSnapshot.Cursor saved, Status root) {
      this.flush = flush;
      this.saved = saved;
      this.root = root;
    }

    @Override
    public boolean visitUnopened(String path, Status status) throws IOException {
      boolean known = saved.lacksXattrs(path) && saved.match(path, status) == Match.UNCHANGED;
      if (known) {
        add(TreeWalker.plainEntry(path, status), status);
      }
      return known;
    }

    @Override
    public void visit(Entry entry, TreeWalker.Source source) throws IOException {
      // Unlike a walk, restic enters a mounted directory.
      if (!entry.path().isEmpty() && source.status().isMountIn(root)) {
        throw new UnsuitableException();
      }
      add(entry, source.status());
    }

    private void add(Entry entry, Status status) throws IOException {
      if (!flush.covers(status)) {
        throw new UnsuitableException();
      }
      addStamp(digest, entry, status);
      tally.add(entry, status);
      if (status.kind() != Kind.FILE) {
        return;
      }
      Match match = saved.match(entry.path(), status);
      if (match == Match.LOOKALIKE) {
        throw new UnsuitableException();
      }
      unchangedFiles += match == Match.UNCHANGED ? 1 : 0;
      files.add(SavedFile.of(entry.path(), status, Proof.ofSaved(entry)).encode());
    }
  }
}
