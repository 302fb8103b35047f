package dev.swarm.core.loop;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import docker.swarmkit.v1.NodeDescription;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Stores a new leader's heap limit, and must run before the other controllers. The leader's agent
 * reports the same value, but an oversized service could exhaust the heap before it registers.
 */
public record LeaderHeapController(NodeId leader, long heapBytes)
    implements Controller<LeaderHeapController.HeapKey> {
  /** The controller's only key. */
  public record HeapKey() implements Key {
    @Override
    public String describe(Snapshot snapshot) {
      return "the leader's heap limit";
    }
  }

  @Override
  public Class<HeapKey> keys() {
    return HeapKey.class;
  }

  @Override
  public Stream<HeapKey> all(Snapshot snapshot) {
    return Stream.of(new HeapKey());
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super HeapKey> wake) {}

  @Override
  public Plan reconcile(Snapshot snapshot, HeapKey key, Instant now) {
    Node node = snapshot.nodes().get(leader);
    // An empty description means that the node has never registered.
    if (node == null
        || node.description().equals(NodeDescription.getDefaultInstance())
        || node.description().getHeapBytes() == heapBytes) {
      return Plan.NOTHING;
    }
    Node sized =
        node.withDescription(node.description().toBuilder().setHeapBytes(heapBytes).build());
    return Plan.builder()
        .add(new Command.Make(new Change.PutNode(sized), Cause.Plain.NONE))
        .build();
  }
}
