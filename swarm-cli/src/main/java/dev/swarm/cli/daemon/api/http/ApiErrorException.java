package dev.swarm.cli.daemon.api.http;

/**
 * Thrown to answer an API request with an HTTP error status and a message for the user. Routes and
 * {@code LocalSwarmOperations} throw it. It has no stack trace.
 */
public final class ApiErrorException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;

  /** Creates an error with an HTTP status of 400 or above. */
  public ApiErrorException(int status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  public static ApiErrorException badRequest(String message) {
    return new ApiErrorException(400, message);
  }

  public static ApiErrorException notFound(String message) {
    return new ApiErrorException(404, message);
  }

  public static ApiErrorException missingName(String kind) {
    return badRequest("the name or id of the %s is missing".formatted(kind));
  }

  public static ApiErrorException conflict(String message) {
    return new ApiErrorException(409, message);
  }

  /** Returns a 503 error, for example if this node is not a manager or there is no leader. */
  public static ApiErrorException unavailable(String message) {
    return new ApiErrorException(503, message);
  }

  public int status() {
    return status;
  }

  public String message() {
    return String.valueOf(getMessage());
  }
}
