package dev.swarm.cli.e2e.lab;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A program that forwards frames between two tap devices with a fixed delay, because not every
 * kernel has netem. Arguments: the two device names and the delay in milliseconds. The devices
 * disappear when it exits.
 */
@SuppressWarnings("restricted")
public final class FrameDelayer {
  private static final int READ_WRITE = 2;
  private static final long SET_INTERFACE = 0x400454caL;
  private static final short TAP_WITHOUT_HEADER = 0x1002;
  private static final int NAME_BYTES = 16;
  private static final int REQUEST_BYTES = 40;
  private static final int FRAME_BYTES_MAX = 2048;

  private static final FunctionDescriptor TRANSFER =
      FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
  private static final MethodHandle READ = function("read", TRANSFER);
  private static final MethodHandle WRITE = function("write", TRANSFER);
  private static final MethodHandle OPEN =
      function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle IOCTL =
      function("ioctl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS));

  private FrameDelayer() {}

  /** Runs until its standard input ends. */
  public static void main(String[] arguments) throws IOException {
    int one = tap(arguments[0]);
    int other = tap(arguments[1]);
    long delayMillis = Long.parseLong(arguments[2]);
    Thread.ofPlatform().start(() -> pass(one, other, delayMillis));
    Thread.ofPlatform().start(() -> pass(other, one, delayMillis));
    System.in.transferTo(OutputStream.nullOutputStream());
    System.exit(0);
  }

  private static int tap(String name) {
    Arena arena = Arena.global();
    int file = call(OPEN, arena.allocateFrom("/dev/net/tun"), READ_WRITE);
    MemorySegment request = arena.allocate(REQUEST_BYTES, Long.BYTES);
    request.setString(0, name);
    request.set(JAVA_SHORT, NAME_BYTES, TAP_WITHOUT_HEADER);
    if (call(IOCTL, file, SET_INTERFACE, request) < 0) {
      throw new IllegalStateException("this machine makes no tap device " + name);
    }
    return file;
  }

  private static void pass(int from, int to, long delayMillis) {
    try (ScheduledExecutorService later = Executors.newSingleThreadScheduledExecutor()) {
      while (true) {
        MemorySegment frame = Arena.ofAuto().allocate(FRAME_BYTES_MAX);
        long length = call(READ, from, frame, frame.byteSize());
        if (length < 0) {
          return;
        }
        var _ =
            later.schedule(
                () -> call(WRITE, to, frame, length), delayMillis, TimeUnit.MILLISECONDS);
      }
    }
  }

  private static MethodHandle function(String name, FunctionDescriptor shape) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), shape);
  }

  private static int call(MethodHandle function, Object... arguments) {
    try {
      return ((Number) function.invokeWithArguments(arguments)).intValue();
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
  }
}
