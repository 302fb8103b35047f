package dev.swarm.core.store;

import dev.swarm.core.model.BackupObject;
import dev.swarm.v1.BackupPlan;
import java.util.Optional;

/** Identifies a swarm that was restored for practice, and must not act in its original's name. */
public final class Drill {
  public static final String REASON = "the swarm was restored as a drill";

  private Drill() {}

  public static boolean isOn(Snapshot state) {
    return plan(state).filter(BackupPlan::getDrill).isPresent();
  }

  /** Whether the tasks must not connect to other machines, because they have real secrets. */
  public static boolean blocksOutbound(Snapshot state) {
    return plan(state).filter(BackupPlan::getDrillBlocksOutbound).isPresent();
  }

  private static Optional<BackupPlan> plan(Snapshot state) {
    return state
        .table(StoredKinds.BACKUPS)
        .find(BackupObject.PLAN_ID)
        .map(plan -> plan.data().getPlan());
  }
}
