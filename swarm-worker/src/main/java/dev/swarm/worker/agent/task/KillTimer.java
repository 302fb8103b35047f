package dev.swarm.worker.agent.task;

import java.time.Duration;
import java.util.List;

/** Kills tasks at set times, even if the daemon or the engine has stopped or hangs by then. */
@FunctionalInterface
public interface KillTimer {
  KillTimer NONE = kills -> {};

  /**
   * One task to kill.
   *
   * @param containerId empty if the task has no container
   * @param delay the time from now
   */
  record Kill(String taskId, String containerId, Duration delay) {}

  /** Replaces all pending kills, including those that an earlier daemon set for these tasks. */
  void set(List<Kill> kills);
}
