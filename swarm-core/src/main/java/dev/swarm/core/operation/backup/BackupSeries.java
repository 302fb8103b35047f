package dev.swarm.core.operation.backup;

import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.BackupPlan;
import java.util.ArrayList;
import java.util.List;

/**
 * Chooses the tags by which a clean-up knows the snapshots that its own swarm's runs left behind.
 *
 * <p>An upload that timed out can end after the next clean-up, so the tag of such a run stays in
 * use. That is safe only if no later run has the tag: a clone of the swarm would take that run's
 * backup for leftovers. Each run therefore has its own tag.
 */
final class BackupSeries {
  /**
   * How many earlier tags the plan remembers. Beyond that, runs share one tag until a clean-up
   * succeeds.
   */
  private static final int TAGS_MAX = 100;

  private static final int TAGS_AFTER_CLEAN_UP = 10;

  private BackupSeries() {}

  static void beginRun(BackupPlan.Builder plan, String tag) {
    String previous = plan.getTarget().getSeries();
    if (previous.isEmpty()) {
      plan.getTargetBuilder().setSeries(tag);
    } else if (canKeepTag(plan)) {
      plan.addEarlierSeries(previous).getTargetBuilder().setSeries(tag);
    }
  }

  private static boolean canKeepTag(BackupPlan.Builder plan) {
    return plan.getEarlierSeriesCount() < TAGS_MAX;
  }

  /** Ends the present tag after a clean-up, and keeps it if a job of its run has failed. */
  static void cleanedUp(Snapshot state, BackupPlan.Builder plan) {
    List<String> tags = new ArrayList<>(plan.getEarlierSeriesList());
    boolean incomplete =
        BackupCatalog.running(state).filter(run -> !run.getWork().getGaps().isEmpty()).isPresent();
    if (incomplete && canKeepTag(plan) && !plan.getTarget().getSeries().isEmpty()) {
      tags.add(plan.getTarget().getSeries());
    }
    forgetAll(plan);
    plan.addAllEarlierSeries(
        tags.subList(Math.max(0, tags.size() - TAGS_AFTER_CLEAN_UP), tags.size()));
  }

  /** Snapshots that have left the catalog without expiring must not pass for leftovers. */
  static void forgetAll(BackupPlan.Builder plan) {
    plan.clearEarlierSeries().getTargetBuilder().clearSeries();
  }
}
