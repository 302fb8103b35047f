package dev.swarm.core.install.doctor;

import java.util.List;
import java.util.Optional;

/**
 * Access to a host's commands and files for {@code swarm doctor}. No check changes the host's
 * configuration.
 */
public interface Host {
  /**
   * The result of a command.
   *
   * @param exitCode negative if the command exceeded its time or output limit
   */
  record Output(int exitCode, String text) {
    public boolean succeeded() {
      return exitCode == 0;
    }
  }

  /** Runs a command with the given standard input. Returns empty if it is not installed. */
  Optional<Output> run(List<String> command, String input);

  /** Returns a file's content, or empty if the file cannot be read. */
  Optional<String> read(String path);

  /** Returns the standard output of a command, or empty unless the command succeeds. */
  default Optional<String> output(String... command) {
    return run(List.of(command), "").filter(Output::succeeded).map(Output::text);
  }

  default boolean isRoot() {
    return read("/proc/self/status")
        .orElse("")
        .lines()
        .anyMatch(line -> line.matches("Uid:\\s+\\d+\\s+0\\s.*"));
  }
}
