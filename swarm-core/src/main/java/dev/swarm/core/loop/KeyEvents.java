package dev.swarm.core.loop;

import dev.swarm.core.plan.Key;
import dev.swarm.core.plan.Plan;
import dev.swarm.core.store.Snapshot;

/**
 * A listener that is notified when a controller plans changes, throws or recovers. Used for the
 * daemon log.
 */
public interface KeyEvents {
  /**
   * Reports that a plan was added to the next Raft entry.
   *
   * @param count how many commands fit; the key is requeued for the rest
   * @param before the state on which the plan was based
   */
  void planned(Key key, Plan plan, int count, Snapshot before);

  /**
   * Reports that the key's controller threw. No change was applied, and other keys continue. An
   * exception from this method ends the loop iteration.
   */
  void failed(Key key, Throwable fault);

  /** Reports that a key whose controller had thrown was reconciled successfully. */
  void recovered(Key key);
}
