package dev.swarm.cli.client.command.flag;

import dev.swarm.cli.terminal.ExitCode;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.TextSplitter;
import java.util.List;

/** Thrown for an invalid command line. Carries the exit code. */
public final class UsageError extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int exitCode;

  private UsageError(int exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  /** Returns the error for an unknown flag or a missing value. */
  public static UsageError flag(String message) {
    return new UsageError(ExitCode.FLAGS, message);
  }

  public static UsageError value(Flag flag, String text, IllegalArgumentException why) {
    return new UsageError(
        ExitCode.FLAGS,
        why instanceof InvalidValueException
            ? flag.display() + " takes " + why.getMessage()
            : flag.display()
                + " does not take "
                + TextSplitter.quoted(text)
                + ": "
                + why.getMessage());
  }

  /**
   * Returns the error for a value that is not among the flag's choices. It exits with 1, like
   * Docker.
   */
  public static UsageError choice(Flag flag, String value) {
    List<String> choices = flag.choices();
    String last = choices.getLast();
    String others = String.join(", ", choices.subList(0, choices.size() - 1));
    return new UsageError(
        1,
        flag.display()
            + " takes "
            + others
            + " or "
            + last
            + ", not "
            + TextSplitter.quoted(value));
  }

  /** Returns the error for arguments that conflict with each other or with the target object. */
  public static UsageError conflict(String message) {
    return new UsageError(1, message);
  }

  public int exitCode() {
    return exitCode;
  }
}
