package dev.swarm.core.store;

import dev.swarm.core.model.BackupObject;

/** Identifies a swarm that was restored for practice, and must not act in its original's name. */
public final class Drill {
  public static final String REASON = "the swarm was restored as a drill";

  private Drill() {}

  public static boolean isOn(Snapshot state) {
    return state
        .table(StoredKinds.BACKUPS)
        .find(BackupObject.PLAN_ID)
        .filter(plan -> plan.data().getPlan().getDrill())
        .isPresent();
  }
}
