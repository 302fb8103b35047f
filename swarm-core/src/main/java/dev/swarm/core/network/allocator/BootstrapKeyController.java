package dev.swarm.core.network.allocator;

import dev.swarm.core.network.allocator.BootstrapKeyController.ClusterKey;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The controller that creates and rotates the encryption keys for gossip and IPsec. */
public final class BootstrapKeyController implements Controller<ClusterKey> {
  /**
   * The work queue item for checking whether the cluster's gossip and IPsec keys are due for
   * rotation.
   */
  public record ClusterKey() implements Key {
    @Override
    public String describe(Snapshot snapshot) {
      return "gossip encryption keys";
    }
  }

  @Override
  public Class<ClusterKey> keys() {
    return ClusterKey.class;
  }

  @Override
  public Stream<ClusterKey> all(Snapshot snapshot) {
    return snapshot.cluster().stream().map(cluster -> new ClusterKey());
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super ClusterKey> wake) {
    if (!delta.clusters().isEmpty()) {
      wake.accept(new ClusterKey());
    }
  }

  @Override
  public Plan reconcile(Snapshot snapshot, ClusterKey key, Instant now) {
    return BootstrapKeys.reconcile(snapshot, now);
  }
}
