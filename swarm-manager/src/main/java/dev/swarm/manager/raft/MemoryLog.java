package dev.swarm.manager.raft;

import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.StateMachine;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * An in-memory Raft log with one voter, for benchmarks and embedded tests. It is always the leader
 * and stores nothing. State machine calls run on the given executor, which must run them serially
 * and in order. Pass {@code Runnable::run} to use the caller's thread.
 */
public final class MemoryLog implements ReplicatedLog {
  private static final long TERM = 1;

  private final Peer self;
  private final Executor executor;
  private volatile Optional<StateMachine> machine = Optional.empty();

  public MemoryLog(Peer self, Executor executor) {
    this.self = self;
    this.executor = executor;
  }

  @Override
  public void start(StateMachine machine) {
    if (this.machine.isPresent()) {
      throw new IllegalStateException("the Raft log can be started only once");
    }
    this.machine = Optional.of(machine);
    executor.execute(() -> machine.leadership(leadership()));
  }

  @Override
  public CompletionStage<Void> propose(byte[] entry) {
    if (entry.length > ENTRY_BYTES_MAX) {
      return CompletableFuture.failedFuture(
          new IllegalArgumentException(
              "a Raft entry must not exceed " + ENTRY_BYTES_MAX + " bytes"));
    }
    var done = new CompletableFuture<Void>();
    try {
      executor.execute(() -> commit(entry, done));
    } catch (RejectedExecutionException e) {
      done.completeExceptionally(
          new IOException(
              "this manager's Raft log is not running: the manager has not started or has"
                  + " shut down",
              e));
    }
    return done;
  }

  private void commit(byte[] entry, CompletableFuture<Void> done) {
    Optional<StateMachine> running = machine;
    if (running.isEmpty()) {
      done.completeExceptionally(
          new IOException(
              "this manager's Raft log is not running: the manager has not started or has"
                  + " shut down"));
      return;
    }
    try {
      running.get().committed(entry);
    } catch (RuntimeException | Error e) {
      done.completeExceptionally(e);
      throw e;
    }
    done.complete(null);
  }

  @Override
  public CompletionStage<Void> confirm() {
    return machine.isPresent()
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.failedFuture(
            new IOException(
                "this manager's Raft log is not running: the manager has not started or has"
                    + " shut down"));
  }

  @Override
  public Leadership leadership() {
    return machine.isPresent()
        ? new Leadership(self.id(), TERM, true)
        : new Leadership("", TERM, false);
  }

  @Override
  public List<Peer> peers() {
    return List.of(self);
  }

  @Override
  public boolean reachable(String peerId) {
    return peerId.equals(self.id());
  }

  @Override
  public CompletionStage<Void> addPeer(Peer peer) {
    return CompletableFuture.failedFuture(
        new IOException("an in-memory Raft log supports only one voter"));
  }

  @Override
  public CompletionStage<Void> removePeer(String peerId) {
    return CompletableFuture.failedFuture(
        new IOException("an in-memory Raft log supports only one voter"));
  }

  @Override
  public CompletionStage<Void> transferLeadership(String peerId) {
    return CompletableFuture.failedFuture(
        new IOException("there is no other manager to transfer leadership to"));
  }

  @Override
  public void close() {
    machine = Optional.empty();
  }
}
