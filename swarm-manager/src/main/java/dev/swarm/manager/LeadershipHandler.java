package dev.swarm.manager;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.ReplicatedLog.Leadership;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.control.node.ForceNewCluster;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.operation.backup.BackupControl;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.host.DurableFiles;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.manager.raft.RatisLog;
import dev.swarm.manager.raft.members.LeaderChannel;
import dev.swarm.manager.raft.members.LeaderGate;
import dev.swarm.manager.raft.members.LogVoters;
import dev.swarm.manager.rpc.api.HealthService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Starts and stops leader-only work when leadership changes. A new leader initializes the cluster
 * if necessary, then accepts requests. Each leadership change also retries the gRPC calls that are
 * waiting for a leader.
 */
final class LeadershipHandler implements CommitListener {
  private final Requests requests;
  private final ManagerOptions options;
  private final LogVoters voters;
  private final HealthService health;
  private final LeaderChannel leader;
  private final LeaderGate gate;
  private final EventLoop events;
  private final Supplier<CompletionStage<Void>> tokensRaised;
  private final Consumer<Throwable> errorHandler;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();

  /** Cleared once force-new-cluster is applied, so that managers added later are not demoted. */
  private volatile boolean forceNewClusterPending;

  private volatile boolean serves;
  private CountDownLatch nextChange = new CountDownLatch(1); // guarded by this
  private boolean leads; // guarded by this
  private volatile boolean closed;
  private volatile Runnable onFollowing = () -> {};
  private Optional<String> followed = Optional.empty(); // on the event loop

  /**
   * Creates a handler.
   *
   * @param events retries calls that wait for a leader
   * @param tokensRaised completes once no outdated fencing token can be handed out
   * @param errorHandler receives an unexpected failure to commit a cluster's initialization or
   *     {@code --force-new-cluster}
   */
  LeadershipHandler(
      Requests requests,
      ManagerOptions options,
      LogVoters voters,
      HealthService health,
      LeaderChannel leader,
      LeaderGate gate,
      EventLoop events,
      Supplier<CompletionStage<Void>> tokensRaised,
      Consumer<Throwable> errorHandler) {
    this.requests = requests;
    this.options = options;
    this.voters = voters;
    this.health = health;
    this.leader = leader;
    this.gate = gate;
    this.events = events;
    this.tokensRaised = tokensRaised;
    this.errorHandler = errorHandler;
    forceNewClusterPending = options.forceNewCluster();
    health.setServing("Control", false);
  }

  /** Returns whether this manager is the leader of an initialized cluster. Thread-safe. */
  boolean serves() {
    return serves;
  }

  private synchronized void setServes(boolean next) {
    boolean changes = serves != next || closed;
    serves = next;
    if (changes) {
      nextChange.countDown();
      nextChange = new CountDownLatch(1);
    }
  }

  /** Implements {@link Manager#awaitLeadershipChange}. */
  boolean awaitChange(boolean served, Duration limit) throws InterruptedException {
    CountDownLatch change;
    synchronized (this) {
      if (closed || serves != served) {
        return false;
      }
      change = nextChange;
    }
    var _ = change.await(limit.toNanos(), TimeUnit.NANOSECONDS);
    return true;
  }

  /** Completes once this manager is the leader, or is a voter that knows the leader. */
  CompletableFuture<Void> ready() {
    return ready;
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    checkReady();
  }

  @Override
  public void restored(Snapshot snapshot) {
    checkReady();
  }

  private void checkReady() {
    if (!ready.isDone()) {
      events.execute(this::readyIfFollowing);
    }
  }

  private void readyIfFollowing() {
    if (!closed
        && leader.leader().isPresent()
        && requests.snapshot().cluster().isPresent()
        && voters.votes(new NodeId(self()))) {
      ready.complete(null);
    }
  }

  private String self() {
    return options.identity().current().nodeId();
  }

  @Override
  public void leadership(Leadership now) {
    events.execute(this::leaderChanged);
  }

  private void leaderChanged() {
    if (!closed) {
      leader.leaderChanged(events);
      gate.retryPending();
      readyIfFollowing();
      Optional<String> known = serves ? Optional.of(self()) : leader.leader().map(Peer::id);
      if (known.isPresent() && !known.equals(followed)) {
        onFollowing.run();
      }
      followed = known;
    }
  }

  void onFollowing(Runnable listener) {
    onFollowing = listener;
  }

  @Override
  public void leading(boolean begins) {
    synchronized (this) {
      leads = begins;
      if (!begins) {
        setServes(false);
        health.setServing("Control", false);
        return;
      }
    }
    Optional<ClusterBootstrap> bootstrap = options.founding();
    // If other voters remain, an interrupted force-new-cluster did not take effect.
    if (forceNewClusterPending || (forcedMarker().isPresent() && voters.weighted().size() <= 1)) {
      submit(BackupControl.forking(ForceNewCluster.alone(self())));
    } else if (requests.snapshot().cluster().isPresent() || bootstrap.isEmpty()) {
      startServing();
    } else {
      submit((draft, context) -> Verdict.accept(bootstrap.get().changes(), snapshot -> snapshot));
    }
  }

  /**
   * Commits {@code first}, which initializes the cluster or forces a new one, and only then starts
   * accepting requests as the leader.
   */
  private void submit(Decision<Snapshot> first) {
    requests
        .submit(first)
        .whenComplete((done, failure) -> {
          if (failure == null) {
            startServing();
          } else if (!closed && !(failure instanceof RejectedException)) {
            errorHandler.accept(failure);
          }
        });
  }

  /** Exists until force-new-cluster is committed, so that a restart completes it. */
  private Optional<Path> forcedMarker() {
    return options
        .directory()
        .map(ManagerRaftLog::entries)
        .map(RatisLog::forcedMarker)
        .filter(Files::exists);
  }

  private void startServing() {
    try {
      Path marker = forcedMarker().orElse(null);
      if (marker != null && Files.deleteIfExists(marker)) {
        DurableFiles.force(marker.resolveSibling("."));
      }
    } catch (IOException e) {
      errorHandler.accept(e);
      return;
    }
    forceNewClusterPending = false;
    var _ = tokensRaised.get().thenRun(this::serve);
  }

  private void serve() {
    synchronized (this) {
      if (!leads || closed) {
        return; // leadership was lost during the first commit
      }
      setServes(true);
      health.setServing("Control", true);
    }
    ready.complete(null);
    events.execute(this::leaderChanged);
  }

  /** Stops accepting requests as the leader. */
  synchronized void close() {
    closed = true;
    setServes(false);
  }
}
