package dev.swarm.cli.sim;

import dev.swarm.core.loop.Rules;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Node;
import dev.swarm.core.orchestration.ServiceController.ServiceKey;
import dev.swarm.core.orchestration.SlotController.SlotKey;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import docker.swarmkit.v1.NodeSpec.Availability;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Implements the deliberately injected drain bugs that {@link InjectedBug} lists. */
final class DrainBugInjector extends DelegatingControlLoopRules {
  private final UnaryOperator<Node> distortion;

  /** The drains that were in progress when this manager became the leader. */
  private final Set<Drain> inherited = new HashSet<>();

  private DrainBugInjector(Rules sound, UnaryOperator<Node> distortion) {
    super(sound);
    this.distortion = distortion;
  }

  /** Returns rules under which a new leader shuts down the tasks of a draining node immediately. */
  static Rules forgettingDrains(Rules sound) {
    return new DrainBugInjector(
        sound,
        node ->
            node.withSpec(node.spec().toBuilder().setAvailability(Availability.ACTIVE).build())
                .withSpec(node.spec()));
  }

  /** Returns rules under which a new leader starts all queued moves of a drain concurrently. */
  static Rules forgettingParallelism(Rules sound) {
    return new DrainBugInjector(
        sound,
        node -> {
          Drain drain = node.drain().orElseThrow();
          return node.withDrain(
              new Drain(
                  drain.startedAt(),
                  drain.deadline(),
                  false,
                  drain.stopUnplaceable(),
                  drain.keepVolumes()));
        });
  }

  @Override
  public Stream<Key> all(Snapshot snapshot) {
    snapshot.nodes().stream().flatMap(node -> node.drain().stream()).forEach(inherited::add);
    return super.all(snapshot);
  }

  @Override
  public Plan reconcile(Snapshot snapshot, Key key, Instant now) {
    if (!(key instanceof SlotKey || key instanceof ServiceKey)) {
      return super.reconcile(snapshot, key, now);
    }
    List<Change> distorted =
        snapshot.nodes().stream()
            .filter(node -> node.drain().filter(inherited::contains).isPresent())
            .<Change>map(node -> new Change.PutNode(distortion.apply(node)))
            .toList();
    return super.reconcile(
        snapshot.apply(snapshot.index(), snapshot.at(), distorted).snapshot(), key, now);
  }
}
