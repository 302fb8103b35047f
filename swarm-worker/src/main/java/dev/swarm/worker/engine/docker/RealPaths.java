package dev.swarm.worker.engine.docker;

import dev.swarm.host.NodeThreads;
import dev.swarm.host.Timeouts;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Resolves the symbolic links in host paths. A file server that hangs costs one thread and one wait
 * for each path, however often the path is asked for. Thread-safe.
 */
final class RealPaths {
  static final RealPaths OF_HOST = new RealPaths(RealPaths::lookUp);

  private static final long LOOKUP_SECONDS_MAX = 1;

  private final UnaryOperator<String> lookUp;

  /** The answer for each path whose lookup has not returned. */
  private final Map<String, CompletableFuture<String>> pending = new ConcurrentHashMap<>();

  RealPaths(UnaryOperator<String> lookUp) {
    this.lookUp = lookUp;
  }

  /** Returns the real path, or {@code path} if it is missing or its file system does not answer. */
  String resolve(String path) {
    CompletableFuture<String> answer = new CompletableFuture<>();
    CompletableFuture<String> earlier = pending.putIfAbsent(path, answer);
    if (earlier != null) {
      return earlier.join();
    }
    // A virtual thread would keep its carrier while the call hangs.
    NodeThreads.startPlatform(
        () -> {
          String real = lookUp.apply(path);
          pending.remove(path);
          answer.complete(real);
        });
    return Timeouts.completeAfter(answer, path, LOOKUP_SECONDS_MAX, TimeUnit.SECONDS).join();
  }

  private static String lookUp(String path) {
    try {
      return Path.of(path).toRealPath().toString();
    } catch (IOException | InvalidPathException e) {
      return path;
    }
  }
}
