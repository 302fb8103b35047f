package dev.swarm.cli.terminal;

import java.io.IOException;

/** The user's terminal. */
public sealed interface Terminal permits JLineTerminal, WindowsConsole {
  record Size(int rows, int columns) {
    static final Size DEFAULT = new Size(24, 80);
  }

  static Terminal current() {
    return System.getProperty("os.name", "").startsWith("Windows")
        ? new WindowsConsole()
        : JLineTerminal.INSTANCE;
  }

  /** Whether standard output is a terminal. */
  boolean showsOutput();

  /** Whether standard input is a terminal. */
  boolean suppliesInput();

  /**
   * Passes every key, including Ctrl-C, to the reader of standard input, which must be a terminal.
   *
   * @return restores the settings; this also happens if a signal ends the client
   */
  Runnable enterRawMode() throws IOException;

  /** Hides what the user types. Returns the same as {@link #enterRawMode}. */
  Runnable disableEcho() throws IOException;

  /** Returns the terminal's size, or a default if there is no terminal or it has no size. */
  Size size();

  /** Returns the width of {@link #size}, which can be much faster. */
  default int columns() {
    return size().columns();
  }

  /** Runs {@code action} on another thread whenever the size changes. */
  void onResize(Runnable action);
}
