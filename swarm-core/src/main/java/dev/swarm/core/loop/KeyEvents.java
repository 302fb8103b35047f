package dev.swarm.core.loop;

import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;

/**
 * A listener that is notified when a controller plans changes, throws or recovers. Used for the
 * daemon log.
 */
public interface KeyEvents {
  /**
   * Reports that a controller's planned changes for the object {@code key} were added to the next
   * Raft entry.
   *
   * @param count how many commands fit; the object is requeued for the rest
   * @param before the state on which the plan was based
   */
  void planned(Key key, Plan plan, int count, Snapshot before);

  /**
   * Reports that a controller threw while reconciling the object {@code key}. Its changes are
   * dropped, and other objects continue. An exception from this method ends the control loop's
   * iteration.
   */
  void failed(Key key, Throwable failure);

  /**
   * Reports that the object {@code key} was reconciled successfully after its controller had
   * thrown.
   */
  void recovered(Key key);
}
