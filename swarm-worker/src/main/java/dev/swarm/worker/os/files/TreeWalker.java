package dev.swarm.worker.os.files;

import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.Entry.Kind;
import dev.swarm.host.tar.TarEncoder;
import dev.swarm.worker.os.libc.CLibrary;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads a volume that an untrusted container may be changing, in the order of {@link
 * Entry#compare}. Skips sockets and mounted files, and reports a mounted directory as empty.
 */
final class TreeWalker {
  /** The most that one read returns. */
  static final int READ_BYTES = 256 << 10;

  /** Which files a walk may omit. */
  enum Tolerance {
    /** May omit files that were removed or cannot be opened, because a later walk follows. */
    UNREADABLE,
    /** May omit files that were removed during the walk. */
    REMOVED,
    /**
     * May omit files that were removed, for a directory that programs on the host may write. A file
     * that changes is an error, unless the part that was read has stayed the same.
     */
    HOST_WRITES,
    /**
     * May omit no file, for a volume that no container uses. A file that changes is also an error.
     */
    NONE
  }

  interface Visitor {
    void visit(Entry entry, Source source) throws IOException;

    /** Offers a regular file before it is opened. Returns true if that completes its visit. */
    default boolean visitUnopened(String path, Status status) throws IOException {
      return false;
    }
  }

  interface Lister {
    void add(Entry entry, Status status) throws IOException;
  }

  interface BlockVisitor {
    /** Must consume {@code data}. */
    void visit(long offset, ByteBuffer data) throws IOException;
  }

  private final Path scratchDirectory;
  private final Tolerance tolerance;
  private final boolean opensFiles;
  private final Visitor visitor;
  private final Descriptor descriptors;
  private final HardLinks hardLinks;
  private final StatusReader statuses;
  private final ByteBuffer data = Linux.allocate(READ_BYTES);
  private final long dataAddress = CLibrary.address(data);

  private TreeWalker(
      Path scratchDirectory,
      Tolerance tolerance,
      boolean opensFiles,
      Visitor visitor,
      Descriptor descriptors,
      HardLinks hardLinks,
      StatusReader statuses)
      throws IOException {
    this.scratchDirectory = scratchDirectory;
    this.tolerance = tolerance;
    this.opensFiles = opensFiles;
    this.visitor = visitor;
    this.descriptors = descriptors;
    this.hardLinks = hardLinks;
    this.statuses = statuses;
  }

  static void walk(Path volume, Path scratchDirectory, Tolerance tolerance, Visitor visitor)
      throws IOException {
    walk(volume, scratchDirectory, tolerance, true, visitor);
  }

  /** Like {@link #walk}, but opens no file, and reports no extended attributes. */
  static void list(Path volume, Lister lister) throws IOException {
    Visitor visitor =
        new Visitor() {
          @Override
          public void visit(Entry entry, Source source) throws IOException {
            lister.add(entry, source.status());
          }

          @Override
          public boolean visitUnopened(String path, Status status) throws IOException {
            lister.add(plainEntry(path, status), status);
            return true;
          }
        };
    walk(volume, ScratchFile.defaultDirectory(), Tolerance.REMOVED, false, visitor);
  }

  private static void walk(
      Path volume, Path scratchDirectory, Tolerance tolerance, boolean opensFiles, Visitor visitor)
      throws IOException {
    try (Descriptor root = Descriptor.root(volume);
        Descriptor descriptors = Descriptor.root(Path.of("/proc/self/fd"));
        HardLinks hardLinks = new HardLinks(scratchDirectory);
        StatusReader statuses = new StatusReader()) {
      TreeWalker walker =
          new TreeWalker(
              scratchDirectory, tolerance, opensFiles, visitor, descriptors, hardLinks, statuses);
      Status status = root.status();
      walker.visit(walker.entry(root, status, Kind.DIRECTORY, ""), root, status, 0);
    }
  }

  /** The content of the entry that is being visited, up to the size in the entry. */
  final class Source implements TarEncoder.Content {
    private final Descriptor file;
    private final Status status;

    /**
     * The checksum of the data from the latest {@link #readBlocks}. Null unless the walk allows
     * host writes, and so needs {@link #isTorn}.
     */
    private @Nullable CRC32C checksum;

    private Source(Descriptor file, Status status) {
      this.file = file;
      this.status = status;
    }

    Status status() {
      return status;
    }

    Descriptor descriptor() {
      return file;
    }

    void syncData() throws IOException {
      file.syncData();
    }

    /**
     * Reads a regular file's data as the blocks of a {@link Manifest}, and returns their number.
     */
    long readBlocks(BlockVisitor blocks) throws IOException {
      checksum = tolerance == Tolerance.HOST_WRITES ? new CRC32C() : null;
      long count = 0;
      for (long at = nextData(0); at < status.size(); at = nextData(at)) {
        long hole = nextHole(at);
        while (at < hole) {
          ByteBuffer chunk = read(at, span(at, hole, READ_BYTES));
          if (checksum != null) {
            checksum.update(ByteBuffer.allocate(Long.BYTES).putLong(0, at));
            checksum.update(chunk.duplicate());
          }
          for (long end = at + chunk.remaining(); at < end; count++) {
            int length = span(at, end, Manifest.BLOCK_BYTES);
            blocks.visit(at, chunk.limit(chunk.position() + length));
            at += length;
          }
        }
      }
      return count;
    }

    /**
     * Whether the blocks that were read may mix two versions of the file. A changed file is read
     * again. If that finds the same blocks, the file had them all at one instant, and the change
     * was harmless, such as an append to a log.
     */
    private boolean isTorn() throws IOException {
      CRC32C first = checksum;
      if (first == null || !file.status().changedSince(status)) {
        return false;
      }
      if (hasShrunk()) {
        return true;
      }
      var _ = readBlocks((offset, block) -> block.position(block.limit()));
      return first.getValue() != Objects.requireNonNull(checksum).getValue() || hasShrunk();
    }

    private boolean hasShrunk() throws IOException {
      return file.status().size() < status.size();
    }

    /**
     * Returns the length from {@code offset} to the next multiple of {@code alignment}, or to
     * {@code end}. Aligned blocks keep their ranges when the holes around them change.
     */
    private static int span(long offset, long end, int alignment) {
      return (int) Math.min(end - offset, alignment - offset % alignment);
    }

    /** Returns the first offset from {@code offset} on that is not in a hole, or the size. */
    @Override
    public long nextData(long offset) throws IOException {
      return offset >= status.size() || isDense() ? offset : file.seek(offset, true, status.size());
    }

    /** Returns the end of the data that starts at {@code offset}. */
    @Override
    public long nextHole(long offset) throws IOException {
      // At least one byte, so that the walk advances even if a writer has just made a hole here.
      return isDense()
          ? status.size()
          : Math.max(offset + 1, file.seek(offset, false, status.size()));
    }

    /**
     * Whether the file is known to have no holes, which saves two seeks for most small files. The
     * allocated size proves nothing for a large file, whose metadata blocks can make up for a hole.
     */
    private boolean isDense() {
      return status.size() <= READ_BYTES && status.allocated() >= status.size();
    }

    /** The buffer is valid until the next read. Zeros fill in for a file that has shrunk. */
    @Override
    public ByteBuffer read(long offset, int length) throws IOException {
      Linux.checkInterrupt();
      data.clear().limit(length);
      int count = file.read(offset, dataAddress, length);
      if (count < length) {
        if (isLastPass()) {
          throw new FileChangedException(file.path);
        }
        data.put(count, new byte[length - count]);
      }
      return data;
    }
  }

  private void visit(Entry entry, Descriptor file, Status status, int depth) throws IOException {
    Source source = new Source(file, status);
    visitor.visit(entry, source);
    if (entry.kind() == Kind.DIRECTORY) {
      try (SortedNames names = new SortedNames(scratchDirectory)) {
        try {
          names.load(file);
        } catch (Linux.Failure e) {
          tolerate(e, file.path);
          return;
        }
        statuses.forEach(
            file, names, (name, found) -> visitChild(file, status, name, found, depth + 1));
      }
    }
    if (tolerance == Tolerance.NONE ? file.status().changedSince(status) : source.isTorn()) {
      throw new FileChangedException(file.path);
    }
  }

  private boolean isLastPass() {
    return tolerance == Tolerance.NONE || tolerance == Tolerance.HOST_WRITES;
  }

  private void visitChild(
      Descriptor parent, Status parentStatus, String name, @Nullable Status found, int depth)
      throws IOException {
    Linux.checkInterrupt();
    if (depth > Entry.DEPTH_MAX) {
      throw new IOException(
          "cannot read "
              + Entry.quote(parent.path)
              + ": it has more than "
              + Entry.DEPTH_MAX
              + " levels of directories");
    }
    if (found != null && visitPlainFile(parent, parentStatus, name, found, depth)) {
      return;
    }
    boolean visited = false;
    try (Descriptor pinned = parent.pin(name)) {
      Status status = pinned.status();
      Kind kind = status.kind();
      boolean mount = status.isMountIn(parentStatus);
      if (kind == null || (mount && kind != Kind.DIRECTORY)) {
        return;
      }
      boolean shared = kind != Kind.DIRECTORY && status.links() > 1;
      String target = shared ? hardLinks.find(status) : null;
      if (target != null) {
        kind = Kind.HARD_LINK;
      } else {
        target = kind == Kind.SYMLINK ? pinned.readLink() : "";
      }
      boolean readable = !mount && ((opensFiles && kind == Kind.FILE) || kind == Kind.DIRECTORY);
      try (Descriptor file = readable ? pinned.reopen(descriptors, false) : pinned) {
        Entry entry = entry(file, status, kind, target);
        visited = true;
        if (shared && kind != Kind.HARD_LINK) {
          hardLinks.add(status, entry.path());
        }
        if (mount) {
          visitor.visit(entry, new Source(file, status));
        } else {
          visit(entry, file, status, depth);
        }
      }
    } catch (Linux.Failure e) {
      if (visited) {
        throw e;
      }
      tolerate(e, parent.pathOf(name));
    }
  }

  /**
   * Visits a regular file without first {@linkplain Descriptor#pin pinning} it. That saves system
   * calls while the tasks are paused or stopped. Opening a file by its name is safe only while
   * nothing writes the volume, because a writer could replace it with a device.
   *
   * @return false if the caller must pin and visit the entry
   */
  private boolean visitPlainFile(
      Descriptor parent, Status parentStatus, String name, Status status, int depth)
      throws IOException {
    if (status.kind() != Kind.FILE || status.links() > 1 || status.isMountIn(parentStatus)) {
      return false;
    }
    if (visitor.visitUnopened(parent.pathOf(name), status)) {
      return true;
    }
    if (tolerance != Tolerance.NONE) {
      return false;
    }
    Descriptor file;
    try {
      file = parent.openFile(name);
    } catch (Linux.Failure e) {
      return false;
    }
    try (file) {
      visit(entry(file, status, Kind.FILE, ""), file, status, depth);
    }
    return true;
  }

  private void tolerate(Linux.Failure failure, String path) throws IOException {
    if (failure.errno != Linux.ENOENT && tolerance != Tolerance.UNREADABLE) {
      throw failure;
    }
    if (tolerance == Tolerance.NONE) {
      throw new FileChangedException(path);
    }
  }

  private Entry entry(Descriptor file, Status status, Kind kind, String target) throws IOException {
    boolean readsXattrs = opensFiles && kind != Kind.HARD_LINK;
    return entry(
        file.path,
        status,
        kind,
        target,
        readsXattrs ? file.xattrs() : Collections.emptySortedMap());
  }

  /** Describes a regular file that has no extended attributes. */
  static Entry plainEntry(String path, Status status) {
    return entry(path, status, Kind.FILE, "", Collections.emptySortedMap());
  }

  static Entry entry(
      String path, Status status, Kind kind, String target, SortedMap<String, String> xattrs) {
    return new Entry(
        path,
        kind,
        status.mode() & 07777,
        status.uid(),
        status.gid(),
        status.seconds(),
        status.nanos(),
        kind == Kind.FILE ? status.size() : 0,
        status.major(),
        status.minor(),
        target,
        xattrs);
  }
}
