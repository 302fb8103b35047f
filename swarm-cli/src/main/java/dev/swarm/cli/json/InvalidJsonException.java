package dev.swarm.cli.json;

/** Thrown if a client's JSON has an invalid value. The message gives the field's path. */
public final class InvalidJsonException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public InvalidJsonException(String message) {
    super(message);
  }

  public static InvalidJsonException at(String path, String what) {
    return new InvalidJsonException(
        "invalid request: " + (path.isEmpty() ? "" : path + ": ") + what);
  }
}
