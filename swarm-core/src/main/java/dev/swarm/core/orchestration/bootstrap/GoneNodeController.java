package dev.swarm.core.orchestration.bootstrap;

import dev.swarm.core.control.node.NodeControl;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The controller that removes the workers that {@link Copies#forgottenAt} gives up. */
public final class GoneNodeController implements Controller<GoneNodeController.GoneKey> {
  /** The work queue key for one Down node. */
  public record GoneKey(NodeId node) implements Key {
    @Override
    public String describe(Snapshot snapshot) {
      return "removal of node " + snapshot.nodeName(node);
    }
  }

  @Override
  public Class<GoneKey> keys() {
    return GoneKey.class;
  }

  @Override
  public Stream<GoneKey> all(Snapshot snapshot) {
    return snapshot.down().keys().stream().sorted().map(GoneKey::new);
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super GoneKey> wake) {
    if (now.down().isEmpty()) {
      return;
    }
    if (!delta.services().isEmpty()) {
      all(now).filter(key -> isCopy(now, key.node())).forEach(wake);
    }
    for (Delta.Changed<Task> changed : delta.tasks()) {
      NodeId node = changed.latest().node();
      if (now.down().contains(node) && isCopy(now, node)) {
        wake.accept(new GoneKey(node));
      }
    }
    for (Delta.Changed<Node> changed : delta.nodes()) {
      if (changed.latest().isDown()) {
        wake.accept(new GoneKey(changed.latest().id()));
      }
    }
    for (Delta.Changed<NodeVolume> changed : delta.of(StoredKinds.VOLUMES)) {
      if (now.down().contains(changed.latest().node())) {
        wake.accept(new GoneKey(changed.latest().node()));
      }
    }
  }

  @Override
  public Plan reconcile(Snapshot snapshot, GoneKey key, Instant now) {
    Node node = snapshot.nodes().get(key.node());
    Instant at = node == null ? null : Copies.forgottenAt(snapshot, node).orElse(null);
    if (node == null || at == null) {
      return Plan.NOTHING;
    }
    Plan.Builder plan = Plan.builder();
    if (at.isAfter(now)) {
      return plan.wakeAt(at).build();
    }
    Cause cause = new Cause.NodeDown(node.id(), node.status().since());
    NodeControl.removal(node, snapshot, now)
        .forEach(change -> plan.add(new Command.Make(change, cause)));
    return plan.build();
  }

  private static boolean isCopy(Snapshot state, NodeId node) {
    return state.nodes().find(node).filter(Copies::isCopy).isPresent();
  }
}
