package dev.swarm.manager.operation.image;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.spec.ImagePrunePolicy;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.manager.loop.CommitListener;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the automatic image clean-up on the leader: when it is elected, when the policy changes, and
 * then periodically. It has no timer while the clean-up is off.
 */
public final class ImagePruner implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(ImagePruner.class);
  private static final Duration PERIOD = Duration.ofMinutes(5);

  /** Lets the agents connect to a new leader. */
  private static final Duration AFTER_ELECTION = Duration.ofSeconds(30);

  private final ClusterImages images;
  private final Supplier<Snapshot> state;
  private final EventLoop events;
  private final Executor blocking;
  private boolean leads;
  private ImagePrunePolicy policy = ImagePrunePolicy.OFF;
  private Optional<Cluster> cluster = Optional.empty();
  private Cancellable timer = () -> {};
  private volatile Set<String> logged = Set.of();

  public ImagePruner(
      ClusterImages images, Supplier<Snapshot> state, EventLoop events, Executor blocking) {
    this.images = images;
    this.state = state;
    this.events = events;
    this.blocking = blocking;
  }

  @Override
  public synchronized void leading(boolean begins) {
    leads = begins;
    follow(state.get());
    runAfter(AFTER_ELECTION);
  }

  @Override
  public synchronized void committed(Snapshot snapshot, List<Delta> deltas) {
    if (leads && follow(snapshot)) {
      runAfter(Duration.ZERO);
    }
  }

  /** Reads the policy, and returns whether it has changed. */
  private boolean follow(Snapshot snapshot) {
    if (snapshot.cluster().equals(cluster)) {
      return false;
    }
    ImagePrunePolicy old = policy;
    cluster = snapshot.cluster();
    policy = cluster.map(Cluster::imagePrunePolicy).orElse(ImagePrunePolicy.OFF);
    return !policy.equals(old);
  }

  private void runAfter(Duration delay) {
    timer.cancel();
    if (leads && policy.isOn()) {
      timer = events.schedulePoll(delay, this::start);
    }
  }

  private synchronized void start() {
    runAfter(PERIOD);
    if (leads && policy.isOn()) {
      blocking.execute(this::run);
    }
  }

  /** The nodes log their removals. A lasting problem, such as a Down node, is logged once. */
  private void run() {
    try {
      List<String> warnings = images.pruneByPolicy().getWarningsList();
      warnings.stream()
          .filter(warning -> !logged.contains(warning))
          .forEach(warning -> LOG.warn("automatic image clean-up: {}", warning));
      logged = Set.copyOf(warnings);
    } catch (RejectedException | RuntimeException e) {
      LOG.warn("the automatic image clean-up failed, and will be repeated: {}", Reason.of(e));
    }
  }
}
