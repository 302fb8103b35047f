package dev.swarm.core.install.doctor;

/**
 * The result of one {@code swarm doctor} check of whether a host can be a node.
 *
 * @param check the name of the check, such as {@code kernel}
 * @param remedy what the operator must do; empty unless this is a warning or a failure
 */
public record Finding(String check, Status status, String message, String remedy) {
  /** The outcome of a check, from the least to the most severe. */
  public enum Status {
    SKIPPED,
    OK,
    /** The node works, but with a limitation, or only if the operator has taken precautions. */
    WARNING,
    /** The node cannot join a swarm, or cannot run tasks on overlay networks. */
    FAILED
  }

  public static Finding skipped(String check, String reason) {
    return new Finding(check, Status.SKIPPED, reason, "");
  }

  public static Finding ok(String check, String message) {
    return new Finding(check, Status.OK, message, "");
  }

  public static Finding warning(String check, String message, String remedy) {
    return new Finding(check, Status.WARNING, message, remedy);
  }

  public static Finding failed(String check, String message, String remedy) {
    return new Finding(check, Status.FAILED, message, remedy);
  }

  public String text() {
    return remedy.isEmpty() ? message : message + ": " + remedy;
  }
}
