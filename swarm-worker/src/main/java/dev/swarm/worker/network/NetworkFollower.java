package dev.swarm.worker.network;

import dev.swarm.core.model.TaskId;
import dev.swarm.core.network.NetworkChange;
import dev.swarm.core.network.NetworkEndpoint;
import dev.swarm.core.network.NetworkNode;
import dev.swarm.core.network.NetworkState;
import dev.swarm.core.network.NetworkView;
import dev.swarm.core.network.Tombstones;
import dev.swarm.core.network.UpdateReader;
import dev.swarm.core.network.ViewChange;
import dev.swarm.core.port.EventLoop;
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
 * Follows what the managers say of this node's networks, and holds its tasks to that: none is made
 * before its networks know it, and none is told to stop while others still turn to it. What was
 * said last holds until something else is said: not to hear is not to have nothing. Touched only
 * from the worker's event loop.
 */
public final class NetworkFollower {
  /** The longest that a task's stop waits for others to turn away from it. */
  static final Duration WITHDRAWN_WITHIN = Duration.ofSeconds(2);

  /** After so long a task that waits for its networks says so. */
  static final Duration SILENT_FOR = Duration.ofSeconds(2);

  private final DataPlane plane;
  private final EventLoop loop;
  private final Optional<Overheard> overheard;
  private final Optional<PeerMonitor> peers;
  private final BiConsumer<String, String> explain;
  private final Map<String, Waiting> waiting = new TreeMap<>();
  private final Map<String, CompletableFuture<Void>> stopping = new HashMap<>();
  private final Set<TaskId> ended = new HashSet<>();
  private UpdateReader reader = new UpdateReader();
  private boolean fresh = true;
  private NetworkView told;
  private NetworkView applied;
  private long asked;
  private long done;
  private LongConsumer acknowledge = index -> {};

  private record Waiting(Task task, CompletableFuture<Void> placed) {}

  /**
   * @param hearsay absent where the node takes no part in gossip
   * @param explain is told, by a task's id, why it is not prepared yet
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
    told = Tombstones.removedFrom(saved);
    peers =
        plane.probe().map(probe -> new PeerMonitor(probe, loop, nodeId, saved, () -> follow(told)));
    applied = NetworkView.EMPTY;
    overheard = hearsay.map(others -> new Overheard(others, loop, nodeId, () -> follow(told)));
    follow(told);
  }

  /**
   * A manager is about to say everything anew, beginning with the whole of it.
   *
   * @param nowApplied tells that manager how far the data plane has followed
   */
  public void begin(LongConsumer nowApplied) {
    reader = new UpdateReader();
    fresh = true;
    acknowledge = nowApplied;
    peers.ifPresent(PeerMonitor::connected);
  }

  /** The session with a manager has ended. */
  public void disconnected() {
    end();
    peers.ifPresent(PeerMonitor::disconnected);
  }

  /** Nobody says anything for now. */
  public void end() {
    acknowledge = index -> {};
    overheard.ifPresent(Overheard::silent);
  }

  /** The worker ends. */
  public void close() {
    overheard.ifPresent(Overheard::close);
    peers.ifPresent(PeerMonitor::close);
  }

  /**
   * @return what is wrong with the message, empty if nothing is
   */
  public String accept(NetworkUpdate message) {
    Optional<ViewChange> change;
    try {
      change = reader.take(message);
    } catch (IllegalArgumentException e) {
      return "invalid network update from the manager: " + e.getMessage();
    }
    change.ifPresent(this::accept);
    return "";
  }

  private void accept(ViewChange change) {
    told = fresh ? anew(change) : told.apply(change);
    fresh = false;
    overheard.ifPresent(gossip -> gossip.told(told));
    ended.removeIf(task -> !isKnown(told, task));
    follow(told);
  }

  private NetworkView anew(ViewChange change) {
    return likeBefore(new NetworkView(0, new TreeMap<>()).apply(change));
  }

  /** What is the same as before stays the very same, so that nobody has to look at it again. */
  private NetworkView likeBefore(NetworkView whole) {
    SortedMap<String, NetworkState> next = new TreeMap<>(whole.networks());
    next.replaceAll(
        (id, state) -> {
          NetworkState known = told.networks().get(id);
          return known == null ? state : known.apply(NetworkChange.between(known, state));
        });
    return new NetworkView(whole.index(), next);
  }

  /** As {@link DataPlane#hostNetworks}. */
  public List<String> hostNetworks() {
    return plane.hostNetworks();
  }

  DataPlane plane() {
    return plane;
  }

  /** What the networks are, as far as is known. */
  NetworkView told() {
    return told;
  }

  /** All of it, from who found out without a manager's word. */
  void accept(NetworkView whole) {
    NetworkView next = likeBefore(whole);
    if (!next.equals(told)) {
      told = next;
      ended.removeIf(task -> !isKnown(told, task));
      follow(told);
    }
  }

  private static boolean isKnown(NetworkView view, TaskId task) {
    return view.networks().values().stream().anyMatch(state -> state.endpoints().contains(task));
  }

  private void follow(NetworkView view) {
    NetworkView known =
        withoutEnded(overheard.map(gossip -> gossip.beside(view, plane.wanted())).orElse(view));
    NetworkView wanted = peers.map(monitor -> monitor.adjust(known)).orElse(known);
    long mine = ++asked;
    var _ =
        plane
            .want(wanted)
            .whenComplete(
                (_, error) -> {
                  if (error == null) {
                    loop.execute(() -> inPlace(mine, view));
                  }
                });
  }

  /** The managers hear later that a task of this node has ended; nobody here need wait for that. */
  private NetworkView withoutEnded(NetworkView view) {
    if (ended.isEmpty()) {
      return view;
    }
    SortedMap<String, NetworkState> next = new TreeMap<>(view.networks());
    next.replaceAll((_, state) -> state.withSilent(ended));
    return new NetworkView(view.index(), next);
  }

  private void inPlace(long which, NetworkView view) {
    if (which < done) {
      return;
    }
    done = which;
    applied = view;
    acknowledge.accept(view.index());
    for (Waiting each : List.copyOf(waiting.values())) {
      if (Places.missing(each.task(), applied).isEmpty()) {
        waiting.remove(each.task().getId());
        each.placed().complete(null);
      }
    }
  }

  /** Completes when the task's networks know it here. */
  public CompletionStage<Void> placed(Task task) {
    if (Places.missing(task, applied).isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    Waiting mine = new Waiting(task, new CompletableFuture<>());
    Waiting before = waiting.put(task.getId(), mine);
    if (before != null) {
      before.placed().cancel(false);
    }
    loop.schedule(SILENT_FOR, () -> explain(mine));
    return mine.placed();
  }

  private void explain(Waiting mine) {
    if (waiting.get(mine.task().getId()) != mine) {
      return;
    }
    Places.missing(mine.task(), applied)
        .ifPresent(
            network -> {
              String problem = plane.problem();
              explain.accept(
                  mine.task().getId(),
                  "waiting for network "
                      + network
                      + " on this node"
                      + (problem.isEmpty() ? "" : ": " + problem));
            });
    loop.schedule(SILENT_FOR, () -> explain(mine));
  }

  /** The task is not to be prepared any more. */
  public void forget(String task) {
    Waiting mine = waiting.remove(task);
    if (mine != null) {
      mine.placed().cancel(false);
    }
  }

  /**
   * Completes when nobody turns to the task any more, as far as the managers know, or when it has
   * waited long enough.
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

  /** Whether stock engines hear of this node's containers, should there be any on its networks. */
  boolean tellsStock() {
    return plane.tellsStock();
  }

  /**
   * The managers say that nobody turns to these any more, as far as nodes tell them. Stock engines
   * do not: a task that they may know waits for as long as they wait with their own.
   */
  public void withdrawn(Collection<String> tasks) {
    for (String task : tasks) {
      CompletableFuture<Void> quiet = stopping.get(task);
      if (quiet != null && !isKnownToStock(new TaskId(task))) {
        quiet.complete(null);
      }
    }
  }

  private boolean isKnownToStock(TaskId task) {
    return told.networks().values().stream()
        .filter(state -> state.endpoints().contains(task))
        .anyMatch(state -> state.nodes().values().stream().anyMatch(NetworkNode::stock));
  }

  /** The task runs, perhaps again after it had ended: this node's own containers may turn to it. */
  public void begun(String task) {
    if (ended.remove(new TaskId(task))) {
      follow(told);
    }
  }

  /** The task runs no more: this node's own containers turn to others at once. */
  public void ended(String task) {
    stopping.remove(task);
    TaskId id = new TaskId(task);
    boolean serves =
        told.networks().values().stream()
            .anyMatch(
                state -> state.endpoints().find(id).filter(NetworkEndpoint::serves).isPresent());
    if (serves && ended.add(id)) {
      follow(told);
    }
  }
}
