package dev.swarm.manager;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.codec.EntryCodec;
import dev.swarm.host.ManagedPlugins;
import dev.swarm.host.NodeThreads;
import dev.swarm.host.tls.BorrowedThread;
import dev.swarm.manager.metrics.Measures;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the parts of a manager, and closes them in order: on request, after the manager's removal
 * from the Raft group, or after a fatal error. Thread-safe.
 */
final class ManagerLifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(Manager.class);
  private static final String CLOSED = "the manager has been shut down";
  private static final int HANDOVER_SECONDS_MAX = 3;

  private final ManagerComponents parts;
  private final Thread membershipCheck = ManagerThreads.newMembershipThread(this::keepMembership);
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final CompletableFuture<Void> entered = new CompletableFuture<>();
  private final Set<LocalAgentLink> links = ConcurrentHashMap.newKeySet();
  private final Set<CompletableFuture<Void>> waiters = ConcurrentHashMap.newKeySet();
  private final Object closing = new Object();
  private volatile @Nullable GrpcServers grpcServers;
  private volatile boolean closed;

  /**
   * Starts a manager.
   *
   * @param shared replaces the manager's own event loops; the caller closes it
   */
  ManagerLifecycle(
      ManagerOptions options,
      ManagerRaftLog log,
      Measures measures,
      ManagedPlugins plugins,
      Clock clock,
      SecureRandom random,
      Optional<EventLoop> shared)
      throws IOException {
    parts =
        new ManagerComponents(
            options,
            log,
            measures,
            plugins,
            clock,
            random,
            shared,
            this::caughtUp,
            this::stopAfterFatalError);
    try {
      start();
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private void start() throws IOException {
    GrpcServers servers = new RpcAssembly(parts).open();
    grpcServers = servers;
    parts.log.log().start(parts.measured.machine(parts.control.stateMachine()));
    acceptConnectionsWhenUseful(servers);
    parts.log.ended().whenComplete(this::logEnded);
    parts.log.onUnreachableCandidate(parts::relocate);
    membershipCheck.start();
    if (parts.log.isShared()) {
      var _ =
          parts
              .leadershipHandler
              .ready()
              .thenRunAsync(parts.lineage::store, parts.threads.blocking);
    }
    if (parts.measured.isOn()) {
      var _ = parts.leadershipHandler.ready().thenRun(parts.checkups.monitor()::start);
    }
  }

  /**
   * A sole manager accepts connections only when ready, because handshakes would slow the Raft log
   * replay and rejected agents would back off. A manager with peers accepts them immediately, for
   * the election.
   */
  private void acceptConnectionsWhenUseful(GrpcServers servers) {
    if (parts.log.isOnlyVoter()) {
      var _ = parts.leadershipHandler.ready().thenRun(servers::acceptConnections);
    } else {
      servers.acceptConnections();
    }
  }

  ManagerComponents parts() {
    return parts;
  }

  Optional<GrpcServers> servers() {
    return Optional.ofNullable(grpcServers);
  }

  CompletionStage<Void> entered() {
    return entered.minimalCompletionStage();
  }

  CompletionStage<Void> ended() {
    return ended.minimalCompletionStage();
  }

  /** Creates a link that closes with the manager. */
  AgentLink link(NodeId id) {
    String host = parts.options.advertise().host();
    LocalAgentLink link =
        new LocalAgentLink(
            id,
            host,
            parts.dispatcher,
            parts.broker,
            parts.execs,
            parts.volumes.transfers(),
            parts.images.storage(),
            links::remove);
    links.add(link);
    if (closed) {
      link.close(CLOSED);
    }
    return link;
  }

  /** Returns a copy of {@code stage} that fails if the manager closes first. */
  CompletionStage<Void> failingOnClose(CompletionStage<Void> stage) {
    CompletableFuture<Void> result = stage.toCompletableFuture().copy();
    waiters.add(result);
    if (closed) {
      result.completeExceptionally(closedException());
    }
    return result.whenComplete((_, error) -> waiters.remove(result));
  }

  private CompletionStage<Void> caughtUp() {
    GrpcServers open = grpcServers;
    return open == null ? CompletableFuture.completedFuture(null) : open.caughtUp();
  }

  private void keepMembership() {
    if (!parts.log.isShared()) {
      entered.complete(null);
      return;
    }
    try {
      parts.log.keepMembership(parts.membership.roles()::enter, () -> entered.complete(null));
      logEnded(null, null);
    } catch (IOException e) {
      LOG.debug("this manager is stopping, and no longer checks its Raft membership", e);
    }
  }

  private void logEnded(@Nullable Void end, @Nullable Throwable failure) {
    if (failure != null && !closed) {
      stopAfterFatalError(failure);
    } else if (!closed) {
      LOG.info("this manager was removed from the Raft group and is stopping");
      ended.complete(null);
      NodeThreads.start(this::close);
    }
  }

  private void stopAfterFatalError(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof EntryCodec.UnreadableEntryException || cause instanceof IOException) {
      LOG.error("this manager is stopping: {}", Reason.of(cause));
    } else {
      LOG.error(
          "this manager is stopping: a committed Raft entry could not be applied, or the JVM"
              + " failed. Restart the daemon; if the manager stops at the same entry again, report"
              + " a bug",
          failure);
    }
    parts.leadershipHandler.ready().completeExceptionally(failure);
    ended.completeExceptionally(failure);
    NodeThreads.start(this::close);
  }

  /** Transfers leadership before a graceful shutdown, so that followers need not time out. */
  private void transferLeadership() {
    if (!parts.leads() || parts.log.log().peers().size() < 2) {
      return;
    }
    try {
      parts
          .log
          .log()
          .transferLeadership("")
          .toCompletableFuture()
          .get(HANDOVER_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn(
          "cannot transfer leadership before shutdown; the remaining managers will elect a leader:"
              + " {}",
          Reason.of(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  static IllegalStateException closedException() {
    return new IllegalStateException(CLOSED);
  }

  void close() {
    synchronized (closing) {
      if (!ended.isDone() || !closed) {
        BorrowedThread.run(this::end);
      }
    }
  }

  private void end() {
    closed = true;
    parts.execs.close();
    transferLeadership();
    parts.volumes.stopMoves();
    parts.backups.close();
    parts.proxy.close();
    parts.images.close();
    parts.volumes.close();
    parts.leadershipHandler.close();
    links.forEach(link -> link.close(CLOSED));
    parts.dispatcher.close();
    parts.watch.close();
    parts.gate.close();
    parts.leader.close();
    parts.broker.close();
    GrpcServers open = grpcServers;
    if (open != null) {
      open.close();
    }
    parts.leader.close(); // a call that arrived during the shutdown may have connected again
    parts.localChannel.shutdownNow();
    parts.threads.stopPools();
    membershipCheck.interrupt();
    parts.log.close();
    parts.threads.closeLoops();
    waiters.forEach(waiter -> waiter.completeExceptionally(closedException()));
    parts.control.close(closedException());
    parts.stateConditionNotifier.close();
    parts.checkups.close(closedException());
    parts.leadershipHandler.ready().completeExceptionally(closedException());
    entered.completeExceptionally(closedException());
    ended.complete(null);
  }
}
