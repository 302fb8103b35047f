package dev.swarm.core.loop;

import dev.swarm.core.loop.DrainedNodeRemover.DrainedNodeKey;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Delta.Changed;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** An example controller that removes a drained node once it has been empty for a while. */
final class DrainedNodeRemover implements Controller<DrainedNodeKey> {
  static final Duration EMPTY_FOR = Duration.ofMinutes(10);

  record DrainedNodeKey(NodeId node) implements Key {
    @Override
    public String describe(Snapshot snapshot) {
      return "drained node " + node;
    }
  }

  @Override
  public Class<DrainedNodeKey> keys() {
    return DrainedNodeKey.class;
  }

  @Override
  public Stream<DrainedNodeKey> all(Snapshot snapshot) {
    return snapshot.nodes().keys().stream().sorted().map(DrainedNodeKey::new);
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super DrainedNodeKey> wake) {
    for (Changed<Node> changed : delta.nodes()) {
      wake.accept(new DrainedNodeKey(changed.latest().id()));
    }
    for (Changed<Task> changed : delta.tasks()) {
      wake.accept(new DrainedNodeKey(changed.latest().node()));
    }
  }

  @Override
  public Plan reconcile(Snapshot snapshot, DrainedNodeKey key, Instant now) {
    Node node = snapshot.nodes().get(key.node());
    if (node == null || !node.isDrained() || !snapshot.tasksOn(node.id()).tasks().isEmpty()) {
      return Plan.NOTHING;
    }
    Instant due = node.meta().updatedAt().plus(EMPTY_FOR);
    return now.isBefore(due)
        ? Plan.builder().wakeAt(due).build()
        : Plan.builder()
            .add(new Command.Make(new Change.RemoveNode(node.id()), new Cause.Drained(node.id())))
            .build();
  }
}
