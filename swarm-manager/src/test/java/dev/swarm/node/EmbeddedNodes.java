package dev.swarm.node;

import dev.swarm.testing.FreePorts;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.api.UnavailableException;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.node.WorkerNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Starts real nodes on loopback ports, and closes them in reverse order. */
public final class EmbeddedNodes implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final Path directory;
  private final Map<String, String> addresses = new HashMap<>();
  private final Deque<Runnable> closers = new ArrayDeque<>();

  EmbeddedNodes(Path directory) {
    this.directory = directory;
  }

  Path dataDir(String name) {
    return directory.resolve(name);
  }

  /** The node's listen address; stable across restarts. */
  String address(String name) {
    return addresses.computeIfAbsent(name, key -> FreePorts.address());
  }

  Engine engine() {
    Engine engine = SimpleEngine.of("container", context -> new CountDownLatch(1).await());
    closers.push(engine::close);
    return engine;
  }

  SwarmNode.Builder builder(String name) {
    return SwarmNode.builder(dataDir(name)).hostname(name).listen(address(name)).engine(engine());
  }

  SwarmNode start(SwarmNode.Builder builder) throws IOException {
    SwarmNode node = builder.start();
    closers.push(node::close);
    return node;
  }

  SwarmNode start(String name) throws IOException {
    return start(builder(name));
  }

  SwarmNode initialized(String name) throws IOException {
    SwarmNode node = start(name);
    node.init(address(name));
    return node;
  }

  WorkerNode startWorker(String name, Engine engine) throws IOException {
    WorkerNode node = WorkerNode.builder(dataDir(name)).hostname(name).engine(engine).start();
    closers.push(node::close);
    return node;
  }

  /** Runs a join, and waits for it if it continues in the background on a slow machine. */
  static void join(Runnable join, Supplier<LocalNodeStatus> status) {
    try {
      join.run();
    } catch (UnavailableException slow) {
      await("the node has joined", () -> status.get().state() == LocalNodeStatus.State.ACTIVE);
    }
  }

  public static void await(String description, Callable<Boolean> condition) {
    long start = System.nanoTime();
    @Nullable Exception last = null;
    while (System.nanoTime() - start < TIMEOUT.toNanos()) {
      try {
        if (condition.call()) {
          return;
        }
      } catch (Exception e) {
        last = e;
      }
      LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
    }
    throw new AssertionError("timed out waiting until " + description, last);
  }

  /** A JVM that runs {@code main} without the library's optional dependencies. */
  static ProcessBuilder childJvm(Class<?> main, String... arguments) {
    String classPath =
        Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry ->
                !entry.matches(".*/(jetty|micrometer|spring|AmazonCorretto\\w+)-[^/]*\\.jar"))
            .collect(Collectors.joining(File.pathSeparator));
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", classPath, main.getName()));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectErrorStream(true);
  }

  @Override
  public void close() {
    while (!closers.isEmpty()) {
      closers.pop().run();
    }
  }
}
