package dev.swarm.cli.sim.outcome;

/** The reasons for which a task may start without a write. The testing page lists their shares. */
public enum DataExcuse {
  /** Another replica wrote it, and a spec asks for a copy of the volume on each node. */
  PER_NODE(8),
  /** The operator gave it up with {@code --leave-volumes}. */
  LEFT(10),
  /** The operator chose another copy, imported one, or removed this one. */
  RESOLVED(5),
  /** The operator restored a backup from before the write. */
  RESTORED(10),
  /** The stated wait ran out while the data's node was unavailable, and a replacement took over. */
  WAIT_RAN_OUT(3),
  /** The stated wait ran out while the data's node was up, but could not take the task. */
  NO_ROOM(1),
  /** The stated wait is finite and the node was removed, or is zero and the node was excluded. */
  WAIT_SKIPPED(3),
  /** Below feature level 12, the reply to a request named the volume, or was lost. */
  WARNED_BELOW_LEVEL_12(4),
  /** The write was made by a start without the data, which failed or was cancelled. */
  NEVER_TOOK_OVER(1),
  /** A reader was created before the first writer, and was then replaced. */
  READER_CAME_FIRST(2),
  /**
   * A disk was reverted or cloned, and the managers could know of no writer's start since its
   * snapshot.
   */
  REVERTED_UNNOTICED(0.3),
  /** The managers lost their records, and the node could not report its volumes in time. */
  RECORDS_LOST(0.5),
  /** The last disk with the write lost it while no service mounted the volume. */
  LOST_WHILE_UNUSED(0.3);

  private final double percentMax;

  DataExcuse(double percentMax) {
    this.percentMax = percentMax;
  }

  /** Returns the highest share of generated runs that may need this excuse. */
  public double percentMax() {
    return percentMax;
  }
}
