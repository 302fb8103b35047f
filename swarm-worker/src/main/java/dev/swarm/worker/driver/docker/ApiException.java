package dev.swarm.worker.driver.docker;

import java.util.function.UnaryOperator;

/** A Docker Engine API call that returned an error or got no response. */
public final class ApiException extends RuntimeException {
  static final int UNANSWERED = 0;

  private static final long serialVersionUID = 1L;
  private final int status;
  private final String text;

  ApiException(int status, String message) {
    this(status, message, message);
  }

  private ApiException(int status, String message, String text) {
    super(message);
    this.status = status;
    this.text = text;
  }

  static ApiException unanswered(String what, String why) {
    return new ApiException(UNANSWERED, what + ": " + why, why);
  }

  /** Returns a copy with other texts. It has no cause, which would keep the original ones. */
  ApiException edited(UnaryOperator<String> edit) {
    return new ApiException(status, edit.apply(String.valueOf(getMessage())), edit.apply(text));
  }

  public String text() {
    return text;
  }

  /** Returns whether the engine did not respond, so that the call's outcome is unknown. */
  public boolean isUnanswered() {
    return status == UNANSWERED;
  }

  /** The HTTP status; 0 if the engine sent no usable response. */
  public int status() {
    return status;
  }
}
