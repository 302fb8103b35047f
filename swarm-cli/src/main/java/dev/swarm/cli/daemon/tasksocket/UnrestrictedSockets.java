package dev.swarm.cli.daemon.tasksocket;

import dev.swarm.core.base.io.Reason;
import dev.swarm.worker.engine.EngineException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** The sockets on this host that a task with a read-only socket must not reach. Thread-safe. */
public final class UnrestrictedSockets {
  private static final long LOOKUP_MILLIS_MAX = 500;

  private final List<Path> sockets;
  private final Executor lookups;
  private final Map<String, CompletableFuture<Boolean>> pending = new ConcurrentHashMap<>();

  /** {@code lookups} accesses the file system, which can block on a network mount. */
  public UnrestrictedSockets(List<Path> sockets, Executor lookups) {
    this.sockets = List.copyOf(sockets);
    this.lookups = lookups;
  }

  /**
   * Whether {@code source} is one of the sockets or a directory above one, under any name.
   *
   * @throws IOException if the answer is not known yet
   */
  boolean areReachedThrough(String source) throws IOException {
    // A retry waits for the same lookup, so that blocked threads do not accumulate.
    CompletableFuture<Boolean> lookup =
        pending.computeIfAbsent(
            source, _ -> CompletableFuture.supplyAsync(() -> reaches(Path.of(source)), lookups));
    try {
      return lookup.get(LOOKUP_MILLIS_MAX, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new IOException("the file system of " + source + " does not respond", e);
    } catch (ExecutionException e) {
      throw new EngineException(
          "cannot check the mount of %s: %s".formatted(source, Reason.of(e)), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the daemon is stopping");
    } finally {
      if (lookup.isDone()) {
        pending.remove(source, lookup);
      }
    }
  }

  private boolean reaches(Path source) {
    try {
      // The engine removes ".." from a bind mount's source before the kernel follows any links.
      for (Path mounted : Stream.of(source, source.normalize()).filter(Files::exists).toList()) {
        for (Path socket : sockets.stream().filter(Files::exists).toList()) {
          for (Path at = socket.toRealPath(); at != null; at = at.getParent()) {
            if (Files.isSameFile(mounted, at)) {
              return true;
            }
          }
        }
      }
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
