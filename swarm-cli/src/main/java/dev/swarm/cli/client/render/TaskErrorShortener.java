package dev.swarm.cli.client.render;

import dev.swarm.core.model.RegistryError;
import dev.swarm.core.model.TaskPhrase;
import java.util.regex.Pattern;

/** Shortens a task's error to its cause, which engines put after a long chain of operations. */
public final class TaskErrorShortener {
  /** The name of the task in a message about its service. */
  private static final Pattern TASK = Pattern.compile("^task \\S+ on node \\S+: ");

  private static final Pattern OPERATIONS =
      Pattern.compile(
          "(?:starting container failed|failed to create task for container"
              + "|failed to create shim(?: task)?|OCI runtime create failed|runc create failed"
              + "|container_linux\\.go:\\d+|unable to start container process"
              + "|starting container process caused|error during container init"
              + "|failed to set up container networking"
              + "|driver failed programming external connectivity on endpoint \\S+ \\(\\w+\\)"
              + "|invalid mount config for type \"bind\"|dockerexec): ");

  private static final String MISSING_SOURCE = "bind source path does not exist";

  private TaskErrorShortener() {}

  /** Returns the error unchanged if it fits into {@code width} columns. */
  public static String shorten(String error, int width) {
    if (TextWidthCalculator.truncate(error, width).equals(error)) {
      return error;
    }
    return TextWidthCalculator.truncate(cause(error), width);
  }

  /** Like {@link #shorten}, but never cuts a path that the user must create. */
  public static String shortenLine(String error, int width) {
    int missing = error.indexOf(MISSING_SOURCE);
    return missing >= 0 ? error.substring(missing) : shorten(error, width);
  }

  private static String cause(String message) {
    String error = TASK.matcher(message).replaceFirst("");
    return RegistryError.ofTask(error)
        .map(known -> TaskPhrase.PULL_FAILED.text(known.cause()))
        .orElseGet(() -> OPERATIONS.matcher(error).replaceAll(""));
  }
}
