package dev.swarm.manager.loop;

import dev.swarm.core.base.io.ReplicatedLog.Leadership;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import java.util.List;

/**
 * Receives every commit and leadership change, in order, on the Raft log's thread. It must be quick
 * and must not block. If {@link #committed} throws, the listener receives the full state through
 * {@link #restored}.
 */
public interface CommitListener {
  /**
   * Called after a commit, with the new cluster state and the changes that produced it, in order.
   */
  void committed(Snapshot snapshot, List<Delta> deltas);

  /**
   * Called with the full state after a Raft snapshot was loaded or this listener missed a commit.
   */
  default void restored(Snapshot snapshot) {}

  /**
   * Called once, when this manager has applied every Raft entry committed before it started.
   * Earlier cluster states may be stale. Always precedes this manager becoming the leader.
   */
  default void current() {}

  /** Called when the known leader changes and, on a follower, when the set of voters changes. */
  default void leadership(Leadership now) {}

  /**
   * Called after {@link #leadership} when this manager gains or loses the Raft leadership, at any
   * feature level. Only the work that brings a swarm to the minimum level may start here.
   */
  default void elected(boolean leads) {}

  /**
   * Called when this manager starts or stops acting as the leader. An elected manager starts once
   * the swarm has the minimum feature level.
   */
  default void leading(boolean leads) {}
}
