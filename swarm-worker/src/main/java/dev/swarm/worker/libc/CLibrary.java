package dev.swarm.worker.libc;

import java.io.IOException;
import java.nio.ByteBuffer;

/** The C library of 64-bit Linux. Thread-safe. A call that fails returns the negated errno. */
public interface CLibrary {
  /**
   * Returns the C library.
   *
   * @param operation what needs the library, such as "access a volume's files"
   * @throws IOException if the JVM is older than Java 25
   */
  static CLibrary require(String operation) throws IOException {
    return CLibraryLoader.LIBRARY.orElseThrow(
        () ->
            new IOException(
                "cannot %s: this needs Java 25 or later, but the node runs on Java %d"
                    .formatted(operation, Runtime.version().feature())));
  }

  /**
   * Calls a function whose result fits an {@code int}.
   *
   * @param arguments at most seven: a {@code Number}, a {@code String}, or a {@code byte[]} that
   *     the function may read and write
   */
  int call(String function, Object... arguments);

  /** Makes a system call. Pointers must come from {@link #address}. */
  long syscall(long number, long a, long b, long c, long d, long e);

  long address(ByteBuffer direct);

  /** Returns the message of {@code strerror}. */
  String describe(int errno);
}
