package dev.swarm.worker.os.libc;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The C library of 64-bit Linux. Thread-safe. A call that fails returns the negated errno.
 *
 * <p>On that platform, integers and pointers travel alike and a function ignores surplus arguments,
 * so one method handle serves all functions.
 */
@SuppressWarnings("restricted")
public final class CLibrary {
  private static final int ARGUMENTS = 7;
  private static final MemoryLayout STATE = Linker.Option.captureStateLayout();
  private static final Map<String, MemorySegment> FUNCTIONS = new ConcurrentHashMap<>();

  /** Linked at the first call, which is after the caller's check of the platform. */
  private static final class Downcall {
    static final long ERRNO = STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));
    static final MethodHandle HANDLE =
        Linker.nativeLinker()
            .downcallHandle(
                FunctionDescriptor.of(
                    JAVA_LONG,
                    Collections.nCopies(ARGUMENTS, JAVA_LONG).toArray(MemoryLayout[]::new)),
                Linker.Option.captureCallState("errno"),
                Linker.Option.firstVariadicArg(1));
  }

  private CLibrary() {}

  /**
   * Calls a function whose result fits an {@code int}.
   *
   * @param arguments at most seven: a {@code Number}, a {@code String}, or a {@code byte[]} that
   *     the function may read and write
   */
  public static int call(String function, Object... arguments) {
    try (Arena arena = Arena.ofConfined()) {
      long[] values = new long[ARGUMENTS];
      MemorySegment[] copies = new MemorySegment[arguments.length];
      for (int i = 0; i < arguments.length; i++) {
        values[i] =
            switch (arguments[i]) {
              case Number number -> number.longValue();
              case String text -> arena.allocateFrom(text).address();
              case byte[] bytes -> {
                copies[i] = arena.allocate(bytes.length, Long.BYTES);
                yield copies[i].copyFrom(MemorySegment.ofArray(bytes)).address();
              }
              default -> throw new IllegalArgumentException(Arrays.toString(arguments));
            };
      }
      MemorySegment state = arena.allocate(STATE);
      int result = (int) invoke(function, state, values);
      for (int i = 0; i < arguments.length; i++) {
        if (arguments[i] instanceof byte[] bytes) {
          MemorySegment.copy(copies[i], JAVA_BYTE, 0, bytes, 0, bytes.length);
        }
      }
      return result == -1 ? -state.get(JAVA_INT, Downcall.ERRNO) : result;
    }
  }

  /** Makes a system call. Pointers must come from {@link #address}. */
  public static long syscall(long number, long a, long b, long c, long d, long e) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(STATE);
      long result = invoke("syscall", state, number, a, b, c, d, e, 0);
      return result == -1 ? -state.get(JAVA_INT, Downcall.ERRNO) : result;
    }
  }

  public static long address(ByteBuffer direct) {
    return MemorySegment.ofBuffer(direct).address();
  }

  /** Returns the message of {@code strerror}. */
  public static String describe(int errno) {
    try (Arena arena = Arena.ofConfined()) {
      long text = invoke("strerror", arena.allocate(STATE), errno, 0, 0, 0, 0, 0, 0);
      return MemorySegment.ofAddress(text).reinterpret(1024).getString(0);
    }
  }

  private static long invoke(String name, MemorySegment state, long... a) {
    MemorySegment function =
        FUNCTIONS.computeIfAbsent(
            name, _ -> Linker.nativeLinker().defaultLookup().findOrThrow(name));
    try {
      return (long)
          Downcall.HANDLE.invokeExact(function, state, a[0], a[1], a[2], a[3], a[4], a[5], a[6]);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call the C library's function " + name, e);
    }
  }
}
