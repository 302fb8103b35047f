package dev.swarm.cli.e2e.failpoint;

import dev.swarm.host.NodeThreads;
import dev.swarm.node.SwarmNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** One run of a machine's node, from its start until it crashes. */
final class Boot {
  private static final InheritableThreadLocal<Boot> OF_THREAD = new InheritableThreadLocal<>();
  private static final Map<Path, Boot> BY_DIRECTORY = new ConcurrentHashMap<>();

  final Machine machine;
  private final CompletableFuture<SwarmNode> node = new CompletableFuture<>();
  private final CompletableFuture<Void> crashed = new CompletableFuture<>();

  Boot(Machine machine) {
    this.machine = machine;
  }

  static Optional<Boot> ofThisThread() {
    return Optional.ofNullable(OF_THREAD.get());
  }

  static Optional<Boot> owning(Path file) {
    return BY_DIRECTORY.entrySet().stream()
        .filter(entry -> file.startsWith(entry.getKey()))
        .map(Map.Entry::getValue)
        .findAny();
  }

  void start(SwarmNode.Builder builder) {
    BY_DIRECTORY.put(machine.directory, this);
    onOwnThread(() -> {
      try {
        node.complete(builder.open());
        node.join().resume();
      } catch (IOException e) {
        node.completeExceptionally(e);
        throw new UncheckedIOException(e);
      }
    });
  }

  /** Returns empty before the start and after a crash. */
  Optional<SwarmNode> node() {
    return hasCrashed() ? Optional.empty() : Optional.ofNullable(node.getNow(null));
  }

  /** Runs {@code work} so that its threads belong to this node. Returns early after a crash. */
  void onOwnThread(Runnable work) {
    CompletableFuture<Void> done =
        CompletableFuture.runAsync(
            () -> {
              OF_THREAD.set(this);
              work.run();
            },
            NodeThreads::start);
    try {
      CompletableFuture.anyOf(done, crashed).join();
    } catch (CompletionException e) {
      if (!hasCrashed()) {
        throw e;
      }
    }
  }

  boolean hasCrashed() {
    return crashed.isDone();
  }

  /** From now on, no message of this run arrives. Its threads continue until {@link #close}. */
  void crash() {
    crashed.complete(null);
  }

  void close() {
    node.join().close();
    BY_DIRECTORY.remove(machine.directory, this);
    Hooks.forget(this);
  }

  void reached(String write) {
    if (!hasCrashed()) {
      machine.swarm.failpoints.wrote(machine, write);
    }
  }

  void appending(LogEntryProto entry) {
    if (!hasCrashed()) {
      machine.swarm.failpoints.appending(machine, entry);
    }
  }
}
