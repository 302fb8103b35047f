package dev.swarm.worker.network;

import dev.swarm.core.api.EventLoop;
import dev.swarm.worker.os.libc.CLibrary;
import java.io.IOException;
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
    int back = open(OWN);
    try {
      int target = open(namespace);
      try {
        check(CLibrary.call("setns", target, NETWORK), "enter network namespace", namespace);
      } finally {
        check(CLibrary.call("close", target), "close the network namespace file", namespace);
      }
      try {
        return opening.open();
      } finally {
        check(
            CLibrary.call("setns", back, NETWORK), "return to the daemon's network namespace", OWN);
      }
    } finally {
      check(CLibrary.call("close", back), "close the network namespace file", OWN);
    }
  }

  /**
   * Opens a socket in a network namespace on {@code loop}, and waits. Must not be called from that
   * loop.
   */
  public static <T extends AutoCloseable> T by(EventLoop loop, Path namespace, Opening<T> opening)
      throws IOException {
    CompletableFuture<T> opened = new CompletableFuture<>();
    loop.execute(() -> {
      try {
        opened.complete(in(namespace, opening));
      } catch (IOException e) {
        opened.completeExceptionally(e);
      }
    });
    try {
      return opened.get(OPENING_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      var _ = opened.thenAccept(NamespaceSockets::drop); // it may still open later
      throw new IOException("cannot open a socket in network namespace " + namespace, e);
    } catch (InterruptedException e) {
      var _ = opened.thenAccept(NamespaceSockets::drop);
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

  private static int open(Path path) throws IOException {
    int descriptor = CLibrary.call("open", path.toString(), READ_ONLY | CLOSE_ON_EXEC);
    check(descriptor, "open", path);
    return descriptor;
  }

  private static void check(int result, String operation, Path path) throws IOException {
    if (result < 0) {
      throw new IOException("cannot " + operation + " " + path + ": errno " + -result);
    }
  }
}
