package dev.swarm.cli.client.command.service;

import java.util.Optional;

/**
 * The rules for waiting until services converge.
 *
 * @param quiet whether to hide progress
 * @param showsLogs whether to print the last log lines of a failed task
 * @param hasNextStep whether the command acts on the outcome, so that the first failure ends the
 *     wait and Ctrl-C does not count as success
 * @param failsOnCrashLoop whether repeated failures of one replica fail the wait
 */
public record WaitOptions(
    boolean quiet,
    Optional<Deadline> deadline,
    boolean showsLogs,
    boolean hasNextStep,
    boolean failsOnCrashLoop) {
  /**
   * The time at which a wait fails.
   *
   * @param nanoTime on the client's monotonic clock
   * @param limit the timeout as the user wrote it
   */
  public record Deadline(long nanoTime, String limit) {}

  static WaitOptions plain(boolean quiet) {
    return new WaitOptions(quiet, Optional.empty(), false, false, false);
  }
}
