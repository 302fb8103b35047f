package dev.swarm.manager.loop;

import dev.swarm.core.loop.KeyEvents;
import dev.swarm.core.loop.PlanSummary;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the leader's orchestration decisions, and the objects whose reconciliation throws or
 * recovers.
 */
final class ReconcileLogger implements KeyEvents {
  private static final Logger LOG = LoggerFactory.getLogger(ReconcileLogger.class);

  /** Maximum number of plans per Raft entry that are logged individually. */
  private static final int LINES_MAX = 5;

  private final Faults faults;
  private final Supplier<Snapshot> snapshot;
  private long entry;
  private int plans;
  private int commands;

  ReconcileLogger(Faults faults, Supplier<Snapshot> snapshot) {
    this.faults = faults;
    this.snapshot = snapshot;
  }

  @Override
  public void planned(Key key, Plan plan, int count, Snapshot before) {
    if (before.index() != entry) {
      entry = before.index();
      if (plans > LINES_MAX) {
        LOG.info(
            "too many orchestration decisions to log individually: {} more decisions ({} changes to"
                + " the cluster state) were not logged",
            plans - LINES_MAX,
            commands);
      }
      plans = 0;
      commands = 0;
    }
    if (++plans > LINES_MAX) {
      commands += count;
    } else if (LOG.isInfoEnabled()) {
      LOG.info("{}", PlanSummary.of(key, plan.commands().subList(0, count), before));
    }
  }

  @Override
  public void failed(Key key, Throwable failure) {
    faults.contain(
        key.describe(snapshot.get())
            + " could not be reconciled and is quarantined; the leader retries with exponential"
            + " backoff and when the object changes",
        failure);
  }

  @Override
  public void recovered(Key key) {
    LOG.info(
        "{} was reconciled successfully after an internal error and is no longer quarantined",
        key.describe(snapshot.get()));
  }
}
