package dev.swarm.core.control;

import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.Kind;
import dev.swarm.core.store.plan.Verdict;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Builds the errors that reject API requests. Messages stay on one line, even with hostile user
 * input.
 */
public final class Refuse {
  private static final int MESSAGE_CHARS_MAX = 400;

  private Refuse() {}

  public static Rejection invalid(String message) {
    return of(Kind.INVALID, message);
  }

  public static Rejection exists(String message) {
    return of(Kind.ALREADY_EXISTS, message);
  }

  public static Rejection precondition(String message) {
    return of(Kind.FAILED_PRECONDITION, message);
  }

  public static Rejection unimplemented(String message) {
    return of(Kind.UNIMPLEMENTED, message);
  }

  /** Returns a not-found rejection with its own message. */
  public static Rejection missing(String message) {
    return of(Kind.NOT_FOUND, message);
  }

  public static Rejection denied(String message) {
    return of(Kind.PERMISSION_DENIED, message);
  }

  /**
   * Returns a not-found rejection, or an invalid-request rejection if the ID is blank.
   *
   * @param what the kind of object, such as {@code service}
   */
  public static Rejection notFound(String what, String id) {
    return id.isBlank()
        ? invalid("the id of the " + what + " is missing")
        : of(Kind.NOT_FOUND, what + " " + id + " not found");
  }

  /**
   * Guards a request handler with a validation result: the request is rejected with {@code wrong}
   * if it is present, and otherwise goes to {@code decision}.
   */
  public static <R> Decision<R> unless(Optional<Rejection> wrong, Supplier<Decision<R>> decision) {
    return wrong
        .<Decision<R>>map(rejection -> (draft, context) -> Verdict.reject(rejection))
        .orElseGet(decision);
  }

  /** Throws the result of a failed check. */
  public static void ifPresent(Optional<Rejection> wrong) throws Rejection.RejectedException {
    if (wrong.isPresent()) {
      throw new Rejection.RejectedException(wrong.get());
    }
  }

  private static Rejection of(Kind kind, String message) {
    return new Rejection(kind, oneLine(message));
  }

  /** Replaces control characters with spaces and truncates long text. */
  static String oneLine(String text) {
    int end = Math.min(text.length(), MESSAGE_CHARS_MAX);
    StringBuilder line = new StringBuilder(end + 1);
    for (int i = 0; i < end; i++) {
      char c = text.charAt(i);
      line.append(Character.isISOControl(c) || c == '\u2028' || c == '\u2029' ? ' ' : c);
    }
    return text.length() > end ? line.append('…').toString() : line.toString();
  }
}
