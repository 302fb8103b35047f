package dev.swarm.core.model;

import dev.swarm.core.feature.internal.ClusterFeature;

/**
 * Versions of the data format that managers write to the Raft log. A manager that supports a level
 * can read that level and all lower ones. A cluster's level is never lowered. {@link
 * ClusterFeature} lists what each level adds.
 */
public final class FeatureLevel {
  /** The lowest level; also assumed for binaries and clusters that report none. */
  public static final int FIRST = 4;

  /** The lowest level at which a leader runs its controllers, and that a daemon must support. */
  public static final int MINIMUM = 11;

  // Earlier releases offered these constants. New code uses ClusterFeature.
  public static final int INVITATIONS = 5;
  public static final int SAFE_FAILOVER = 6;
  public static final int AGENT_REQUESTS = 6;
  public static final int HOST_ADDRESSES = 6;
  public static final int HOST_MAINTENANCE = 6;
  public static final int REVISIONS = 6;
  public static final int TASK_MOVES = 6;
  public static final int PLACEMENT = 6;
  public static final int CONTAINER_OPTIONS = 6;
  public static final int SYSTEM_SERVICES = 6;
  public static final int VOLUMES = 7;
  public static final int DEPLOYS = 7;
  public static final int IMAGE_PRUNING = 7;
  public static final int TIME_REWIND = 7;
  public static final int USERS = 7;
  public static final int USER_GRANTS = 8;
  public static final int CANARIES = 7;
  public static final int SCHEDULES = 7;
  public static final int LARGE_EXEC_OUTPUT = 7;
  public static final int REVERSIBLE_FAILOVER = 8;
  public static final int RUN_RETRIES = 8;
  public static final int ZONE_OFFSETS = 8;
  public static final int PUSHED_IMAGES = 8;
  public static final int ROLLOUTS = 8;
  public static final int TASK_INSTANCES = 8;
  public static final int REQUEST_RECEIPTS = 8;
  public static final int COMPOSE_PROJECTS = 8;
  public static final int VOLUME_MARKS = 8;
  public static final int ALERTS = 8;
  public static final int BACKUPS = 9;
  public static final int DECLARATIONS = 9;
  public static final int HEALTHY_GOAL = 9;
  public static final int PROXY = 9;
  public static final int DATA_GATE = 9;
  public static final int START_EXITED = 9;
  public static final int PROJECT_STATE = 10;

  private static final int KNOWN = ClusterFeature.newestLevel();

  private FeatureLevel() {}

  /** Returns the newest Raft log data format version that this binary can read. */
  public static int known() {
    return KNOWN;
  }

  /**
   * Normalizes a reported data format version: any value below {@link #FIRST}, such as 0 (unset),
   * counts as {@code FIRST}.
   */
  public static int said(int level) {
    return Math.max(level, FIRST);
  }

  /**
   * Returns the error message for data whose format version is too new for this binary; {@code
   * what} names the data.
   */
  public static String unknown(String what, int level) {
    return "%s has feature level %d, but this Swarm version reads data formats only up to level %d: run a newer version"
        .formatted(what, level, known());
  }
}
