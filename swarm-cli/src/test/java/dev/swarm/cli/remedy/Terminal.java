package dev.swarm.cli.remedy;

import java.util.Map;
import java.util.function.BooleanSupplier;

/** The swarm in which a {@link MessageCase} runs. */
public interface Terminal {
  /** What a command has printed, on both streams. */
  record Output(boolean succeeded, String text) {}

  /** Runs a command line, given without the leading {@code swarm}. */
  Output swarm(String line);

  /** Runs a command that a message has advised. */
  default Output follow(String line) {
    return swarm(line);
  }

  /** Returns a text that no command prints, such as the daemon log. */
  default String read(String source) {
    throw new IllegalArgumentException("unknown source: " + source);
  }

  /** Carries out a step that only this kind of swarm has. The step may define variables. */
  void arrange(String step, Map<String, String> variables);

  /** Lets time pass until the condition holds, and returns whether it does. */
  boolean waitUntil(BooleanSupplier condition);
}
