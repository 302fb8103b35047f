package dev.swarm.core.model;

/** The texts by which a task's error shows a failed health check. */
public final class HealthCheckError {
  /** Both Docker Engine and native nodes use this text, and clients match on it. */
  private static final String UNHEALTHY = "unhealthy container";

  private static final String LAST_CHECK = UNHEALTHY + ": the last health check ";

  /** The error if the result of the last check is unknown. */
  public static final String PLAIN = "dockerexec: " + UNHEALTHY;

  private HealthCheckError() {}

  /**
   * Returns the error with the result of the last check.
   *
   * @param exitCode negative if the check timed out or could not be started
   */
  public static String of(int exitCode, String output) {
    return "dockerexec: "
        + LAST_CHECK
        + (exitCode < 0 ? "failed" : "exited with code " + exitCode)
        + (output.isEmpty() ? " and no output" : ": " + output);
  }

  public static boolean isIn(String error) {
    return error.contains(UNHEALTHY);
  }

  /** Whether {@code error} ends with a check's output, which can be any text. */
  public static boolean quotesCheck(String error) {
    return error.contains(LAST_CHECK);
  }
}
