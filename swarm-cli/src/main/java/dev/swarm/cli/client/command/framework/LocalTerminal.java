package dev.swarm.cli.client.command.framework;

import dev.swarm.cli.terminal.Stty;
import java.io.IOException;
import java.util.Optional;

/** Reads and changes the settings of the user's terminal. */
public final class LocalTerminal {
  private LocalTerminal() {}

  /** Returns the current settings, or empty if standard input is not a terminal. */
  public static Optional<String> settings() {
    return Stty.run("-g");
  }

  /**
   * Passes every key, including Ctrl-C, to the reader of standard input.
   *
   * @return restores {@code settings}; this also happens if a signal ends the client
   */
  public static Runnable enterRawMode(String settings) throws IOException {
    return change(settings, "switch the terminal to raw mode", "raw", "-echo", "-iexten");
  }

  /** Hides what the user types. Returns the same as {@link #enterRawMode}. */
  static Runnable disableEcho(String settings) throws IOException {
    return change(settings, "turn off the terminal's echo", "-echo");
  }

  private static Runnable change(String settings, String operation, String... arguments)
      throws IOException {
    Runnable restore = () -> Stty.run(settings);
    Runtime.getRuntime().addShutdownHook(new Thread(restore));
    if (Stty.run(arguments).isEmpty()) {
      throw new IOException("cannot " + operation);
    }
    return restore;
  }
}
