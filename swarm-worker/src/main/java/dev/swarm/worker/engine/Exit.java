package dev.swarm.worker.engine;

import dev.swarm.core.PublicApi;
import dev.swarm.core.model.TaskPhrase;
import java.util.Objects;

/**
 * The exit status of a task.
 *
 * @param failure the error to show, or empty if the task succeeded
 */
@PublicApi
public record Exit(Unit unit, String failure) {
  public Exit {
    Objects.requireNonNull(unit, "unit");
    Objects.requireNonNull(failure, "failure");
  }

  public static Exit of(Unit unit, String cause) {
    int code = unit.container().getExitCode();
    if (code == 0 && cause.isEmpty()) {
      return new Exit(unit, "");
    }
    String text = TaskPhrase.NON_ZERO_EXIT.text(code);
    return new Exit(unit, cause.isEmpty() ? text : text + ": " + cause);
  }
}
