package dev.swarm.manager.dispatcher;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.network.dns.BackendNames;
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
 * Lets a task that is marked for shutdown stop without losing requests. Waits until other nodes
 * stop routing new connections to the task, then notifies the task's node. Waits at most 2 s, and
 * only for nodes that get network updates from this manager. Confined to the dispatcher's event
 * loop.
 */
final class TaskDrainTracker {
  /** The longest wait for other nodes to apply the network update. */
  static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(2);

  /** Delay that batches checks, because nodes acknowledge at about the same time. */
  private static final Duration BATCH_DELAY = Duration.ofMillis(2);

  /** Added to the delay for each task and node, because a check visits them all. */
  private static final long DELAY_NANOS_EACH = 20_000;

  /** Lets the proxy forget a task's address, and the last requests to it arrive. */
  private static final Duration PROXY_DELAY = BackendNames.CACHED_FOR.multipliedBy(2);

  private final EventLoop events;
  private final NetworkStatePublisher feeds;
  private final Map<TaskId, DrainingTask> leaving = new TreeMap<>();
  private boolean checkScheduled;

  /**
   * A task marked for shutdown to which other nodes may still route new connections.
   *
   * @param index the Raft log index that those nodes must have applied
   * @param proxied whether the HTTPS proxy may have cached the task's address
   */
  private record DrainingTask(
      TaskId task, NodeId node, long index, List<String> networks, boolean proxied) {}

  TaskDrainTracker(EventLoop events, NetworkStatePublisher feeds) {
    this.events = events;
    this.feeds = feeds;
  }

  /** Starts tracking tasks newly marked for shutdown, and stops tracking tasks that have ended. */
  void committed(Snapshot snapshot, List<Delta> deltas) {
    List<DrainingTask> fresh = new ArrayList<>();
    for (Delta delta : deltas) {
      for (Delta.Changed<Task> changed : delta.tasks()) {
        Task task = changed.latest();
        boolean wasRunnable = changed.before().filter(Task::isRunnable).isPresent();
        if (changed.after().isEmpty() || task.state().isTerminal()) {
          leaving.remove(task.id());
        } else if (wasRunnable) {
          add(task, snapshot, fresh);
        }
      }
    }
    expect(fresh);
    scheduleCheck(); // a node may have left and is no longer awaited
  }

  /**
   * Tracks a newly connected node's tasks that are marked for shutdown. When a task no longer gets
   * new connections, the node is notified, even if it was before.
   */
  void opened(Snapshot snapshot, NodeId node) {
    List<DrainingTask> all = new ArrayList<>();
    snapshot.tasksOnInOrder(node).forEach(task -> add(task, snapshot, all));
    expect(all);
    scheduleCheck();
  }

  private void add(Task task, Snapshot state, Collection<DrainingTask> into) {
    if (task.isRunnable() || !task.isDispatched() || feeds.get(task.node()) == null) {
      return;
    }
    List<String> networks =
        task.holdsAddresses()
            ? task.networks().stream()
                .filter(attachment -> !attachment.addresses().isEmpty())
                .map(Attachment::network)
                .toList()
            : List.of();
    if (!networks.isEmpty()) {
      boolean proxied =
          state
              .services()
              .find(task.serviceId())
              .filter(service -> !DomainRoute.entries(service.spec()).isEmpty())
              .isPresent();
      into.add(new DrainingTask(task.id(), task.node(), state.index(), networks, proxied));
    }
  }

  private void expect(List<DrainingTask> fresh) {
    if (fresh.isEmpty()) {
      return;
    }
    fresh.forEach(one -> leaving.put(one.task(), one));
    Cancellable _ =
        events.schedule(
            DRAIN_TIMEOUT, () -> notifyDrained(fresh.stream().filter(this::isAwaited).toList()));
  }

  private boolean isAwaited(DrainingTask one) {
    return leaving.get(one.task()) == one;
  }

  /**
   * Schedules a check for drained tasks, to which no node routes new connections. The check
   * notifies each such task's node.
   */
  void scheduleCheck() {
    if (!checkScheduled && !leaving.isEmpty()) {
      checkScheduled = true;
      Duration delay = BATCH_DELAY.plusNanos(DELAY_NANOS_EACH * (leaving.size() + feeds.size()));
      Cancellable _ = events.schedule(delay, this::check);
    }
  }

  private void check() {
    checkScheduled = false;
    Map<String, Long> indexes = new HashMap<>();
    notifyDrained(
        leaving.values().stream()
            .filter(one ->
                one.networks().stream()
                    .allMatch(network ->
                        indexes.computeIfAbsent(network, this::minAppliedIndex) >= one.index()))
            .toList());
  }

  /** Returns the highest Raft index that all connected nodes on the network have applied. */
  private long minAppliedIndex(String network) {
    long least = Long.MAX_VALUE;
    for (NodeId node : feeds.nodesOn(network)) {
      NodeUpdateStream feed = feeds.get(node);
      if (feed != null) {
        least = Math.min(least, feed.appliedUpTo());
      }
    }
    return least;
  }

  private void notifyDrained(List<DrainingTask> free) {
    free.forEach(one -> leaving.remove(one.task()));
    send(free.stream().filter(one -> !one.proxied()).toList());
    List<DrainingTask> proxied = free.stream().filter(DrainingTask::proxied).toList();
    if (!proxied.isEmpty()) {
      Cancellable _ = events.schedule(PROXY_DELAY, () -> send(proxied));
    }
  }

  private void send(List<DrainingTask> free) {
    Map<NodeId, Withdrawn.Builder> withdrawals = new TreeMap<>();
    for (DrainingTask one : free) {
      withdrawals
          .computeIfAbsent(one.node(), key -> Withdrawn.newBuilder())
          .addTaskIds(one.task().value());
    }
    withdrawals.forEach((node, withdrawn) -> {
      NodeUpdateStream feed = feeds.get(node);
      if (feed != null) {
        feed.send(NodeUpdate.newBuilder().setWithdrawn(withdrawn).build());
      }
    });
  }

  void clear() {
    leaving.clear();
  }
}
