package dev.swarm.core.orchestration;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.orchestration.NodeController.NodeKey;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.MassDown;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The controller that orphans the tasks of removed or long-Down nodes, and evicts tasks whose
 * reservations no longer fit their node.
 */
public final class NodeController implements Controller<NodeKey> {
  /** The work queue key for one node and its tasks. */
  public record NodeKey(NodeId node) implements Key {
    @Override
    public String describe(Snapshot snapshot) {
      return "node " + node;
    }
  }

  @Override
  public Class<NodeKey> keys() {
    return NodeKey.class;
  }

  @Override
  public Stream<NodeKey> all(Snapshot snapshot) {
    return Stream.concat(snapshot.nodes().keys().stream(), snapshot.tasksOn().keys().stream())
        .sorted()
        .distinct()
        .map(NodeKey::new);
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super NodeKey> wake) {
    for (Changed<Node> changed : delta.nodes()) {
      if (Delta.concernsTasks(changed)) {
        wake.accept(new NodeKey(changed.latest().id()));
      }
    }
    if (now.down().isEmpty()) {
      return;
    }
    if (MassFailure.derivedHold(now).isAfter(now.at())
        && delta.nodes().stream().anyMatch(MassDown::dependsOn)) {
      now.down().keys().stream().sorted().map(NodeKey::new).forEach(wake);
    }
    for (Changed<Task> changed : delta.tasks()) {
      Task task = changed.latest();
      if (!task.isRunnable() && now.down().contains(task.node())) {
        wake.accept(new NodeKey(task.node())); // it may be due to be orphaned
      }
    }
  }

  @Override
  public Plan reconcile(Snapshot snapshot, NodeKey key, Instant now) {
    return NodeReconciler.reconcile(snapshot, key.node(), now);
  }
}
