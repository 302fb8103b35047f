package dev.swarm.manager.metrics;

import dev.swarm.core.api.Clock;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.manager.metrics.Measures.Work;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Measures task scheduling delay, node failure detection time and task replacement time on the
 * leader. Failovers that began under another leader are not measured, because that leader received
 * the last heartbeat. Called only on the Raft log's thread.
 */
public final class Failovers implements CommitListener {
  private final Measures measures;
  private final Clock clock;
  private final Function<NodeId, Optional<Duration>> heartbeatAge;
  private final Map<NodeId, Long> lastHeartbeatNanos = new HashMap<>();
  private boolean leads;

  /**
   * Creates the recorder. {@code heartbeatAge} returns the time since a node's last heartbeat, if
   * any.
   */
  public Failovers(
      Measures measures, Clock clock, Function<NodeId, Optional<Duration>> heartbeatAge) {
    this.measures = measures;
    this.clock = clock;
    this.heartbeatAge = heartbeatAge;
  }

  @Override
  public void leading(boolean now) {
    leads = now;
    lastHeartbeatNanos.clear();
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (leads) {
      for (Delta delta : deltas) {
        delta.nodes().forEach(this::nodeChanged);
        delta.tasks().forEach(this::taskChanged);
      }
    }
  }

  private void nodeChanged(Changed<Node> node) {
    NodeId id = node.latest().id();
    if (node.after().filter(Node::isDown).isEmpty()) {
      lastHeartbeatNanos.remove(id);
    } else if (node.before().filter(Node::isDown).isEmpty()) {
      heartbeatAge
          .apply(id)
          .ifPresent(age -> {
            measures.took(Work.DETECTION, age.toNanos());
            lastHeartbeatNanos.put(id, clock.nanoTime() - age.toNanos());
          });
    }
  }

  private void taskChanged(Changed<Task> changed) {
    Task task = changed.latest();
    boolean begins =
        task.state() == TaskState.RUNNING
            && changed.before().filter(old -> old.state().isBefore(TaskState.RUNNING)).isPresent();
    if (!begins) {
      return;
    }
    Duration waited = Duration.between(task.meta().createdAt(), task.meta().updatedAt());
    measures.took(Work.SCHEDULING, Math.max(0, waited.toNanos()));
    NodeId lost =
        switch (task.attempt().cause()) {
          case Cause.NodeDown(NodeId node, var since) -> node;
          case Cause.MassFailure(NodeId node, var since) -> node;
          default -> NodeId.NONE;
        };
    Long lastHeartbeat = lastHeartbeatNanos.get(lost);
    if (lastHeartbeat != null) {
      measures.took(Work.REPLACEMENT, clock.nanoTime() - lastHeartbeat);
    }
  }
}
