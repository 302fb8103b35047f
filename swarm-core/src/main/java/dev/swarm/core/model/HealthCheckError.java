package dev.swarm.core.model;

/** The texts by which a task's error shows a failed health check. */
public final class HealthCheckError {
  /** Both Docker Engine and native nodes use this text, and clients match on it. */
  private static final String UNHEALTHY = "unhealthy container";

  static final String LAST_CHECK = "the last health check ";

  /** The error if the result of the last check is unknown. */
  public static final String PLAIN = "dockerexec: " + UNHEALTHY;

  private HealthCheckError() {}

  /**
   * Returns the error with the result of the last check.
   *
   * @param exitCode negative if the check timed out or could not be started
   */
  public static String of(int exitCode, String output) {
    String check;
    if (exitCode < 0) {
      check =
          output.isEmpty()
              ? TaskPhrase.CHECK_FAILED_WITHOUT_OUTPUT.text()
              : TaskPhrase.CHECK_FAILED.text(output);
    } else {
      check =
          output.isEmpty()
              ? TaskPhrase.CHECK_EXITED_WITHOUT_OUTPUT.text(exitCode)
              : TaskPhrase.CHECK_EXITED.text(exitCode, output);
    }
    return PLAIN + ": " + check;
  }

  public static boolean isIn(String error) {
    return error.contains(UNHEALTHY);
  }

  /** Whether {@code error} ends with a check's output, which can be any text. */
  public static boolean quotesCheck(String error) {
    return error.contains(UNHEALTHY + ": " + LAST_CHECK);
  }
}
