package dev.swarm.manager.dispatcher;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.control.node.LeaseExpiry;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.ControlLoop;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until an absent node's leases have ended, and then submits the {@link LeaseExpiry}. Only
 * this leader's monotonic clock counts, from its election or the node's last heartbeat, so a wrong
 * wall clock cannot shorten the wait. Confined to the dispatcher's event loop, except for {@link
 * #committed}.
 */
final class LeaseExpirer {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseExpirer.class);
  private static final Duration RETRY = Duration.ofMillis(500);

  private final ControlLoop control;
  private final EventLoop events;
  private final Clock clock;
  private final HeardBeats heartbeats;
  private final Map<NodeId, Cancellable> timers = new HashMap<>();
  private boolean leading;
  private volatile boolean enabled;
  private long enabledAtNanos;

  LeaseExpirer(DispatcherContext context, HeardBeats heartbeats) {
    control = context.control();
    events = context.events();
    clock = context.clock();
    this.heartbeats = heartbeats;
  }

  void lead(boolean leads) {
    leading = leads;
    restart();
  }

  /** Watches the nodes that have become absent. Thread-safe. */
  void committed(Snapshot snapshot, List<Delta> deltas) {
    if (LeaseExpiry.isEnabled(snapshot) != enabled) {
      events.execute(this::restart);
    }
    for (Delta delta : deltas) {
      for (Delta.Changed<Node> changed : delta.nodes()) {
        Node node = changed.latest();
        if (node.isDown() || node.isOnBreak()) {
          events.execute(() -> check(node.id()));
        }
      }
    }
  }

  /** An earlier leader may have renewed any lease until now. */
  private void restart() {
    timers.values().forEach(Cancellable::cancel);
    timers.clear();
    Snapshot state = control.snapshot();
    enabled = leading && LeaseExpiry.isEnabled(state);
    enabledAtNanos = clock.nanoTime();
    if (enabled) {
      state.nodes().stream().filter(n -> !n.isReady()).map(Node::id).sorted().forEach(this::check);
    }
  }

  private void check(NodeId node) {
    Optional.ofNullable(timers.remove(node)).ifPresent(Cancellable::cancel);
    if (!enabled) {
      return;
    }
    Optional<Duration> due = LeaseExpiry.nextAfter(control.snapshot(), node);
    if (due.isEmpty()) {
      return;
    }
    Duration unrenewed = unrenewed(node);
    Duration wait = due.get().minus(unrenewed);
    if (!wait.isPositive()) {
      expire(node, unrenewed);
      wait = RETRY;
    }
    timers.put(node, events.schedule(wait, () -> check(node)));
  }

  private Duration unrenewed(NodeId node) {
    Duration watched = Duration.ofNanos(clock.nanoTime() - enabledAtNanos);
    return Collections.min(List.of(watched, heartbeats.silence(node).orElse(watched)));
  }

  private void expire(NodeId node, Duration unrenewed) {
    var _ =
        control
            .submit(LeaseExpiry.expire(node, unrenewed))
            .thenAccept(tasks -> {
              if (tasks > 0) {
                LOG.info("replacing {} tasks of node {}, whose leases have ended", tasks, node);
              }
            });
  }
}
