package dev.swarm.cli.daemon.demo;

import java.io.PrintStream;

/**
 * Prints the demo like a shell session. Explanations appear as comments, and each command follows a
 * prompt with its node's name. The output does not rely on colours. Thread-safe.
 */
public final class DemoPrinter {
  private static final String NARRATION = "\u001b[1;36m";
  private static final String COMMAND = "\u001b[1m";
  private static final String FAILURE_STYLE = "\u001b[1;31m";
  private static final String PLAIN = "\u001b[0m";

  private final PrintStream out;
  private final boolean colours;
  private boolean muted;

  public DemoPrinter(PrintStream out, boolean colours) {
    this.out = out;
    this.colours = colours;
  }

  /** Prints lines as shell comments. */
  void explain(String... lines) {
    StringBuilder text = new StringBuilder("\n");
    for (String line : lines) {
      text.append(styled(NARRATION, "# " + line)).append('\n');
    }
    print(text.toString());
  }

  /** Prints a command as if it were typed on {@code node}. */
  void command(String node, String line) {
    print("\n" + styled(COMMAND, node + " $ " + line) + "\n");
  }

  void line(String text) {
    print(text + "\n");
  }

  void error(String text) {
    print("\n" + styled(FAILURE_STYLE, text) + "\n");
  }

  private String styled(String style, String text) {
    return colours ? style + text + PLAIN : text;
  }

  private synchronized void print(String text) {
    if (!muted) {
      out.print(text);
      out.flush();
    }
  }

  /** Prints a final message and suppresses all later output. */
  synchronized void printAndMute(String text) {
    print(text);
    muted = true;
  }
}
