package dev.swarm.core.model;

import java.time.Duration;
import java.time.Instant;

/**
 * How a node is drained. The node keeps this record until it is active again.
 *
 * @param deadline when the tasks that remain on the node are shut down
 * @param paced whether each service moves within its update parallelism. Otherwise, only
 *     start-first tasks wait for their replacements, and all of them move concurrently
 * @param stopUnplaceable whether tasks that fit on no other node are stopped as soon as the other
 *     tasks have moved, instead of at the deadline
 * @param keepVolumes whether replicas with a local volume on the node wait for the node to become
 *     active again, instead of moving without their data. From feature level 12, they always do in
 *     a drain that is not paced
 * @param moveVolumes whether local volumes move to other nodes, followed by their replicas. Below
 *     feature level 12, without {@code keepVolumes}, only the volumes of services that wait
 *     indefinitely move
 */
public record Drain(
    Instant startedAt,
    Instant deadline,
    boolean paced,
    boolean stopUnplaceable,
    boolean keepVolumes,
    boolean moveVolumes) {
  /** The time from the start of a drain to its deadline, unless the request sets another. */
  public static final Duration DEFAULT_DEADLINE = Duration.ofMinutes(5);

  /** Creates a drain that moves no volumes. */
  public Drain(
      Instant startedAt,
      Instant deadline,
      boolean paced,
      boolean stopUnplaceable,
      boolean keepVolumes) {
    this(startedAt, deadline, paced, stopUnplaceable, keepVolumes, false);
  }

  /** Returns the drain that begins when a node update sets the availability to drain. */
  public static Drain unpaced(Instant now) {
    return unpaced(now, false);
  }

  /** Like {@link #unpaced(Instant)}, and optionally moves the data that services must not leave. */
  public static Drain unpaced(Instant now, boolean moveVolumes) {
    return new Drain(now, now.plus(DEFAULT_DEADLINE), false, false, false, moveVolumes);
  }

  /**
   * Returns the drain that begins when a node update has the label {@code dev.swarm.leave-volumes}.
   */
  public static Drain withoutData(Instant now) {
    return new Drain(now, now.plus(DEFAULT_DEADLINE), true, true, false, false);
  }

  public boolean isOverdue(Instant now) {
    return !now.isBefore(deadline);
  }
}
