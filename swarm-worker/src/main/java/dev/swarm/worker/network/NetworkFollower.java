package dev.swarm.worker.network;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.SessionError;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkChange;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkNode;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.SuspectedTasks;
import dev.swarm.core.network.view.Tombstones;
import dev.swarm.core.network.view.UpdateReader;
import dev.swarm.core.network.view.ViewChange;
import dev.swarm.v1.NetworkUpdate;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Configures this node's overlay networks from the managers' updates. It lets callers wait until a
 * starting task has its endpoints, or until a stopping task is removed from load balancing. While
 * no manager is reachable, the networks remain, but gossip, probes and local task exits can change
 * their endpoints. Used only from the worker's event loop.
 */
public final class NetworkFollower {
  /** The maximum time that a task's stop waits for its removal from load balancing. */
  static final Duration WITHDRAWN_WITHIN = Duration.ofSeconds(2);

  /** The interval at which a task that waits for its networks reports the reason. */
  static final Duration WAIT_REPORT_INTERVAL = Duration.ofSeconds(2);

  /** How long a task on a Down node keeps its endpoint; see {@link SuspectedTasks}. */
  static final Duration SUSPECTED_FOR = Duration.ofSeconds(30);

  private final DataPlane plane;
  private final SuspectedTasks suspects;
  private final EventLoop loop;
  private final Optional<GossipMerger> gossipMerger;
  private final Optional<DeadPeerMonitor> peers;
  private final BiConsumer<String, String> explain;
  private final Map<String, WaitingTask> waiting = new TreeMap<>();
  private final Map<String, CompletableFuture<Void>> stopping = new HashMap<>();
  private final Set<TaskId> ended = new HashSet<>();
  private UpdateReader reader = new UpdateReader();
  private boolean fresh = true;
  private boolean closed;
  private NetworkView managerView;
  private NetworkView applied;
  private long asked;
  private long done;
  private LongConsumer acknowledge = index -> {};

  private record WaitingTask(Task task, CompletableFuture<Void> placed) {}

  /**
   * Creates a follower that starts from the data plane's saved state.
   *
   * @param hearsay absent if the node does not gossip
   * @param explain receives a task's ID and the reason why it is still waiting
   */
  public NetworkFollower(
      DataPlane plane,
      Optional<Hearsay> hearsay,
      Supplier<String> nodeId,
      EventLoop loop,
      BiConsumer<String, String> explain) {
    this.plane = plane;
    this.loop = loop;
    this.explain = explain;
    NetworkView saved = plane.wanted();
    managerView = Tombstones.removedFrom(saved);
    suspects = new SuspectedTasks(managerView);
    peers =
        plane
            .probe()
            .map(probe ->
                new DeadPeerMonitor(probe, loop, nodeId, saved, () -> follow(managerView)));
    applied = NetworkView.EMPTY;
    gossipMerger =
        hearsay.map(others -> new GossipMerger(others, loop, nodeId, () -> follow(managerView)));
    follow(managerView);
  }

  /**
   * Starts a new update stream from a manager, which begins with the full state.
   *
   * @param nowApplied acknowledges to that manager each Raft index that the data plane has applied
   */
  public void begin(LongConsumer nowApplied) {
    reader = new UpdateReader();
    fresh = true;
    acknowledge = nowApplied;
    peers.ifPresent(DeadPeerMonitor::connected);
  }

  public void disconnected() {
    end();
    peers.ifPresent(DeadPeerMonitor::disconnected);
  }

  public void end() {
    acknowledge = index -> {};
    gossipMerger.ifPresent(GossipMerger::onManagerLost);
  }

  public void close() {
    closed = true;
    gossipMerger.ifPresent(GossipMerger::close);
    peers.ifPresent(DeadPeerMonitor::close);
  }

  /** Handles an update from the manager, and returns an error if it is invalid. */
  public Optional<SessionError> apply(NetworkUpdate message) {
    Optional<ViewChange> change;
    try {
      change = reader.take(message, fresh ? NetworkView.EMPTY : managerView);
    } catch (IllegalArgumentException e) {
      return Optional.of(
          SessionError.other("invalid network update from the manager: " + e.getMessage()));
    }
    change.ifPresent(this::accept);
    return Optional.empty();
  }

  private void accept(ViewChange change) {
    managerView = fresh ? rebuild(change) : managerView.apply(change);
    fresh = false;
    gossipMerger.ifPresent(gossip -> gossip.onManagerUpdate(managerView));
    ended.removeIf(task -> !isKnown(managerView, task));
    follow(managerView);
  }

  private NetworkView rebuild(ViewChange change) {
    return likeBefore(new NetworkView(0, new TreeMap<>()).apply(change));
  }

  /**
   * Returns a copy of the view that reuses unchanged objects from the previous view, to speed up
   * comparisons.
   */
  private NetworkView likeBefore(NetworkView whole) {
    SortedMap<String, NetworkState> next = new TreeMap<>(whole.networks());
    next.replaceAll((id, state) -> {
      NetworkState known = managerView.networks().get(id);
      return known == null ? state : known.apply(NetworkChange.between(known, state));
    });
    return new NetworkView(whole.index(), next);
  }

  public List<String> hostNetworks() {
    return plane.hostNetworks();
  }

  DataPlane plane() {
    return plane;
  }

  NetworkView managerView() {
    return managerView;
  }

  /** Replaces the state of all this node's networks with one built from gossip. */
  void accept(NetworkView whole) {
    NetworkView next = likeBefore(whole);
    if (!next.equals(managerView)) {
      managerView = next;
      ended.removeIf(task -> !isKnown(managerView, task));
      follow(managerView);
    }
  }

  private static boolean isKnown(NetworkView view, TaskId task) {
    return view.networks().values().stream().anyMatch(state -> state.endpoints().contains(task));
  }

  private void follow(NetworkView view) {
    suspects.update(view).ifPresent(this::giveUpLater);
    NetworkView usable = suspects.adjusted();
    NetworkView known =
        withoutEnded(
            gossipMerger.map(gossip -> gossip.merge(usable, plane.wanted())).orElse(usable));
    NetworkView wanted = peers.map(monitor -> monitor.adjust(known)).orElse(known);
    long mine = ++asked;
    var _ =
        plane
            .want(wanted)
            .whenComplete((_, error) -> {
              if (error == null) {
                loop.execute(() -> inPlace(mine, view));
              }
            });
  }

  private void giveUpLater(Runnable giveUp) {
    loop.schedule(
        SUSPECTED_FOR,
        () -> {
          if (!closed) {
            giveUp.run();
            follow(managerView);
          }
        });
  }

  /** Excludes local tasks that have ended, without waiting for the managers to learn of it. */
  private NetworkView withoutEnded(NetworkView view) {
    if (ended.isEmpty()) {
      return view;
    }
    SortedMap<String, NetworkState> next = new TreeMap<>(view.networks());
    next.replaceAll((key, state) -> state.withSilent(ended));
    return new NetworkView(view.index(), next);
  }

  private void inPlace(long which, NetworkView view) {
    if (which < done) {
      return;
    }
    done = which;
    applied = view;
    acknowledge.accept(view.index());
    for (WaitingTask each : List.copyOf(waiting.values())) {
      if (Places.missing(each.task(), applied).isEmpty()) {
        waiting.remove(each.task().getId());
        each.placed().complete(null);
      }
    }
  }

  /** Returns a stage that completes when the task's endpoints have been applied on this node. */
  public CompletionStage<Void> placed(Task task) {
    if (Places.missing(task, applied).isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    WaitingTask mine = new WaitingTask(task, new CompletableFuture<>());
    WaitingTask before = waiting.put(task.getId(), mine);
    if (before != null) {
      before.placed().cancel(false);
    }
    loop.schedule(WAIT_REPORT_INTERVAL, () -> explain(mine));
    return mine.placed();
  }

  /** Returns this node's applied addresses on the task's networks: the task's DNS servers. */
  List<Ipv4> nodeAddresses(Task task) {
    return Places.of(task).stream()
        .flatMap(attachment -> Places.nodeAddress(applied, task, attachment).stream())
        .toList();
  }

  private void explain(WaitingTask mine) {
    if (waiting.get(mine.task().getId()) != mine) {
      return;
    }
    Places.missing(mine.task(), applied)
        .ifPresent(network -> {
          String problem = plane.problem();
          explain.accept(
              mine.task().getId(),
              TaskPhrase.AWAITS_NETWORK.text(network) + (problem.isEmpty() ? "" : ": " + problem));
        });
    loop.schedule(WAIT_REPORT_INTERVAL, () -> explain(mine));
  }

  /** Cancels a task's wait for its networks. */
  public void forget(String task) {
    WaitingTask mine = waiting.remove(task);
    if (mine != null) {
      mine.placed().cancel(false);
    }
  }

  /**
   * Returns a stage that completes when the managers confirm that the task has left load balancing,
   * or after a timeout.
   */
  public CompletionStage<Void> withdrawn(Task task) {
    if (Places.of(task).isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return stopping.computeIfAbsent(
        task.getId(),
        id -> {
          CompletableFuture<Void> quiet = new CompletableFuture<>();
          loop.schedule(WITHDRAWN_WITHIN, () -> quiet.complete(null));
          return quiet;
        });
  }

  boolean gossipsToDockerEngines() {
    return plane.tellsStock();
  }

  /**
   * Lets these tasks stop, because the managers confirm that they have left load balancing. A task
   * on a network with Docker Engine nodes, which never confirm, still waits its full 2 s.
   */
  public void withdrawn(Collection<String> tasks) {
    for (String task : tasks) {
      CompletableFuture<Void> quiet = stopping.get(task);
      if (quiet != null && !isKnownToDockerEngines(new TaskId(task))) {
        quiet.complete(null);
      }
    }
  }

  private boolean isKnownToDockerEngines(TaskId task) {
    return managerView.networks().values().stream()
        .filter(state -> state.endpoints().contains(task))
        .anyMatch(state -> state.nodes().values().stream().anyMatch(NetworkNode::stock));
  }

  /** Undoes {@link #ended} for a restarted task, returning it to local DNS and load balancing. */
  public void begun(String task) {
    if (ended.remove(new TaskId(task))) {
      follow(managerView);
    }
  }

  /**
   * Records that a task has ended, which removes it from local DNS and load balancing immediately.
   */
  public void ended(String task) {
    stopping.remove(task);
    TaskId id = new TaskId(task);
    boolean serves =
        managerView.networks().values().stream()
            .anyMatch(
                state -> state.endpoints().find(id).filter(NetworkEndpoint::serves).isPresent());
    if (serves && ended.add(id)) {
      follow(managerView);
    }
  }
}
