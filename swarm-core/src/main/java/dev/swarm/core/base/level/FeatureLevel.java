package dev.swarm.core.base.level;

/**
 * Versions of the data format that managers write to the Raft log. A manager that supports a level
 * can read that level and all lower ones. A cluster's level is never lowered. {@link
 * ClusterFeature} lists what each level above the minimum adds.
 */
public final class FeatureLevel {
  /** The lowest level; also assumed for binaries and clusters that report none. */
  public static final int FIRST = 4;

  /** The lowest level at which a manager acts as the leader, and that a daemon must support. */
  public static final int MINIMUM = 11;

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
