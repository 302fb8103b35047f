package dev.swarm.core.store.plan;

/**
 * The error with which a request is rejected. A rejected request changes nothing.
 *
 * @param message one line that states the problem and, unless it is obvious, the remedy
 */
public record Rejection(Kind kind, String message) {
  /** The machine-readable error category, similar to a gRPC status code. */
  public enum Kind {
    /** The request is malformed. */
    INVALID,
    NOT_FOUND,
    /** The name, port or address is taken. */
    ALREADY_EXISTS,
    /** The object changed since the caller read it. */
    STALE,
    /** The request is valid, but not in the cluster's current state. */
    FAILED_PRECONDITION,
    PERMISSION_DENIED,
    /** Retry later, or on another manager. */
    UNAVAILABLE,
    /** The requested feature is not implemented. */
    UNIMPLEMENTED,
    /** A service would no longer reach its data, and the request asked to prevent that. */
    DATA_LOSS
  }

  /** An exception that carries a request's rejection to the caller. */
  public static final class RejectedException extends Exception {
    private static final long serialVersionUID = 1L;
    private final transient Rejection rejection;

    public RejectedException(Rejection rejection) {
      super(rejection.message(), null, true, false); // an expected result: no stack trace
      this.rejection = rejection;
    }

    public Rejection rejection() {
      return rejection;
    }
  }

  public static Rejection invalid(String message) {
    return new Rejection(Kind.INVALID, message);
  }

  public static Rejection notFound(String message) {
    return new Rejection(Kind.NOT_FOUND, message);
  }

  /** Returns the rejection for an update that supplies an outdated object version. */
  public static Rejection stale() {
    return new Rejection(Kind.STALE, "update out of sequence");
  }
}
