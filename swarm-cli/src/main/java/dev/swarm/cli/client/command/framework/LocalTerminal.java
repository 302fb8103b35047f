package dev.swarm.cli.client.command.framework;

import dev.swarm.cli.terminal.Terminal;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads and changes the settings of the user's terminal. */
public final class LocalTerminal {
  private LocalTerminal() {}

  /** Returns the current settings, or empty if standard input is not a terminal. */
  public static Optional<String> settings() {
    return Terminal.current().settings();
  }

  /**
   * Passes every key, including Ctrl-C, to the reader of standard input.
   *
   * @return restores {@code settings}; this also happens if a signal ends the client
   */
  public static Runnable enterRawMode(String settings) throws IOException {
    return change(settings, "switch the terminal to raw mode", Terminal::enterRawMode);
  }

  /** Hides what the user types. Returns the same as {@link #enterRawMode}. */
  static Runnable disableEcho(String settings) throws IOException {
    return change(settings, "turn off the terminal's echo", Terminal::disableEcho);
  }

  private static Runnable change(String settings, String operation, Predicate<Terminal> change)
      throws IOException {
    Terminal terminal = Terminal.current();
    Runnable restore = () -> terminal.restore(settings);
    Runtime.getRuntime().addShutdownHook(new Thread(restore));
    if (!change.test(terminal)) {
      throw new IOException("cannot " + operation);
    }
    return restore;
  }
}
