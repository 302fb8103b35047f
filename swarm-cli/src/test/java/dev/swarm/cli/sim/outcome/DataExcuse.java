package dev.swarm.cli.sim.outcome;

/** The reasons for which a task may start without a write. The testing page lists their shares. */
public enum DataExcuse {
  /** The reply to a request named the volume. */
  NAMED,
  /** The operator restored a backup from before the write. */
  RESTORED,
  /** The stated wait ran out while the data's node was unavailable, and a replacement took over. */
  WAIT_RAN_OUT,
  /** The service's own wait ran out while the data's node was up, but could not take the task. */
  NO_ROOM,
  /** The write was made by a start without the data, which failed or was cancelled. */
  NEVER_TOOK_OVER,
  /** A request that can give the data up took effect, but its reply was lost. */
  REPLY_LOST,
  /** A reader was created before the first writer, and was then replaced. */
  READER_CAME_FIRST,
  /** A disk was reverted, and the managers could know of no writer's start since its snapshot. */
  REVERTED_UNNOTICED,
  /** The swarm was below feature level 8. */
  OLD_LEVEL,
  /** The managers lost their records, and the node could not report its volumes in time. */
  RECORDS_LOST
}
