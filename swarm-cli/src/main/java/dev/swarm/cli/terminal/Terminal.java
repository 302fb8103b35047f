package dev.swarm.cli.terminal;

import java.util.Optional;

/** The user's terminal. A method that changes its settings returns whether it has succeeded. */
public sealed interface Terminal permits Stty, WindowsConsole {
  record Size(int rows, int columns) {
    static final Size DEFAULT = new Size(24, 80);
  }

  static Terminal current() {
    return System.getProperty("os.name", "").startsWith("Windows")
        ? new WindowsConsole()
        : new Stty();
  }

  /** Whether standard output is a terminal. */
  boolean showsOutput();

  /** Returns the settings for {@link #restore}, or empty if standard input is not a terminal. */
  Optional<String> settings();

  /** Passes every key, including Ctrl-C, to the reader of standard input. */
  boolean enterRawMode();

  boolean disableEcho();

  void restore(String settings);

  /** Returns the terminal's size, or a default if there is no terminal or it has no size. */
  Size size();

  /** Runs {@code action} on another thread whenever the size changes. */
  void onResize(Runnable action);
}
