package dev.swarm.core.store;

/**
 * Each feature level at which stored data changed its meaning. Replay, and the restore of a backup,
 * branch only on these. {@code SchemaRules} applies them to Raft entries.
 *
 * <p>A manager must replay any release's Raft log to the state that this release reached, so a
 * constant is never removed or changed, whatever the minimum feature level is.
 */
public enum Schema {
  /** A task's start records the node of its replica's local volume. */
  VOLUME_LOCATIONS(6),
  /** Records of each volume's copies and writers replace those locations. */
  VOLUME_RECORDS(7),
  /** An empty entry that is older than its predecessor moves the stored times back. */
  TIME_REWIND(7),
  /** Such an entry keeps the expiry dates of earlier credentials. */
  REWIND_KEEPS_CREDENTIALS(8),
  /** A new task gets a fencing token and a run ID. */
  TASK_INSTANCES(8),
  /** Writers follow a volume's new copy, and a start records the node of a replica's host paths. */
  VOLUME_MARKS(8),
  /** A new task gets its service's shard count. */
  SHARDS(9),
  /** Each host path of a project records the services and nodes that write it. */
  HOST_PATHS(10),
  /** Fencing tokens can be ahead of the Raft index, so a restore must continue above them. */
  TOKEN_OFFSET(11),
  /** A restore's generation can be lower than its object versions imply. */
  RESTORE_INDEX(11),
  /** The records of a removed node's latest copies, and of a host path's former nodes, stay. */
  DATA_SAFETY(12);

  private final int level;

  Schema(int level) {
    this.level = level;
  }

  public int level() {
    return level;
  }

  /** Whether data of this feature level has the meaning. */
  public boolean isIn(int featureLevel) {
    return featureLevel >= level;
  }
}
