package dev.swarm.worker.os.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.swarm.host.tar.Entry;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Proves that a file has not changed since a pass read it. The proof is the file's stamp: its
 * inode, size and ctime.
 *
 * <p>A write through a memory mapping changes the ctime only if the page is clean. A stamp
 * therefore counts only if the file was flushed after that ctime and before the read.
 */
final class FileStamps implements AutoCloseable {
  /**
   * ext4 and XFS, on which tests have confirmed that a write to a flushed, mapped page changes the
   * ctime. That does not hold for tmpfs, which never flushes a page.
   */
  private static final Set<Long> TRUSTED_FILE_SYSTEMS = Set.of(0xef53L, 0x58465342L);

  /**
   * The size from which a recently changed file is flushed by itself, to make its stamp valid.
   * Reading a smaller file again in the next pass costs less than that flush.
   */
  private static final long OWN_FLUSH_BYTES_MIN = 1 << 20;

  private final Path scratchDirectory;
  private final InstantSource clock;
  private @Nullable ScratchFile previous;
  private @Nullable ScratchFile next;
  private @Nullable DataInputStream in;
  private @Nullable DataOutputStream out;
  private @Nullable Stamp head;
  private Flush flush = new Flush(0, Instant.MIN);

  private record Stamp(String path, long inode, long size, long changeNanos, long blocks) {
    static Stamp of(String path, Status status, long blocks) {
      return new Stamp(path, status.inode(), status.size(), status.changeNanos(), blocks);
    }
  }

  /** The clock must be the one from which the kernel takes file times. */
  FileStamps(Path scratchDirectory, InstantSource clock) {
    this.scratchDirectory = scratchDirectory;
    this.clock = clock;
  }

  static boolean trusts(Descriptor directory) throws IOException {
    return TRUSTED_FILE_SYSTEMS.contains(directory.fileSystemType());
  }

  void beginPass(Path volume, boolean last) throws IOException {
    if (out != null) {
      out.writeInt(0);
      out.flush();
    }
    if (previous != null) {
      previous.close();
    }
    previous = next;
    next = null;
    out = null;
    in = previous == null ? null : previous.input(0, Linux.BUFFER_BYTES);
    advance();
    Optional<Flush> flushed = last ? Optional.empty() : Flush.of(volume, clock);
    if (flushed.isPresent()) {
      flush = flushed.get();
      next = new ScratchFile(scratchDirectory);
      out = new DataOutputStream(new BufferedOutputStream(next.output(), Linux.BUFFER_BYTES));
    }
  }

  /**
   * Returns the file's number of blocks in the previous manifest, if the file is unchanged. Calls
   * must follow the order of a walk.
   */
  OptionalLong unchanged(String path, Status status) throws IOException {
    while (head != null && Entry.compare(head.path, path) < 0) {
      advance();
    }
    return head != null
            && status.device() == flush.device()
            && head.equals(Stamp.of(path, status, head.blocks))
        ? OptionalLong.of(head.blocks)
        : OptionalLong.empty();
  }

  /**
   * Returns whether every write from now on will change the file's stamp, and flushes a large file
   * if that makes it so. Call it before the file is read.
   */
  boolean watch(TreeWalker.Source file) throws IOException {
    Status status = file.status();
    if (out == null || status.device() != flush.device()) {
      return false;
    }
    if (flush.covers(status)) {
      return true;
    }
    if (status.size() < OWN_FLUSH_BYTES_MIN || !Flush.settledAt(status).isBefore(clock.instant())) {
      return false;
    }
    try {
      file.syncData();
      return true;
    } catch (Linux.Failure e) {
      return false;
    }
  }

  /**
   * Stores the stamp of a file that {@link #unchanged} or {@link #watch} has accepted, for the next
   * pass to compare.
   */
  void add(String path, Status status, long blocks) throws IOException {
    if (out != null) {
      out.writeInt(path.length());
      out.write(path.getBytes(ISO_8859_1));
      out.writeLong(status.inode());
      out.writeLong(status.size());
      out.writeLong(status.changeNanos());
      out.writeLong(blocks);
    }
  }

  private void advance() throws IOException {
    head = null;
    if (in != null) {
      String path = new String(in.readNBytes(in.readInt()), ISO_8859_1);
      if (!path.isEmpty()) {
        head = new Stamp(path, in.readLong(), in.readLong(), in.readLong(), in.readLong());
      }
    }
  }

  @Override
  public void close() {
    if (previous != null) {
      previous.close();
    }
    if (next != null) {
      next.close();
    }
  }
}
