package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.port.Cancellable;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.NodeUpdate;
import dev.swarm.v1.Withdrawn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Notifies a node when a task marked for shutdown may stop, which is once every node on the task's
 * networks has stopped routing new connections to it. Nodes without a stream are not awaited, and
 * slow nodes only until a timeout. Confined to the dispatcher's event loop.
 */
final class Withdrawals {
  /** The longest wait for other nodes to apply the network update. */
  static final Duration PATIENCE = Duration.ofSeconds(2);

  /** Batches the checks, because nodes acknowledge at about the same time. */
  private static final Duration TOGETHER = Duration.ofMillis(2);

  private final EventLoop events;
  private final NodeFeeds feeds;
  private final Map<TaskId, Leaving> leaving = new TreeMap<>();
  private boolean looks;

  /**
   * A task that is marked for shutdown.
   *
   * @param index the Raft log index that the nodes must have applied
   */
  private record Leaving(TaskId task, NodeId node, long index, List<String> networks) {}

  Withdrawals(EventLoop events, NodeFeeds feeds) {
    this.events = events;
    this.feeds = feeds;
  }

  /** Starts tracking tasks newly marked for shutdown, and stops tracking tasks that have ended. */
  void committed(Snapshot snapshot, List<Delta> deltas) {
    List<Leaving> fresh = new ArrayList<>();
    for (Delta delta : deltas) {
      for (Delta.Changed<Task> changed : delta.tasks()) {
        Task task = changed.latest();
        boolean wasRunnable = changed.before().filter(Task::isRunnable).isPresent();
        if (changed.after().isEmpty() || task.state().isTerminal()) {
          leaving.remove(task.id());
        } else if (wasRunnable) {
          add(task, snapshot.index(), fresh);
        }
      }
    }
    expect(fresh);
    followed(); // a node may have left and is no longer awaited
  }

  /**
   * Tracks a node's stopping tasks again after it opened a new stream, which lacks earlier notices.
   */
  void opened(Snapshot snapshot, NodeId node) {
    List<Leaving> all = new ArrayList<>();
    snapshot.tasksOnInOrder(node).forEach(task -> add(task, snapshot.index(), all));
    expect(all);
    followed();
  }

  private void add(Task task, long index, Collection<Leaving> into) {
    if (task.isRunnable() || !task.isDispatched() || feeds.get(task.node()) == null) {
      return;
    }
    List<String> networks =
        task.holdsAddresses()
            ? task.networks().stream()
                .filter(place -> !place.addresses().isEmpty())
                .map(Attachment::network)
                .toList()
            : List.of();
    if (!networks.isEmpty()) {
      into.add(new Leaving(task.id(), task.node(), index, networks));
    }
  }

  private void expect(List<Leaving> fresh) {
    if (fresh.isEmpty()) {
      return;
    }
    fresh.forEach(one -> leaving.put(one.task(), one));
    Cancellable _ =
        events.schedule(PATIENCE, () -> tell(fresh.stream().filter(this::isAwaited).toList()));
  }

  private boolean isAwaited(Leaving one) {
    return leaving.get(one.task()) == one;
  }

  /** Schedules a check because a node has applied more updates or is no longer awaited. */
  void followed() {
    if (!looks && !leaving.isEmpty()) {
      looks = true;
      Cancellable _ = events.schedule(TOGETHER, this::look);
    }
  }

  private void look() {
    looks = false;
    Map<String, Long> indexes = new HashMap<>();
    tell(
        leaving.values().stream()
            .filter(
                one ->
                    one.networks().stream()
                        .allMatch(
                            network ->
                                indexes.computeIfAbsent(network, this::followedBy) >= one.index()))
            .toList());
  }

  /** Returns the index that all connected nodes on the network have applied. */
  private long followedBy(String network) {
    long least = Long.MAX_VALUE;
    for (NodeId node : feeds.nodesOn(network)) {
      NodeFeed feed = feeds.get(node);
      if (feed != null) {
        least = Math.min(least, feed.followedUpTo());
      }
    }
    return least;
  }

  private void tell(List<Leaving> free) {
    Map<NodeId, Withdrawn.Builder> news = new TreeMap<>();
    for (Leaving one : free) {
      leaving.remove(one.task());
      news.computeIfAbsent(one.node(), _ -> Withdrawn.newBuilder()).addTaskIds(one.task().value());
    }
    news.forEach(
        (node, withdrawn) -> {
          NodeFeed feed = feeds.get(node);
          if (feed != null) {
            feed.send(NodeUpdate.newBuilder().setWithdrawn(withdrawn).build());
          }
        });
  }

  void clear() {
    leaving.clear();
  }
}
