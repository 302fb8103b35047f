package dev.swarm.worker.driver.docker;

import dev.swarm.core.api.Clock;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.SystemClock;
import dev.swarm.host.Timeouts;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Resolves the symbolic links in host paths for one survey of the containers. A file server that
 * hangs costs one thread for each path, and delays only the first surveys.
 */
final class RealPaths {
  private record Lookup(long beganNanos, CompletableFuture<String> result) {}

  /** The lookups of all surveys that have not returned, by path. */
  private static final Map<String, Lookup> PENDING = new ConcurrentHashMap<>();

  private final Clock clock = new SystemClock();
  private final long limitNanos;
  private final UnaryOperator<String> lookUp;
  private final Map<String, String> resolved = new HashMap<>();
  private long waitedNanos;

  /** Creates a survey that waits for {@code limit} in all. */
  RealPaths(Duration limit) {
    this(limit, RealPaths::lookUp);
  }

  RealPaths(Duration limit, UnaryOperator<String> lookUp) {
    this.limitNanos = limit.toNanos();
    this.lookUp = lookUp;
  }

  /** Returns the real path, or {@code path} if it is missing or its file system does not answer. */
  String resolve(String path) {
    return resolved.computeIfAbsent(path, this::await);
  }

  private String await(String path) {
    long began = clock.nanoTime();
    Lookup lookup = begin(path, began);
    long left = limitNanos - Math.max(waitedNanos, began - lookup.beganNanos());
    String real =
        Timeouts.completeAfter(lookup.result().copy(), path, left, TimeUnit.NANOSECONDS).join();
    waitedNanos += clock.nanoTime() - began;
    return real;
  }

  private Lookup begin(String path, long nowNanos) {
    Lookup lookup = new Lookup(nowNanos, new CompletableFuture<>());
    Lookup earlier = PENDING.putIfAbsent(path, lookup);
    if (earlier != null) {
      return earlier;
    }
    // A virtual thread would keep its carrier while the call hangs.
    NodeThreads.startPlatform(() -> {
      String real = lookUp.apply(path);
      PENDING.remove(path);
      lookup.result().complete(real);
    });
    return lookup;
  }

  private static String lookUp(String path) {
    try {
      return Path.of(path).toRealPath().toString();
    } catch (IOException | InvalidPathException e) {
      return path;
    }
  }
}
