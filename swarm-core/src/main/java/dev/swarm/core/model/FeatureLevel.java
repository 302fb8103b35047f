package dev.swarm.core.model;

/**
 * What managers write into their log, as one number: whoever knows a level can read all that is
 * written at it and at lower ones. A cluster's level is never lowered. When a program gets to know
 * another one is said in CONTRIBUTING.md.
 */
public final class FeatureLevel {
  /** The first that there was; also that of programs and clusters that say none. */
  public static final int FIRST = 4;

  /** From here on there are join tokens with limits. */
  public static final int INVITATIONS = 5;

  /** From here on the state records mass-failure holds and the nodes of node-local volumes. */
  public static final int SAFE_FAILOVER = 6;

  /** From here on a port can be published on one host address. */
  public static final int HOST_ADDRESSES = 6;

  private static final int KNOWN = SAFE_FAILOVER;

  private FeatureLevel() {}

  /** The newest that this program knows. */
  public static int known() {
    return KNOWN;
  }

  /** The level that a message says, where 0 stands for none. */
  public static int said(int level) {
    return Math.max(level, FIRST);
  }

  /** What is wrong with {@code what}, for people, where this program does not know its level. */
  public static String unknown(String what, int level) {
    return "%s has feature level %d, but this Swarm version reads data formats only up to level %d: run a newer version"
        .formatted(what, level, known());
  }
}
