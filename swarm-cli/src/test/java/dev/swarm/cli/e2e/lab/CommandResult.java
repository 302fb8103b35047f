package dev.swarm.cli.e2e.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The exit code, standard output and standard error of a finished command. */
public record CommandResult(String command, int code, String out, String err) {

  public String ok() {
    assertEquals(0, code, this::toString);
    return out;
  }

  public String line() {
    return ok().strip();
  }

  public CliTable table() {
    return CliTable.parse(ok());
  }

  public void assertRejected(String... words) {
    assertEquals(1, code, this::toString);
    assertEquals(1, err.strip().lines().count(), this::toString);
    for (String word : words) {
      assertTrue(err.contains(word), () -> "no \"" + word + "\" in " + this);
    }
  }

  /** Asserts a usage error: Docker's exit code 125, and a message that contains all these words. */
  public void assertUsageError(String... words) {
    assertEquals(125, code, this::toString);
    for (String word : words) {
      assertTrue(err.contains(word), () -> "no \"" + word + "\" in " + this);
    }
  }

  public boolean succeeded() {
    return code == 0;
  }

  @Override
  public String toString() {
    return "$ " + command + "  (exit code " + code + ")\n" + out + err;
  }
}
