package dev.swarm.manager.raft.members;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.control.node.RoleDecisions;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.loop.CommitListener;
import docker.swarmkit.v1.NodeRole;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Promotes and demotes nodes while this manager is the leader. A promoted node first gets the
 * manager role, so that it can renew its certificate and join the Raft group. A demoted node first
 * leaves the group, so that no voter lacks manager permissions. See {@code
 * docs/design/membership.md} for the invariants.
 *
 * <p>It also runs below the minimum feature level, because the removal of a demoted voter can give
 * the upgraded managers their majority.
 *
 * <p>A manager that gave up or died while joining is removed from the swarm.
 *
 * <p>Joins and demotions are serialized; otherwise a demoted node could stay a voter and count
 * against the quorum forever. Level-triggered: failures are retried. Runs on an event loop.
 */
public final class RoleKeeper implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(RoleKeeper.class);
  private static final Duration RETRY = Duration.ofSeconds(1);

  /** Counted from the node's last request to this leader. Allows for a restart of its host. */
  static final Duration JOIN_ABANDONED_AFTER = Duration.ofMinutes(5);

  private final ReplicatedLog log;
  private final Requests requests;
  private final EventLoop events;
  private final String self;
  private final Runnable membersChanged;
  private final Function<NodeId, CompletionStage<?>> mayLeave;
  private final Set<NodeId> toCheck = new TreeSet<>(); // on the event loop
  private final Deque<PendingJoin> entering = new ArrayDeque<>(); // on the event loop
  private final Map<NodeId, Cancellable> joinTimers = new HashMap<>(); // on the event loop
  private final Set<NodeId> abandoned = new HashSet<>(); // on the event loop
  private boolean busy; // on the event loop
  private volatile boolean leading;

  private record PendingJoin(Peer peer, CompletableFuture<Void> done) {}

  /**
   * Creates the role reconciler of manager {@code self}. {@code membersChanged} runs on the event
   * loop after the Raft voters change.
   */
  public RoleKeeper(
      ReplicatedLog log,
      Requests requests,
      EventLoop events,
      String self,
      Runnable membersChanged) {
    this(log, requests, events, self, membersChanged, CompletableFuture::completedFuture);
  }

  /** Creates a reconciler that keeps a voter for as long as {@code mayLeave} fails for it. */
  public RoleKeeper(
      ReplicatedLog log,
      Requests requests,
      EventLoop events,
      String self,
      Runnable membersChanged,
      Function<NodeId, CompletionStage<?>> mayLeave) {
    this.mayLeave = mayLeave;
    this.log = log;
    this.requests = requests;
    this.events = events;
    this.self = self;
    this.membersChanged = membersChanged;
  }

  @Override
  public void elected(boolean leads) {
    leading = leads;
    if (leads) {
      events.execute(() -> {
        requests.snapshot().nodes().stream()
            .filter(RoleDecisions::differs)
            .map(Node::id)
            .forEach(toCheck::add);
        requests.snapshot().nodes().stream()
            .filter(RoleDecisions::isUnfinishedJoin)
            .forEach(node -> awaitJoin(node.id()));
        // The previous leader may have added a voter and not finished its role change.
        log.peers().forEach(peer -> toCheck.add(new NodeId(peer.id())));
        startNext();
      });
    } else {
      events.execute(this::refuseEntering);
    }
  }

  /**
   * Queues a request to make {@code peer} a voter. Thread-safe.
   *
   * @return fails with a {@link Rejection.RejectedException} if the node is unknown, its current or
   *     desired role is not manager, or this manager is not the leader; otherwise like {@link
   *     ReplicatedLog#addPeer}
   */
  public CompletionStage<Void> enter(Peer peer) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    events.execute(() -> {
      entering.add(new PendingJoin(peer, done));
      startNext();
    });
    return done;
  }

  private void refuseEntering() {
    entering.forEach(one ->
        one.done.completeExceptionally(
            new RejectedException(
                new Rejection(Rejection.Kind.UNAVAILABLE, LeaderGate.NO_LEADER))));
    entering.clear();
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (!leading) {
      return;
    }
    deltas.stream()
        .flatMap(delta -> delta.nodes().stream())
        .filter(node -> node.before().isEmpty() && RoleDecisions.isUnfinishedJoin(node.latest()))
        .forEach(node -> events.execute(() -> awaitJoin(node.latest().id())));
    List<NodeId> changed =
        deltas.stream()
            .flatMap(delta -> delta.nodes().stream())
            .map(node -> node.latest())
            .filter(RoleDecisions::differs)
            .map(Node::id)
            .toList();
    if (!changed.isEmpty()) {
      events.execute(() -> {
        toCheck.addAll(changed);
        startNext();
      });
    }
  }

  @Override
  public void restored(Snapshot snapshot) {
    elected(leading);
  }

  /** Starts, or starts again, the time that a node has to finish its join. */
  private void awaitJoin(NodeId id) {
    abandoned.remove(id);
    Optional.ofNullable(joinTimers.remove(id)).ifPresent(Cancellable::cancel);
    if (isUnfinishedJoin(id)) {
      joinTimers.put(
          id,
          events.schedule(
              JOIN_ABANDONED_AFTER,
              () -> {
                joinTimers.remove(id);
                abandoned.add(id);
                toCheck.add(id);
                startNext();
              }));
    }
  }

  private boolean isUnfinishedJoin(NodeId id) {
    return requests.snapshot().nodes().find(id).filter(RoleDecisions::isUnfinishedJoin).isPresent();
  }

  /** Starts the next Raft membership change. Raft allows only one at a time. */
  private void startNext() {
    if (!leading) {
      refuseEntering();
      return;
    }
    while (!busy && !entering.isEmpty()) {
      addVoter(entering.remove());
    }
    while (leading && !busy && !toCheck.isEmpty()) {
      NodeId id = toCheck.iterator().next();
      toCheck.remove(id);
      Optional<CompletionStage<?>> change = change(id);
      if (change.isPresent()) {
        busy = true;
        change.get().whenComplete((done, failure) -> events.execute(() -> changed(id, failure)));
      }
    }
  }

  private void addVoter(PendingJoin one) {
    Optional<Rejection> refusal =
        RoleDecisions.refusalToEnter(requests.snapshot(), new NodeId(one.peer.id()));
    if (refusal.isPresent()) {
      one.done.completeExceptionally(new RejectedException(refusal.get()));
      return;
    }
    busy = true;
    log.addPeer(one.peer)
        .whenComplete((done, failure) ->
            events.execute(() -> {
              busy = false;
              NodeId id = new NodeId(one.peer.id());
              awaitJoin(id);
              if (!requests.snapshot().nodes().contains(id)) {
                toCheck.add(id); // it was removed meanwhile, and must not stay a voter
              }
              if (failure == null) {
                one.done.complete(null);
                membersChanged.run();
              } else {
                one.done.completeExceptionally(failure);
              }
              startNext();
            }));
  }

  /**
   * Starts the next step of a promotion or demotion: storing the role, removing the voter or
   * transferring leadership. Empty if none is needed.
   */
  private Optional<CompletionStage<?>> change(NodeId id) {
    return switch (RoleDecisions.next(
        requests.snapshot().nodes().find(id), votes(id), id.value().equals(self))) {
      case NOTHING -> removeIfAbandoned(id);
      case RECORD_MANAGER -> {
        LOG.info("setting the role of node {} to manager in the cluster state", id);
        yield Optional.of(requests.submit(RoleDecisions.record(id, NodeRole.MANAGER)));
      }
      case RECORD_WORKER -> Optional.of(recordWorker(id));
      case HAND_OVER -> {
        LOG.info(
            "this manager is being demoted: transferring leadership so that the new leader can"
                + " complete the demotion");
        yield Optional.of(log.transferLeadership(""));
      }
      case LEAVE_LOG_THEN_RECORD_WORKER ->
          Optional.of(
              mayLeave.apply(id).thenCompose(_ -> leave(id)).thenCompose(done -> recordWorker(id)));
      case LEAVE_LOG -> Optional.of(leave(id));
    };
  }

  private Optional<CompletionStage<?>> removeIfAbandoned(NodeId id) {
    if (!abandoned.contains(id) || votes(id) || !isUnfinishedJoin(id)) {
      abandoned.remove(id);
      return Optional.empty();
    }
    LOG.info("removing node {}, which did not finish joining as a manager", id);
    return Optional.of(
        requests
            .submit(NodeControl.removeUnfinishedJoin(id))
            .thenRun(() -> events.execute(() -> abandoned.remove(id))));
  }

  private CompletionStage<Boolean> recordWorker(NodeId id) {
    return requests.submit(RoleDecisions.record(id, NodeRole.WORKER));
  }

  private boolean votes(NodeId id) {
    return log.peers().stream().anyMatch(peer -> peer.id().equals(id.value()));
  }

  private CompletionStage<Void> leave(NodeId id) {
    LOG.info("removing manager {} from the Raft group", id);
    return log.removePeer(id.value()).thenRun(() -> events.execute(membersChanged));
  }

  private void changed(NodeId id, Throwable failure) {
    busy = false;
    if (failure != null && leading) {
      LOG.warn("cannot change the role of node {} yet, retrying: {}", id, Reason.of(failure));
      events.schedule(
          RETRY,
          () -> {
            toCheck.add(id);
            startNext();
          });
    }
    startNext();
  }
}
