package dev.swarm.manager;

import dev.swarm.core.control.secret.SecretDriverLeader;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.manager.loop.FeatureContext;
import docker.swarmkit.v1.NodeRole;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transfers the leadership while this manager cannot call a secret driver that another one can. */
final class SecretDriverHandover implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(SecretDriverHandover.class);

  /** A restart of the engine causes no election, and a failed transfer is not repeated at once. */
  private static final Duration DELAY = Duration.ofSeconds(10);

  private final FeatureContext context;
  private final AtomicBoolean scheduled = new AtomicBoolean();

  SecretDriverHandover(FeatureContext context) {
    this.context = context;
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    if (deltas.stream().anyMatch(SecretDriverHandover::concernsDrivers)) {
      checkSoon(snapshot);
    }
  }

  private static boolean concernsDrivers(Delta delta) {
    return delta.secrets().stream().anyMatch(secret -> secret.latest().hasDriver())
        || delta.nodes().stream().anyMatch(node -> node.latest().role() == NodeRole.MANAGER);
  }

  @Override
  public void leading(boolean leads) {
    checkSoon(context.control().snapshot());
  }

  private void checkSoon(Snapshot snapshot) {
    if (context.log().leadership().self()
        && SecretDriverLeader.successor(snapshot, context.self()).isPresent()
        && scheduled.compareAndSet(false, true)) {
      context.memberEvents().schedule(DELAY, this::check);
    }
  }

  private void check() {
    scheduled.set(false);
    if (context.log().leadership().self()) {
      SecretDriverLeader.successor(context.control().snapshot(), context.self())
          .ifPresent(this::transfer);
    }
  }

  private void transfer(NodeId successor) {
    LOG.warn("this node cannot call a secret driver, so node {} becomes the leader", successor);
    var _ =
        context
            .log()
            .transferLeadership(successor.value())
            .whenComplete((done, failure) -> checkSoon(context.control().snapshot()));
  }
}
