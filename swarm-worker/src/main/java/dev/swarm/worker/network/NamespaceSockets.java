package dev.swarm.worker.network;

import dev.swarm.core.port.EventLoop;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens sockets in other network namespaces. A socket stays in the namespace in which it was
 * created, and any thread may use it afterwards.
 */
public final class NamespaceSockets {
  private static final Logger LOG = LoggerFactory.getLogger(NamespaceSockets.class);
  private static final int OPENING_SECONDS = 2;
  private static final int READ_ONLY = 0;
  private static final int CLOSE_ON_EXEC = 0x80000;
  private static final int NETWORK = 0x40000000;
  private static final Path OWN = Path.of("/proc/thread-self/ns/net");

  static {
    // The JDK opens a permanent socket with its first channel. In another namespace, that socket
    // would keep the namespace and its VXLAN device alive after the network is removed.
    try {
      DatagramChannel.open().close();
    } catch (IOException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private static final Linker LINKER = Linker.nativeLinker();
  private static final MemoryLayout STATE = Linker.Option.captureStateLayout();
  private static final long ERRNO =
      STATE.byteOffset(MemoryLayout.PathElement.groupElement("errno"));
  private static final MethodHandle OPEN =
      function(
          "open",
          FunctionDescriptor.of(
              ValueLayout.JAVA_INT,
              ValueLayout.ADDRESS,
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_INT),
          Linker.Option.firstVariadicArg(2));
  private static final MethodHandle SETNS =
      function(
          "setns",
          FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
  private static final MethodHandle CLOSE =
      function("close", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

  private NamespaceSockets() {}

  public interface Opening<T> {
    T open() throws IOException;
  }

  /**
   * Runs {@code opening} with the calling thread switched into a namespace. Use a dedicated
   * platform thread.
   */
  public static <T> T in(Path namespace, Opening<T> opening) throws IOException {
    if (Thread.currentThread().isVirtual()) {
      throw new IllegalStateException("a virtual thread cannot enter a network namespace");
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(STATE);
      int back = open(OWN, arena, state);
      try {
        int there = open(namespace, arena, state);
        try {
          call(SETNS, state, "cannot enter network namespace " + namespace, there, NETWORK);
        } finally {
          call(CLOSE, state, "cannot close the network namespace file " + namespace, there);
        }
        try {
          return opening.open();
        } finally {
          call(
              SETNS,
              state,
              "cannot return to the daemon's network namespace " + OWN,
              back,
              NETWORK);
        }
      } finally {
        call(CLOSE, state, "cannot close the network namespace file " + OWN, back);
      }
    }
  }

  /**
   * Opens a socket in a network namespace on {@code loop}, and waits. Must not be called from that
   * loop.
   */
  public static <T extends AutoCloseable> T by(EventLoop loop, Path namespace, Opening<T> opening)
      throws IOException {
    CompletableFuture<T> opened = new CompletableFuture<>();
    loop.execute(
        () -> {
          try {
            opened.complete(in(namespace, opening));
          } catch (IOException e) {
            opened.completeExceptionally(e);
          }
        });
    try {
      return opened.get(OPENING_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      var unused = opened.thenAccept(NamespaceSockets::drop); // it may still open later
      throw new IOException("cannot open a socket in network namespace " + namespace, e);
    } catch (InterruptedException e) {
      var unused = opened.thenAccept(NamespaceSockets::drop);
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  private static void drop(AutoCloseable socket) {
    try {
      socket.close();
    } catch (Exception e) {
      LOG.debug(
          "cannot close a DNS socket that finished opening after the daemon stopped waiting for the"
              + " socket",
          e);
    }
  }

  /** Whether a namespace is mounted at {@code path} in the daemon's mount namespace. */
  public static boolean isNamespace(Path path) {
    try {
      return Files.getAttribute(path, "unix:dev")
          .equals(Files.getAttribute(Path.of("/proc/self/ns/net"), "unix:dev"));
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns a key for the namespace at this path. The key changes if the namespace is replaced. */
  public static Object identity(Path namespace) throws IOException {
    return Files.readAttributes(namespace, BasicFileAttributes.class).fileKey();
  }

  private static int open(Path path, Arena arena, MemorySegment state) throws IOException {
    return call(
        OPEN,
        state,
        "cannot open " + path,
        arena.allocateFrom(path.toString()),
        READ_ONLY | CLOSE_ON_EXEC,
        0);
  }

  private static int call(
      MethodHandle function, MemorySegment state, String failure, Object... arguments)
      throws IOException {
    Object[] all = new Object[arguments.length + 1];
    all[0] = state;
    System.arraycopy(arguments, 0, all, 1, arguments.length);
    int result;
    try {
      result = (int) function.invokeWithArguments(all);
    } catch (Throwable e) {
      throw new IllegalStateException(e);
    }
    if (result < 0) {
      throw new IOException(failure + ": errno " + state.get(ValueLayout.JAVA_INT, ERRNO));
    }
    return result;
  }

  @SuppressWarnings("restricted")
  private static MethodHandle function(
      String name, FunctionDescriptor type, Linker.Option... options) {
    Linker.Option[] all = new Linker.Option[options.length + 1];
    all[0] = Linker.Option.captureCallState("errno");
    System.arraycopy(options, 0, all, 1, options.length);
    return LINKER.downcallHandle(LINKER.defaultLookup().findOrThrow(name), type, all);
  }
}
