package dev.swarm.cli.node.engineapi.http;

/**
 * Thrown to answer an API request with an HTTP error status and a message for the user. Routes and
 * {@code LocalSwarmOperations} throw it. It has no stack trace.
 */
public final class ApiErrorException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int status;

  /** Creates an error with an HTTP status of 400 or above. */
  public ApiErrorException(int status, String sentence) {
    super(sentence, null, false, false);
    this.status = status;
  }

  public static ApiErrorException badRequest(String sentence) {
    return new ApiErrorException(400, sentence);
  }

  public static ApiErrorException notFound(String sentence) {
    return new ApiErrorException(404, sentence);
  }

  public static ApiErrorException missingName(String kind) {
    return badRequest("the name or id of the %s is missing".formatted(kind));
  }

  public static ApiErrorException conflict(String sentence) {
    return new ApiErrorException(409, sentence);
  }

  /** Returns a 503 error, for example if this node is not a manager or there is no leader. */
  public static ApiErrorException unavailable(String sentence) {
    return new ApiErrorException(503, sentence);
  }

  public int status() {
    return status;
  }

  public String message() {
    return String.valueOf(getMessage());
  }
}
