package dev.swarm.worker.os.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.swarm.host.tar.Entry;
import dev.swarm.worker.os.libc.CLibrary;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Makes system calls for one thread at a time. Calls go by number, because glibc 2.28 has no
 * function for getdents64.
 */
final class Linux {
  static final int ENOENT = 2;
  static final int ENXIO = 6;
  static final int EEXIST = 17;
  static final int EISDIR = 21;
  static final int ENOTEMPTY = 39;
  static final int ENODATA = 61;
  static final int EOPNOTSUPP = 95;
  private static final int EINTR = 4;

  static final boolean ARM64 = System.getProperty("os.arch").equals("aarch64");

  /** The kernel's limit for an extended attribute's value and for a file's list of their names. */
  static final int BUFFER_BYTES = 64 << 10;

  private static final int TEXT_BYTES = 4096;

  /** A system call, with its numbers on x86-64 and arm64. */
  enum Call {
    CLOSE(3, 57),
    FALLOCATE(285, 47),
    FCHMOD(91, 52),
    FCHMODAT(268, 53),
    FCHOWNAT(260, 54),
    FDATASYNC(75, 83),
    FGETXATTR(193, 10),
    FLISTXATTR(196, 13),
    FSTATFS(138, 44),
    FTRUNCATE(77, 46),
    GETDENTS64(217, 61),
    GETXATTR(191, 8),
    IOCTL(16, 29),
    LINKAT(265, 37),
    LISTXATTR(194, 11),
    LSEEK(8, 62),
    MKDIRAT(258, 34),
    MKNODAT(259, 33),
    OPENAT(257, 56),
    PREAD64(17, 67),
    PWRITE64(18, 68),
    READLINKAT(267, 78),
    REMOVEXATTR(197, 14),
    RENAMEAT(264, 38),
    SETXATTR(188, 5),
    STATFS(137, 43),
    STATX(332, 291),
    SYMLINKAT(266, 36),
    SYNC_FILE_RANGE(277, 84),
    SYNCFS(306, 267),
    UNLINKAT(263, 35),
    UTIMENSAT(280, 88);

    private final long number;

    Call(int amd64, int arm64) {
      number = ARM64 ? arm64 : amd64;
    }
  }

  /** A system call failed. */
  static final class Failure extends IOException {
    private static final long serialVersionUID = 1;
    final int errno;

    private Failure(String message, int errno) {
      super(message);
      this.errno = errno;
    }
  }

  /** Holds the structure or data of the current call. */
  final ByteBuffer buffer = allocate(BUFFER_BYTES);

  final long bufferAddress = CLibrary.address(buffer);
  private final ByteBuffer texts = allocate(2 * TEXT_BYTES);
  private final long textsAddress = CLibrary.address(texts);
  private int textOffset;

  Linux() throws IOException {
    if (!System.getProperty("os.name").equals("Linux")
        || !(ARM64 || System.getProperty("os.arch").equals("amd64"))) {
      throw new IOException("cannot access a volume's files: this needs Linux on x86-64 or arm64");
    }
  }

  static ByteBuffer allocate(int bytes) {
    return ByteBuffer.allocateDirect(bytes).order(ByteOrder.nativeOrder());
  }

  /** Returns the address of a C string. The last two strings are valid. */
  long text(String bytes) throws IOException {
    if (bytes.length() >= TEXT_BYTES || bytes.indexOf(0) >= 0) {
      throw new IOException(
          "cannot use the name " + Entry.quote(bytes) + ": it is too long or contains a NUL byte");
    }
    textOffset ^= TEXT_BYTES;
    texts.put(textOffset, bytes.getBytes(ISO_8859_1)).put(textOffset + bytes.length(), (byte) 0);
    return textsAddress + textOffset;
  }

  /** Returns the first bytes of the buffer. */
  String result(long length) {
    byte[] bytes = new byte[(int) length];
    buffer.get(0, bytes);
    return new String(bytes, ISO_8859_1);
  }

  /** Returns the call's result, or the negated error number. */
  long call(Call call, long a, long b, long c, long d, long e) {
    try {
      while (true) {
        long result = CLibrary.syscall(call.number, a, b, c, d, e);
        if (result != -EINTR || call == Call.CLOSE) {
          return result;
        }
      }
    } finally {
      Reference.reachabilityFence(this);
    }
  }

  /** Describes the negative result of a call. */
  Failure failure(String operation, String path, long result) {
    int errno = (int) -result;
    return new Failure(
        "cannot " + operation + " " + Entry.quote(path) + ": " + CLibrary.describe(errno), errno);
  }

  /** System calls ignore Java's interrupts, so each loop over files or blocks must call this. */
  static void checkInterrupt() throws InterruptedIOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("the operation on the volume's files was cancelled");
    }
  }
}
