package dev.swarm.manager;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.CommitListener;
import dev.swarm.manager.loop.FeatureContext;
import dev.swarm.manager.raft.RatisLog;
import dev.swarm.v1.ClusterCheckupGrpc;
import dev.swarm.v1.CommitNothingRequest;
import io.grpc.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes this manager's superseded data keys, and the Raft data that they encrypt. It also resumes
 * that after a restart, because the keys are deleted last. Failures are retried.
 */
final class KeyRetirer implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(KeyRetirer.class);
  private static final Duration RETRY = Duration.ofSeconds(2);
  private static final int COMMIT_SECONDS_MAX = 5;

  /** Earlier failures are usually an election. */
  private static final int WARN_AFTER_FAILURES = 5;

  private final FeatureContext context;
  private final RatisLog log;
  private final Channel leader;
  private final AtomicBoolean running = new AtomicBoolean();
  private volatile boolean current;

  KeyRetirer(FeatureContext context, RatisLog log, Channel leader) {
    this.context = context;
    this.log = log;
    this.leader = leader;
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {
    check();
  }

  @Override
  public void restored(Snapshot snapshot) {
    check();
  }

  @Override
  public void current() {
    current = true;
    check();
  }

  private void check() {
    if (current && log.keys().hasSupersededKeys() && running.compareAndSet(false, true)) {
      start(0);
    }
  }

  private void start(int failures) {
    try {
      context.blocking().execute(() -> retire(failures));
    } catch (RejectedExecutionException e) {
      LOG.debug("this manager is stopping, and deletes its old Raft log keys at its next start", e);
    }
  }

  private void retire(int failures) {
    try {
      log.retireKeys(this::commitEntry);
      LOG.info(
          "deleted the previous Raft log key, and the entries and snapshots that it encrypted");
      running.set(false);
      check();
    } catch (IOException | RuntimeException e) {
      if (failures == WARN_AFTER_FAILURES) {
        LOG.warn("cannot delete the previous Raft log key yet, retrying: {}", Reason.of(e));
      }
      if (!context.blocking().isShutdown()) {
        context.memberEvents().schedule(RETRY, () -> start(failures + 1));
      }
    }
  }

  private void commitEntry() {
    var _ =
        ClusterCheckupGrpc.newBlockingStub(leader)
            .withDeadlineAfter(COMMIT_SECONDS_MAX, TimeUnit.SECONDS)
            .commitNothing(CommitNothingRequest.getDefaultInstance());
  }
}
