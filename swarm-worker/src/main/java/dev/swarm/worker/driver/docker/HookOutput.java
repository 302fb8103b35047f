package dev.swarm.worker.driver.docker;

import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.spec.QuotedValues;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.TaskCommand;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/**
 * Reads the log of a hook's container, and quotes the end of a failed hook's output in an error.
 */
final class HookOutput {
  /** Far more than is quoted, so that a secret is whole when it is redacted. */
  private static final int KEPT_CHARS_MAX = 64 << 10;

  private static final int QUOTED_CHARS_MAX = 300;

  private HookOutput() {}

  /** Returns the end of the engine's multiplexed stream. Blocks until it ends or is closed. */
  static String read(InputStream stream) {
    CommandOutputReader reader = new CommandOutputReader(stream, false, false);
    StringBuilder text = new StringBuilder();
    try {
      for (Optional<TaskCommand.Output> next = reader.read();
          next.isPresent();
          next = reader.read()) {
        text.append(next.get().bytes().toStringUtf8());
        text.delete(0, Math.max(0, text.length() - KEPT_CHARS_MAX));
      }
      return text.toString();
    } catch (IOException closed) {
      return text.toString(); // the exit code decides, with or without the output
    }
  }

  /** Returns the error of a hook that has exited with another code than 0. */
  static EngineException failure(
      Task task, InspectedContainer container, String hook, int exitCode, String output) {
    String line =
        QuotedValues.mask(container.redact(task, output), task.getSpec())
            .strip()
            .replaceAll("\\s+", " ");
    String end = Printable.of(line.substring(Math.max(0, line.length() - QUOTED_CHARS_MAX)));
    return new EngineException(
        end.isEmpty()
            ? TaskPhrase.HOOK_EXITED_WITHOUT_OUTPUT.text(hook, exitCode)
            : TaskPhrase.HOOK_EXITED.text(hook, exitCode, end));
  }
}
