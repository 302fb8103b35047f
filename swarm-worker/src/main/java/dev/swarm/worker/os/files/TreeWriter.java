package dev.swarm.worker.os.files;

import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.Entry.Kind;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds a tree from untrusted entries inside one directory.
 *
 * <p>Directories get their metadata last. Otherwise, new files would change a directory's time and
 * inherit its default ACL.
 */
final class TreeWriter implements AutoCloseable {
  /** Starting the disk early shortens the final sync. */
  private static final int WRITEBACK_BYTES = 8 << 20;

  private final Descriptor root;
  private final ScratchFile directoriesFile;
  private final DataOutputStream directories;
  private @Nullable Descriptor descriptors;
  private boolean unprivileged;

  /** The directory of the previous entry, unless that is the root. */
  private @Nullable Descriptor cached;

  private TreeWriter(Descriptor root, ScratchFile directoriesFile) {
    this.root = root;
    this.directoriesFile = directoriesFile;
    directories = new DataOutputStream(new BufferedOutputStream(directoriesFile.output()));
  }

  static TreeWriter open(Path emptyDirectory, Path scratchDirectory) throws IOException {
    try (Descriptor root = Descriptor.root(emptyDirectory)) {
      root.list(_ -> {
        throw new IOException("cannot write to " + emptyDirectory + ": it is not empty");
      });
    }
    return overwrite(emptyDirectory, scratchDirectory);
  }

  /** Opens a directory that may hold files, which no other program may use. */
  static TreeWriter overwrite(Path directory, Path scratchDirectory) throws IOException {
    Descriptor root = Descriptor.root(directory);
    try {
      prepare(root, 0);
      return new TreeWriter(root, new ScratchFile(scratchDirectory));
    } catch (IOException e) {
      root.close();
      throw e;
    }
  }

  /** Makes a tree like one that this class has built: writable, without default ACLs or sockets. */
  private static void prepare(Descriptor directory, int depth) throws IOException {
    Status own = directory.status();
    if (directory.xattrs().containsKey(PosixAcl.DEFAULT)) {
      directory.removeXattr(PosixAcl.DEFAULT);
    }
    if ((own.mode() & 0700) != 0700) {
      directory.setMode((own.mode() & 07777) | 0700);
    }
    directory.list(name -> {
      Status status = directory.status(name);
      if (status.isMountIn(own) || depth == Entry.DEPTH_MAX) {
        throw new IOException(
            "cannot replace "
                + Entry.quote(name)
                + " in the old copy: it is a mount point or nested too deeply; remove that copy"
                + " first");
      }
      if (status.kind() == null) {
        directory.unlink(name, false);
      } else if (status.kind() == Kind.DIRECTORY) {
        try (Descriptor child = directory.openDirectory(name)) {
          prepare(child, depth + 1);
        }
      }
    });
  }

  /** Rejects what a container could not create either. */
  void forbidPrivileged() {
    unprivileged = true;
  }

  /** Removes everything. Must precede all other calls. */
  void clear() throws IOException {
    root.list(name -> remove(root, name));
  }

  /** A regular file that is open for writing. */
  static final class Target implements AutoCloseable {
    private final Entry entry;
    private final Descriptor file;
    private final boolean existed;
    private long end;
    private long unsynced;

    private Target(Entry entry, Descriptor file, boolean existed) {
      this.entry = entry;
      this.file = file;
      this.existed = existed;
    }

    void write(long offset, byte[] data, int length) throws IOException {
      Linux.checkInterrupt();
      if (offset < 0 || offset > entry.size() - length) {
        throw new IOException(
            "cannot write " + Entry.quote(entry.path()) + ": the data lies outside the file");
      }
      file.write(offset, data, length);
      end = Math.max(end, offset + length);
      unsynced += length;
      if (unsynced >= WRITEBACK_BYTES) {
        file.startWriteback();
        unsynced = 0;
      }
    }

    void cloneFrom(Descriptor source) throws IOException {
      file.cloneFrom(source);
    }

    void erase(long offset, int length) throws IOException {
      if (offset >= entry.size()) {
        return;
      }
      if (offset + length >= file.status().size()) {
        file.resize(offset); // punching a hole would leave a partial last block allocated
      } else {
        file.erase(offset, length);
      }
    }

    /** Sets the size and the metadata. A write would clear setuid bits and capabilities. */
    void finish() throws IOException {
      if (existed || end != entry.size()) {
        file.resize(entry.size());
      }
      setMetadata(file, entry, existed);
    }

    @Override
    public void close() {
      file.close();
    }
  }

  /** Creates a regular file. Replaces anything but a directory. */
  Target createFile(Entry entry) throws IOException {
    Descriptor parent = parentOf(entry);
    String name = nameOf(entry.path());
    try {
      return new Target(entry, parent.createFile(name), false);
    } catch (Linux.Failure e) {
      if (e.errno != Linux.EEXIST) {
        throw e;
      }
      parent.unlink(name, false);
      return new Target(entry, parent.createFile(name), false);
    }
  }

  /** Opens a regular file and keeps its content. */
  Target updateFile(Entry entry) throws IOException {
    if (descriptors == null) {
      descriptors = Descriptor.root(Path.of("/proc/self/fd"));
    }
    try (Descriptor pinned = parentOf(entry).pin(nameOf(entry.path()))) {
      if (pinned.status().kind() != Kind.FILE) {
        throw new IOException(
            "cannot update " + Entry.quote(entry.path()) + ": it is not a regular file");
      }
      pinned.setMode(0600); // a process that is not root must make a read-only file writable
      return new Target(entry, pinned.reopen(descriptors, true), true);
    }
  }

  /** Changes only the seconds of an entry's modification time. */
  void setTime(Entry entry, long seconds) throws IOException {
    try (Descriptor pinned = parentOf(entry).pin(nameOf(entry.path()))) {
      pinned.setModificationTime(seconds, entry.nanos());
    }
  }

  /** Creates an entry that is not a regular file. Replaces anything but a directory. */
  void create(Entry entry) throws IOException {
    if (entry.kind() == Kind.DIRECTORY && entry.path().isEmpty()) {
      return;
    }
    Descriptor parent = parentOf(entry);
    String name = nameOf(entry.path());
    Status existing = statusOf(parent, name);
    if (entry.kind() == Kind.HARD_LINK) {
      link(parent, name, existing, entry.target());
      return;
    }
    if (existing != null && (entry.kind() != Kind.DIRECTORY || existing.kind() != Kind.DIRECTORY)) {
      parent.unlink(name, false);
    }
    if (entry.kind() == Kind.DIRECTORY) {
      var _ = parent.makeDirectory(name);
      return;
    }
    if (entry.kind() == Kind.SYMLINK) {
      parent.makeSymlink(name, entry.target());
    } else {
      parent.makeNode(name, entry.kind(), entry.major(), entry.minor());
    }
    try (Descriptor pinned = parent.pin(name)) {
      setMetadata(pinned, entry, false);
    }
  }

  private void link(Descriptor parent, String name, @Nullable Status existing, String target)
      throws IOException {
    Descriptor directory = resolve(root, directoryOf(target), false);
    try {
      if (existing != null) {
        Status wanted = statusOf(directory, nameOf(target));
        if (wanted != null && wanted.inode() == existing.inode()) {
          return;
        }
        parent.unlink(name, false);
      }
      parent.makeHardLink(name, directory, nameOf(target));
    } finally {
      release(directory);
    }
  }

  /** Removes an entry with everything below it. */
  void remove(Entry entry) throws IOException {
    // The cached directory is now the entry's parent, so the removal cannot make the cache stale.
    remove(parentOf(entry), nameOf(entry.path()));
  }

  private static void remove(Descriptor parent, String name) throws IOException {
    try {
      parent.unlink(name, false);
    } catch (Linux.Failure e) {
      if (e.errno != Linux.EISDIR) {
        throw e;
      }
      try (Descriptor directory = parent.openDirectory(name)) {
        directory.list(child -> remove(directory, child));
      }
      parent.unlink(name, true);
    }
  }

  /** Records the metadata that {@link #finish} gives a directory. */
  void deferMetadata(Entry directory) throws IOException {
    byte[] record = directory.encode();
    directories.writeInt(record.length);
    directories.write(record);
  }

  void sync() throws IOException {
    root.syncFileSystem();
  }

  /** Completes the directories and makes the tree durable. */
  void finish() throws IOException {
    directories.writeInt(0);
    directories.flush();
    DataInputStream in = directoriesFile.input(0, Linux.BUFFER_BYTES);
    for (int length = in.readInt(); length > 0; length = in.readInt()) {
      Entry entry = Entry.decode(in.readNBytes(length));
      check(entry);
      setMetadata(enter(entry.path()), entry, true);
    }
    directoriesFile.close();
    sync();
  }

  static void setMetadata(Descriptor file, Entry entry, boolean existed) throws IOException {
    // A change of owner clears setuid bits and capabilities, and an ACL changes the mode.
    file.setOwner(entry.uid(), entry.gid());
    if (existed) {
      for (String name : file.xattrs().keySet()) {
        // SELinux labels each file and forbids removing the label.
        if (!entry.xattrs().containsKey(name) && !name.equals("security.selinux")) {
          file.removeXattr(name);
        }
      }
    }
    for (Map.Entry<String, String> xattr : entry.xattrs().entrySet()) {
      file.setXattr(xattr.getKey(), xattr.getValue());
    }
    if (entry.kind() != Kind.SYMLINK) {
      file.setMode(entry.mode() & 07777);
    }
    file.setModificationTime(entry.seconds(), entry.nanos());
  }

  private void check(Entry entry) throws IOException {
    Linux.checkInterrupt();
    if (unprivileged
        && (entry.kind() == Kind.BLOCK_DEVICE
            || entry.kind() == Kind.CHARACTER_DEVICE
            || !entry.xattrs().isEmpty())) {
      throw new IOException(
          "cannot create "
              + Entry.quote(entry.path())
              + ": devices and extended attributes need 'swarm volume import'");
    }
    int depth = 1;
    for (int at = entry.path().indexOf('/'); at >= 0; at = entry.path().indexOf('/', at + 1)) {
      depth++;
    }
    if (depth > Entry.DEPTH_MAX) {
      throw new IOException(
          "cannot create "
              + Entry.quote(entry.path())
              + ": it has more than "
              + Entry.DEPTH_MAX
              + " levels of directories");
    }
    if (entry.uid() == -1
        || entry.gid() == -1
        || entry.size() < 0
        || entry.nanos() < 0
        || entry.nanos() > 999_999_999
        || entry.major() >>> 12 != 0
        || entry.minor() >>> 20 != 0) {
      throw new IOException(
          "cannot create "
              + Entry.quote(entry.path())
              + ": its owner, size, time or device number is out of range");
    }
  }

  private Descriptor parentOf(Entry entry) throws IOException {
    check(entry);
    return enter(directoryOf(entry.path()));
  }

  /** Returns a directory that stays open until the next call. */
  private Descriptor enter(String path) throws IOException {
    Descriptor previous = cached == null ? root : cached;
    if (previous.path.equals(path)) {
      return previous;
    }
    Descriptor directory =
        resolve(path.startsWith(previous.path + "/") ? previous : root, path, true);
    release(previous);
    cached = directory;
    return directory;
  }

  /** Opens a directory below {@code start}. An archive need not list a file's directories. */
  private Descriptor resolve(Descriptor start, String path, boolean create) throws IOException {
    if (path.isEmpty()) {
      return root;
    }
    Descriptor directory = start;
    for (String name :
        path.substring(start.path.isEmpty() ? 0 : start.path.length() + 1).split("/", -1)) {
      Descriptor parent = directory;
      try {
        if (create && parent.makeDirectory(name)) {
          try (Descriptor created = parent.openDirectory(name)) {
            created.setMode(0755);
          }
        }
        directory = parent.openDirectory(name);
      } finally {
        if (parent != start) {
          parent.close();
        }
      }
    }
    return directory;
  }

  static @Nullable Status statusOf(Descriptor parent, String name) throws IOException {
    try {
      return parent.status(name);
    } catch (Linux.Failure e) {
      if (e.errno != Linux.ENOENT) {
        throw e;
      }
      return null;
    }
  }

  static String directoryOf(String path) {
    return path.substring(0, Math.max(0, path.lastIndexOf('/')));
  }

  static String nameOf(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  private void release(@Nullable Descriptor descriptor) {
    if (descriptor != null && descriptor != root) {
      descriptor.close();
    }
  }

  @Override
  public void close() {
    release(cached);
    release(descriptors);
    root.close();
    directoriesFile.close();
  }
}
