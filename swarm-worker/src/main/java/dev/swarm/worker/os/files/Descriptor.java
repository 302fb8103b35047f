package dev.swarm.worker.os.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.Entry.Kind;
import dev.swarm.worker.os.files.Linux.Call;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An open file or directory. Methods that take a name accept only a direct child and never follow a
 * symbolic link, so no sequence of calls can leave the directory that was opened first.
 */
final class Descriptor implements AutoCloseable {
  private static final int O_WRONLY = 1;
  private static final int O_CREAT_EXCL = 0300;
  private static final int O_NONBLOCK = 04000;
  private static final int O_DIRECTORY = Linux.ARM64 ? 040000 : 0200000;
  private static final int O_NOFOLLOW = Linux.ARM64 ? 0100000 : 0400000;
  private static final int O_NOATIME = 01000000;
  private static final int O_CLOEXEC = 02000000;
  private static final int O_PATH = 010000000;
  private static final int AT_FDCWD = -100;
  private static final int AT_SYMLINK_NOFOLLOW = 0x100;
  private static final int AT_REMOVEDIR = 0x200;
  private static final int AT_NO_AUTOMOUNT = 0x800;
  private static final int AT_EMPTY_PATH = 0x1000;
  private static final int STATX_BASIC_STATS = 0x7ff;
  private static final int SEEK_DATA = 3;
  private static final int SEEK_HOLE = 4;
  private static final int FALLOC_FL_PUNCH_HOLE_KEEP_SIZE = 3;
  private static final int SYNC_FILE_RANGE_WRITE = 2;
  private static final int FICLONE = 0x40049409;
  private static final long UTIME_OMIT = (1 << 30) - 2;
  private static final int LISTING_BYTES = 16 << 10;

  final String path;
  final Linux linux;

  /** Whether this is an O_PATH descriptor, which some calls accept only as a path in /proc. */
  private final boolean pinned;

  private long fd;

  /** Receives the names in a directory. */
  interface NameConsumer {
    void accept(String name) throws IOException;
  }

  private Descriptor(Linux linux, String path, long result, boolean pinned) throws IOException {
    this.linux = linux;
    this.path = path;
    this.pinned = pinned;
    fd = check("open", path, result);
  }

  /** Opens a directory whose path is trusted. */
  static Descriptor root(Path directory) throws IOException {
    Linux linux = new Linux();
    String name = new String(directory.toAbsolutePath().toString().getBytes(UTF_8), ISO_8859_1);
    long fd = linux.call(Call.OPENAT, AT_FDCWD, linux.text(name), O_DIRECTORY | O_CLOEXEC, 0, 0);
    if (fd < 0) {
      throw linux.failure("open", name, fd);
    }
    return new Descriptor(linux, "", fd, false);
  }

  /** Refers to a child without opening it: opening a device or a FIFO has side effects. */
  Descriptor pin(String name) throws IOException {
    return open(name, O_PATH);
  }

  /** Pins an entry at any depth below this directory. */
  Descriptor pinPath(String relative) throws IOException {
    int slash = relative.indexOf('/');
    if (slash < 0) {
      return pin(relative);
    }
    try (Descriptor directory = openDirectory(relative.substring(0, slash))) {
      return directory.pinPath(relative.substring(slash + 1));
    }
  }

  /** Returns a path to this inode, which is valid until the descriptor is closed. */
  Path asPath() {
    return Path.of("/proc/self/fd/" + fd);
  }

  Descriptor openDirectory(String name) throws IOException {
    return open(name, O_DIRECTORY);
  }

  /** Opens a child for reading. The caller must know that it is a regular file. */
  Descriptor openFile(String name) throws IOException {
    try {
      return open(name, O_NONBLOCK | O_NOATIME);
    } catch (Linux.Failure e) { // only root and the owner may use O_NOATIME
      return open(name, O_NONBLOCK);
    }
  }

  Descriptor createFile(String name) throws IOException {
    return open(name, O_WRONLY | O_CREAT_EXCL);
  }

  private Descriptor open(String name, int flags) throws IOException {
    long result = linux.call(Call.OPENAT, fd, child(name), flags | O_NOFOLLOW | O_CLOEXEC, 0600, 0);
    return new Descriptor(linux, pathOf(name), result, flags == O_PATH);
  }

  /**
   * Opens the inode that this descriptor refers to, whatever its name refers to by now. The caller
   * must have checked that the inode is a regular file or a directory.
   *
   * @param descriptors the directory /proc/self/fd
   */
  Descriptor reopen(Descriptor descriptors, boolean write) throws IOException {
    long name = linux.text(Long.toString(fd));
    // Without O_NONBLOCK, a lease that the container holds would block the call.
    int flags = (write ? O_WRONLY : 0) | O_NONBLOCK | O_CLOEXEC;
    long result = linux.call(Call.OPENAT, descriptors.fd, name, flags | O_NOATIME, 0, 0);
    if (result < 0) { // only root and the owner may use O_NOATIME
      result = linux.call(Call.OPENAT, descriptors.fd, name, flags, 0, 0);
    }
    return new Descriptor(linux, path, result, false);
  }

  Status status() throws IOException {
    check("inspect", path, statx(linux, "", AT_EMPTY_PATH));
    return Status.decode(linux.buffer);
  }

  Status status(String name) throws IOException {
    return status(name, linux);
  }

  /** Other threads may call this, each with its own {@code caller}. */
  Status status(String name, Linux caller) throws IOException {
    long result = statx(caller, checkChild(name), AT_SYMLINK_NOFOLLOW | AT_NO_AUTOMOUNT);
    if (result < 0) {
      throw caller.failure("inspect", pathOf(name), result);
    }
    return Status.decode(caller.buffer);
  }

  private long statx(Linux caller, String name, int flags) throws IOException {
    return caller.call(
        Call.STATX, fd, caller.text(name), flags, STATX_BASIC_STATS, caller.bufferAddress);
  }

  /** Lists a directory from its start. The consumer may make other calls. */
  void list(NameConsumer consumer) throws IOException {
    check("list", path, linux.call(Call.LSEEK, fd, 0, 0, 0, 0));
    while (true) {
      Linux.checkInterrupt();
      long length = linux.call(Call.GETDENTS64, fd, linux.bufferAddress, LISTING_BYTES, 0, 0);
      if (check("list", path, length) == 0) {
        return;
      }
      // A struct linux_dirent64 has its little-endian length at offset 16 and its name at 19.
      String records = linux.result(length);
      for (int at = 0; at < length; at += records.charAt(at + 16) | records.charAt(at + 17) << 8) {
        String name = records.substring(at + 19, records.indexOf(0, at + 19));
        if (!name.equals(".") && !name.equals("..")) {
          consumer.accept(name);
        }
      }
    }
  }

  String readLink() throws IOException {
    long length =
        linux.call(Call.READLINKAT, fd, linux.text(""), linux.bufferAddress, Linux.BUFFER_BYTES, 0);
    return linux.result(check("read the link", path, length));
  }

  /** Reads into native memory. Returns less than {@code length} only at the end of the file. */
  int read(long offset, long address, int length) throws IOException {
    int done = 0;
    while (done < length) {
      long count = linux.call(Call.PREAD64, fd, address + done, length - done, offset + done, 0);
      if (check("read", path, count) == 0) {
        break;
      }
      done += (int) count;
    }
    return done;
  }

  /** Returns where the next data or hole starts, or {@code limit} if that is earlier. */
  long seek(long offset, boolean data, long limit) throws IOException {
    long result = linux.call(Call.LSEEK, fd, offset, data ? SEEK_DATA : SEEK_HOLE, 0, 0);
    return result == -Linux.ENXIO ? limit : Math.min(limit, check("read", path, result));
  }

  /** Writes at most {@link Linux#BUFFER_BYTES}. */
  void write(long offset, byte[] data, int length) throws IOException {
    linux.buffer.put(0, data, 0, length);
    for (long done = 0; done < length; ) {
      long address = linux.bufferAddress + done;
      done +=
          check(
              "write",
              path,
              linux.call(Call.PWRITE64, fd, address, length - done, offset + done, 0));
    }
  }

  /**
   * Makes a range of at most {@link Linux#BUFFER_BYTES} a hole, or zeros if holes are unsupported.
   */
  void erase(long offset, int length) throws IOException {
    long result = linux.call(Call.FALLOCATE, fd, FALLOC_FL_PUNCH_HOLE_KEEP_SIZE, offset, length, 0);
    if (result == -Linux.EOPNOTSUPP) {
      write(offset, new byte[length], length);
    } else {
      check("write", path, result);
    }
  }

  /** Makes this file a reflink: it shares the source's blocks until either file is written. */
  void cloneFrom(Descriptor source) throws IOException {
    check("clone", path, linux.call(Call.IOCTL, fd, FICLONE, source.fd, 0, 0));
  }

  void resize(long size) throws IOException {
    check("resize", path, linux.call(Call.FTRUNCATE, fd, size, 0, 0, 0));
  }

  void startWriteback() throws IOException {
    check("write", path, linux.call(Call.SYNC_FILE_RANGE, fd, 0, 0, SYNC_FILE_RANGE_WRITE, 0));
  }

  void syncData() throws IOException {
    check("sync", path, linux.call(Call.FDATASYNC, fd, 0, 0, 0, 0));
  }

  /** Returns the magic number that statfs reports. */
  long fileSystemType() throws IOException {
    check("inspect", path, linux.call(Call.FSTATFS, fd, linux.bufferAddress, 0, 0, 0));
    return linux.buffer.getLong(0);
  }

  void syncFileSystem() throws IOException {
    check("sync", path, linux.call(Call.SYNCFS, fd, 0, 0, 0, 0));
  }

  /** Returns false if the name exists. */
  boolean makeDirectory(String name) throws IOException {
    long result = linux.call(Call.MKDIRAT, fd, child(name), 0700, 0, 0);
    return result != -Linux.EEXIST && check("create", pathOf(name), result) == 0;
  }

  void makeNode(String name, Kind kind, int major, int minor) throws IOException {
    long device = (minor & 0xffL) | (long) major << 8 | (minor & ~0xffL) << 12;
    check(
        "create",
        pathOf(name),
        linux.call(Call.MKNODAT, fd, child(name), kind.bits | 0600, device, 0));
  }

  void makeSymlink(String name, String target) throws IOException {
    check(
        "create",
        pathOf(name),
        linux.call(Call.SYMLINKAT, linux.text(target), fd, child(name), 0, 0));
  }

  void makeHardLink(String name, Descriptor directory, String existing) throws IOException {
    long result = linux.call(Call.LINKAT, directory.fd, child(existing), fd, child(name), 0);
    check("create the hard link", pathOf(name), result);
  }

  /** Replaces anything but a directory. */
  void rename(String from, String to) throws IOException {
    check("replace", pathOf(to), linux.call(Call.RENAMEAT, fd, child(from), fd, child(to), 0));
  }

  void unlink(String name, boolean directory) throws IOException {
    long result = linux.call(Call.UNLINKAT, fd, child(name), directory ? AT_REMOVEDIR : 0, 0, 0);
    check("remove", pathOf(name), result);
  }

  void setOwner(int uid, int gid) throws IOException {
    long result = linux.call(Call.FCHOWNAT, fd, linux.text(""), uid, gid, AT_EMPTY_PATH);
    check("set the owner of", path, result);
  }

  void setMode(int mode) throws IOException {
    long result =
        pinned
            ? linux.call(Call.FCHMODAT, AT_FDCWD, procPath(), mode, 0, 0)
            : linux.call(Call.FCHMOD, fd, mode, 0, 0, 0);
    check("set the mode of", path, result);
  }

  void setModificationTime(long seconds, int nanos) throws IOException {
    linux.buffer.putLong(0, 0).putLong(8, UTIME_OMIT).putLong(16, seconds).putLong(24, nanos);
    long result =
        linux.call(Call.UTIMENSAT, fd, pinned ? procPath() : 0, linux.bufferAddress, 0, 0);
    check("set the time of", path, result);
  }

  SortedMap<String, String> xattrs() throws IOException {
    Call list = pinned ? Call.LISTXATTR : Call.FLISTXATTR;
    Call get = pinned ? Call.GETXATTR : Call.FGETXATTR;
    // A query of the length spares the kernel from allocating a buffer for each file.
    long length = linux.call(list, pinned ? procPath() : fd, 0, 0, 0, 0);
    if (length == 0 || length == -Linux.EOPNOTSUPP) {
      return Collections.emptySortedMap();
    }
    String operation = "read the extended attributes of";
    length =
        linux.call(list, pinned ? procPath() : fd, linux.bufferAddress, Linux.BUFFER_BYTES, 0, 0);
    SortedMap<String, String> xattrs = new TreeMap<>();
    long total = length;
    for (String name : linux.result(check(operation, path, length)).split("\0")) {
      long size =
          name.isEmpty()
              ? -Linux.ENODATA
              : linux.call(
                  get,
                  pinned ? procPath() : fd,
                  linux.text(name),
                  linux.bufferAddress,
                  Linux.BUFFER_BYTES,
                  0);
      if (size != -Linux.ENODATA) {
        total += check(operation, path, size);
        if (total > Entry.XATTR_BYTES_MAX) {
          throw new IOException(
              "cannot " + operation + " " + Entry.quote(path) + ": they exceed 1 MiB");
        }
        xattrs.put(name, linux.result(size));
      }
    }
    return xattrs;
  }

  void setXattr(String name, String value) throws IOException {
    if (value.length() > Linux.BUFFER_BYTES) {
      throw new IOException(
          "cannot set an extended attribute of " + Entry.quote(path) + ": it exceeds 64 KiB");
    }
    linux.buffer.put(0, value.getBytes(ISO_8859_1));
    long result =
        linux.call(
            Call.SETXATTR, procPath(), linux.text(name), linux.bufferAddress, value.length(), 0);
    if (result < 0) {
      throw linux.failure("set the extended attribute " + Entry.quote(name) + " of", path, result);
    }
  }

  void removeXattr(String name) throws IOException {
    long result = linux.call(Call.REMOVEXATTR, procPath(), linux.text(name), 0, 0, 0);
    check("remove an extended attribute of", path, result);
  }

  @Override
  public void close() {
    if (fd >= 0) {
      var _ = linux.call(Call.CLOSE, fd, 0, 0, 0, 0); // syncfs reports failed writes
      fd = -1;
    }
  }

  /** This path resolves to the descriptor's own inode, even if that inode is a symbolic link. */
  private long procPath() throws IOException {
    return linux.text("/proc/self/fd/" + fd);
  }

  private long child(String name) throws IOException {
    return linux.text(checkChild(name));
  }

  private String checkChild(String name) throws IOException {
    if (name.isEmpty() || name.equals(".") || name.equals("..") || name.indexOf('/') >= 0) {
      throw new IOException(
          "cannot use the path "
              + Entry.quote(pathOf(name))
              + ": it must name a file inside the volume");
    }
    return name;
  }

  String pathOf(String name) {
    return path.isEmpty() ? name : path + "/" + name;
  }

  private long check(String operation, String path, long result) throws Linux.Failure {
    if (result < 0) {
      throw linux.failure(operation, path, result);
    }
    return result;
  }
}
