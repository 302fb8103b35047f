package dev.swarm.cli.e2e.failpoint;

import dev.swarm.host.NodeThreads;
import dev.swarm.node.LocalRole;
import dev.swarm.node.SwarmNode;
import dev.swarm.testing.FreePorts;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.SimpleEngine;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/** A host with a data directory and a loopback address, which can crash or be partitioned. */
final class Machine {
  final TrialSwarm swarm;
  final String name;
  final Path directory;
  private final Path image;
  private final List<String> addresses = new CopyOnWriteArrayList<>(List.of(FreePorts.address()));
  private final Engine engine = SimpleEngine.of("container", _ -> new CountDownLatch(1).await());
  private volatile Boot boot = new Boot(this);
  private volatile CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);
  private volatile boolean partitioned;
  private volatile String lastId = "";

  Machine(TrialSwarm swarm, String name, Path parent) {
    this.swarm = swarm;
    this.name = name;
    directory = parent.resolve(name);
    image = parent.resolve(name + ".image");
  }

  String address() {
    return addresses.getLast();
  }

  void addAddress() {
    addresses.add(FreePorts.address());
  }

  boolean hasAddress(String address) {
    return addresses.contains(address);
  }

  Boot boot() {
    return boot;
  }

  SwarmNode node() {
    return boot.node().orElseThrow(() -> new IllegalStateException(name + " is off"));
  }

  /** Returns the ID that the node has now, or had when it was last in a swarm. */
  String id() {
    boot.node()
        .map(node -> node.status().nodeId())
        .filter(id -> !id.isEmpty())
        .ifPresent(id -> lastId = id);
    return lastId;
  }

  boolean isOn() {
    return boot.node().isPresent();
  }

  boolean isPartitioned() {
    return partitioned;
  }

  boolean isConnected() {
    return isOn() && !partitioned;
  }

  LocalRole role() {
    return boot.node().map(SwarmNode::role).orElse(LocalRole.NONE);
  }

  boolean runsManager() {
    return boot.node().flatMap(SwarmNode::manager).isPresent();
  }

  /** Runs a command on this machine. Returns early if the machine crashes. */
  void run(Consumer<SwarmNode> command) {
    Boot running = boot;
    SwarmNode node = running.node().orElseThrow(() -> new IllegalStateException(name + " is off"));
    running.onOwnThread(() -> command.accept(node));
  }

  void start() {
    stopped.join();
    swarm.journal.add(name + " starts");
    Boot next = new Boot(this);
    boot = next;
    next.start(SwarmNode.builder(directory).hostname(name).listen(address()).engine(engine));
  }

  /**
   * Acts like SIGKILL: the next start finds the files as they are now, whatever the node's threads
   * write while they stop.
   */
  synchronized void crash() {
    Boot running = boot;
    if (running.hasCrashed()) {
      return;
    }
    swarm.journal.add(name + " crashes as node " + id());
    running.crash();
    DiskImage.take(directory, image);
    stopped =
        CompletableFuture.runAsync(
            () -> {
              swarm.endBrokenCalls();
              running.close();
              DiskImage.restore(image, directory);
            },
            NodeThreads::start);
  }

  /** Deletes a path in the data directory of a machine that is off. */
  void lose(String path) {
    stopped.join();
    DiskImage.delete(directory.resolve(path));
  }

  void setPartitioned(boolean now) {
    swarm.journal.add(name + (now ? " is partitioned" : " is connected again"));
    partitioned = now;
    if (!now) {
      swarm.endBrokenCalls();
    }
  }

  /** Call after {@link #crash}. */
  void discard() {
    lose("");
    engine.close();
  }

  @Override
  public String toString() {
    return name;
  }
}
