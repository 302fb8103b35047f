package dev.swarm.core.base.io;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;

/**
 * State machine that a {@link ReplicatedLog} feeds with committed entries. All calls come from one
 * thread of the log, in log order.
 */
public interface StateMachine {
  /** Applies one committed entry. Must be deterministic and must not block on the network. */
  void committed(byte[] entry);

  /** Replaces the whole state with a Raft snapshot that {@link Image#write} wrote. */
  void restore(InputStream image) throws IOException;

  /**
   * Captures the state after the last applied entry, for a Raft snapshot. The result is immutable,
   * so another thread can write it later.
   */
  Image image();

  /**
   * Returns how often to take Raft snapshots and how many to keep, if the replicated state
   * configures that; otherwise the Raft log uses its own settings. Called after {@code committed},
   * on the same thread.
   */
  default Optional<SnapshotRule> snapshotRule() {
    return Optional.empty();
  }

  /**
   * The policy for taking and retaining Raft snapshots.
   *
   * @param entries the number of entries between snapshots, at least 1
   * @param older how many snapshots are kept besides the newest
   */
  record SnapshotRule(long entries, int older) {}

  /**
   * Reports a change of the known Raft leader or, unless this replica leads, of the voters. A
   * candidate knows no leader. This replica's own leadership is reported after all entries of
   * earlier terms are applied, and before any entry that it proposes.
   */
  void leadership(ReplicatedLog.Leadership leadership);

  /**
   * Reports that this replica has applied all entries committed before it started. Called at most
   * once; a leader is up to date even without this call.
   */
  default void current() {}

  /** An immutable copy of the state that can be written as a Raft snapshot. */
  @FunctionalInterface
  interface Image {
    void write(OutputStream out) throws IOException;
  }
}
