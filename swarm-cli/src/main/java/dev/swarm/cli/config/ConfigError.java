package dev.swarm.cli.config;

import java.util.List;

/** Thrown if the daemon's configuration is invalid. Lists every problem found. */
public final class ConfigError extends Exception {
  private static final long serialVersionUID = 1;

  private final String[] problems;

  /** Creates the exception from error messages, each of which includes its location. */
  public ConfigError(List<String> problems) {
    super(String.join("\n", problems));
    this.problems = problems.toArray(String[]::new);
  }

  public List<String> problems() {
    return List.of(problems);
  }
}
