package dev.swarm.manager.raft;

import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.manager.raft.RaftOptions.Start;
import dev.swarm.manager.raft.storage.DataKeys;
import dev.swarm.manager.raft.storage.KeyRing;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/** Test cluster of Raft replicas in one JVM, with in-process channels and real disks. */
final class RaftTestCluster implements AutoCloseable {
  static final String CLUSTER = "cluster-under-test";

  private final Path directory;
  private final DataKeys keys = DataKeys.create(new SecureRandom());
  private final Map<String, DataKeys> storedKeys = new ConcurrentHashMap<>();
  private final UnaryOperator<RaftOptions> tune;
  private final Map<String, Manager> running = new LinkedHashMap<>();
  private final VoteLatency voteLatency = new VoteLatency();
  private final Map<String, Integer> moves = new HashMap<>();

  RaftTestCluster(Path directory, UnaryOperator<RaftOptions> tune) {
    this.directory = directory;
    this.tune = tune;
  }

  record Manager(Peer peer, RatisLog log, RecordingStateMachine stateMachine, Server port) {
    void propose(String entry) {
      done(log.propose(bytes(entry)));
    }
  }

  /** Runs before a manager sends a piece of its snapshot. */
  volatile Runnable beforeSnapshotRead = () -> {};

  /** How many more batches of entries the managers receive. Heartbeats always arrive. */
  final AtomicInteger batchesLeft = new AtomicInteger(Integer.MAX_VALUE);

  private final class CallObserver implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      if (call.getMethodDescriptor().getFullMethodName().endsWith("/ReadSnapshot")) {
        beforeSnapshotRead.run();
      }
      if (call.getMethodDescriptor().getFullMethodName().endsWith("/AppendEntries")
          && batchesLeft.getAndDecrement() <= 0) {
        call.close(Status.UNAVAILABLE, new Metadata());
        return new ServerCall.Listener<>() {};
      }
      return next.startCall(call, headers);
    }
  }

  Path home(String id) {
    return directory.resolve(id);
  }

  Peer peer(String id) {
    String host = System.identityHashCode(this) + "-" + id + "-" + moves.getOrDefault(id, 0);
    return new Peer(id, host + ":2377");
  }

  /** Gives the manager a new address for its next start. */
  void move(String id) {
    moves.merge(id, 1, Integer::sum);
  }

  /** Returns the keys that a manager would load at its next start. */
  DataKeys storedKeys(String id) {
    return storedKeys.getOrDefault(id, keys);
  }

  /** Returns keys that are never written. */
  static KeyRing inMemory(DataKeys keys) {
    return new KeyRing(keys, _ -> {}, new SecureRandom());
  }

  RatisLog log(String id, Start start) {
    // With shorter election timeouts than the daemon's, a busy machine deposes the leader.
    RaftOptions options = RaftOptions.of(home(id), CLUSTER, peer(id), start);
    return new RatisLog(
        tune.apply(options),
        new KeyRing(storedKeys(id), next -> storedKeys.put(id, next), new SecureRandom()),
        this::dial);
  }

  Manager start(String id, Start start) throws IOException {
    RatisLog log = log(id, start);
    Server port =
        InProcessServerBuilder.forName(peer(id).address())
            .addService(log.service())
            .intercept(new CallObserver())
            .build()
            .start();
    var manager = new Manager(peer(id), log, new RecordingStateMachine(), port);
    try {
      log.start(manager.stateMachine());
    } catch (IOException e) {
      port.shutdownNow();
      log.close();
      throw e;
    }
    running.put(id, manager);
    return manager;
  }

  Manager bootstrap(String id) throws IOException {
    Manager manager = start(id, Start.NEW_CLUSTER);
    manager.stateMachine().awaitLeading();
    return manager;
  }

  Manager join(String id) throws IOException {
    Manager manager = start(id, Start.JOIN);
    done(leader().log().addPeer(manager.peer()));
    return manager;
  }

  Manager leader() {
    List<Manager> leading = new ArrayList<>();
    for (int tries = 0; tries < 600 && leading.isEmpty(); tries++) {
      for (Manager manager : running.values()) {
        synchronized (manager.stateMachine()) {
          if (manager.log().leadership().self()) {
            leading.add(manager);
          } else {
            waitALittle(manager.stateMachine());
          }
        }
      }
    }
    if (leading.isEmpty()) {
      throw new AssertionError("nobody leads");
    }
    return leading.getLast();
  }

  void stop(String id) {
    Manager manager = Optional.ofNullable(running.remove(id)).orElseThrow();
    manager.port().shutdownNow();
    manager.log().close();
  }

  void makeUnreachable(String id) {
    Optional.ofNullable(running.get(id)).orElseThrow().port().shutdownNow();
  }

  void delayVotes(int millis) {
    voteLatency.set(millis);
  }

  private ManagedChannel dial(Peer peer) {
    return InProcessChannelBuilder.forName(peer.address()).intercept(voteLatency).build();
  }

  @Override
  public void close() {
    // Each log takes up to a second to release its files, so let those waits overlap.
    running.values().forEach(manager -> manager.port().shutdownNow());
    running.values().forEach(manager -> manager.log().stop());
    List.copyOf(running.keySet()).forEach(this::stop);
  }

  /** Copies a running manager's newest complete snapshot to a stopped manager. */
  void copySnapshot(String from, String to) throws IOException {
    Path newest = awaitSnapshot(from);
    try {
      Files.copy(newest, home(to).resolve("snapshots").resolve(newest.getFileName()));
    } catch (NoSuchFileException e) {
      if (Files.exists(newest)) {
        throw e;
      }
      copySnapshot(from, to); // A newer snapshot has replaced it.
    }
  }

  /**
   * Returns the newest complete snapshot. Snapshots are written in the background, and stopping a
   * manager abandons the write.
   */
  Path awaitSnapshot(String id) throws IOException {
    for (int tries = 0; tries < 600; tries++) {
      try (var files = Files.list(home(id).resolve("snapshots"))) {
        var newest =
            files
                .filter(file -> file.getFileName().toString().matches("snapshot-.*[0-9a-f]"))
                .max(Path::compareTo);
        if (newest.isPresent()) {
          return newest.get();
        }
      }
      waitALittle(this);
    }
    throw new AssertionError("no snapshot");
  }

  /** Waits up to 50 ms, or until {@code monitor} is notified. */
  @SuppressWarnings("WaitNotInLoop") // the caller loops
  static void waitALittle(Object monitor) {
    synchronized (monitor) {
      try {
        monitor.wait(50);
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static void done(CompletionStage<Void> stage) {
    Throwable failure = outcome(stage);
    if (failure != null) {
      throw new AssertionError("failed: " + failure, failure);
    }
  }

  static Throwable failure(CompletionStage<Void> stage) {
    Throwable failure = outcome(stage);
    if (failure == null) {
      throw new AssertionError("succeeded");
    }
    return failure;
  }

  private static @org.jspecify.annotations.Nullable Throwable outcome(CompletionStage<Void> stage) {
    try {
      stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
      return null;
    } catch (ExecutionException e) {
      return e.getCause();
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError("no outcome at all", e);
    }
  }
}
