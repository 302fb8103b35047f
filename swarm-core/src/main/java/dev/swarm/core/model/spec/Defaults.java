package dev.swarm.core.model.spec;

import java.time.Duration;

/**
 * Default values of spec fields, used by the managers and in the client's help. They match SwarmKit
 * ({@code api/defaults/service.go}) and Docker.
 */
public final class Defaults {
  /** The replica count of a service whose spec has no mode. */
  public static final int REPLICAS = 1;

  /** The delay between the end of a task and the start of its replacement. */
  public static final Duration RESTART_DELAY = Duration.ofSeconds(5);

  /** The number of slots that an update replaces concurrently. */
  public static final int UPDATE_PARALLELISM = 1;

  /** The shortest heartbeat period that can be configured. */
  public static final Duration HEARTBEAT_MIN = Duration.ofSeconds(1);

  /** How long an update watches a new task for failure. */
  public static final Duration UPDATE_MONITOR = Duration.ofSeconds(5);

  /** The time between asking a task to stop and killing it. */
  public static final Duration STOP_GRACE_PERIOD = Duration.ofSeconds(10);

  /** The number of tasks kept per slot, including ended ones. */
  public static final int TASK_HISTORY_LIMIT = 5;

  /**
   * The default heartbeat period. If a spec has this value, managers adapt the period to the
   * cluster's size.
   */
  public static final Duration HEARTBEAT_PERIOD = Duration.ofSeconds(5);

  private Defaults() {}
}
