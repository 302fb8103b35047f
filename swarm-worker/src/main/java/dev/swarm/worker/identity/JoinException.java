package dev.swarm.worker.identity;

/** A failure to obtain a node certificate during a join or renewal. The message is for users. */
public final class JoinException extends Exception {
  private static final long serialVersionUID = 1L;

  public enum Kind {
    ADDRESS,
    UNREACHABLE,
    /** The manager's root CA does not match the token. */
    FINGERPRINT,
    /** The manager rejected the request as invalid, usually because of a wrong token secret. */
    TOKEN,
    TIMEOUT,
    /** The request failed on this node, for example because a library is missing. */
    LOCAL,
    /** The manager refused the request, or this node rejected the manager's reply. */
    REFUSED;

    /** Returns whether the failure is temporary, so that a retry may succeed. */
    public boolean mayPass() {
      return switch (this) {
        case UNREACHABLE, TIMEOUT -> true;
        case ADDRESS, FINGERPRINT, LOCAL, TOKEN, REFUSED -> false;
      };
    }
  }

  private final Kind kind;
  private final String message;

  public JoinException(Kind kind, String message) {
    super(message);
    this.kind = kind;
    this.message = message;
  }

  public JoinException(Kind kind, String message, Throwable cause) {
    super(message, cause);
    this.kind = kind;
    this.message = message;
  }

  public Kind kind() {
    return kind;
  }

  @Override
  public String getMessage() {
    return message;
  }
}
