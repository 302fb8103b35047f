package dev.swarm.core.base.text;

/** Thrown for a value that cannot be parsed. The message describes the expected value. */
public final class InvalidValueException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  /**
   * Creates the exception.
   *
   * @param wanted the expected value with its article, such as {@code a whole number}
   * @param text the actual value
   */
  public InvalidValueException(String wanted, String text) {
    super(wanted + ", not " + TextSplitter.quoted(text));
  }
}
