package dev.swarm.cli.client.command.framework;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Displays progress lines such as {@code 1/3: running} while a command waits for a service. On a
 * terminal they are redrawn in place; otherwise each change is printed as a new line.
 */
public final class ProgressDisplay {
  /** The output mode: redraw in place, append lines, or print nothing. */
  public enum OutputMode {
    TERMINAL,
    PLAIN,
    SILENT
  }

  /**
   * One progress line, {@code id: text}, with a progress bar if {@code barTotal} is not 0.
   *
   * @param id the line's label; a line replaces an earlier line with the same label
   */
  public record Line(String id, String text, int bar, int barTotal) {
    public static Line plain(String id, String text) {
      return new Line(id, text, 0, 0);
    }
  }

  private static final int BAR_WIDTH = 50;

  private final PrintStream out;
  private final OutputMode outputMode;
  private final DisplayedLines displayedLines;
  private final String prefix;
  private final Map<String, Integer> countdowns = new HashMap<>();

  /**
   * The text last printed for each progress line. Shared when several services show progress on one
   * screen.
   */
  private static final class DisplayedLines {
    private final Map<String, String> shown = new LinkedHashMap<>();
    private int drawn;
  }

  public ProgressDisplay(PrintStream out, OutputMode outputMode) {
    this(out, outputMode, new DisplayedLines(), "");
  }

  /** Returns a display on the command's standard output. */
  public static ProgressDisplay of(CommandContext context, boolean quiet) {
    OutputMode visible =
        context.clientEnvironment().terminal() ? OutputMode.TERMINAL : OutputMode.PLAIN;
    return new ProgressDisplay(context.out(), quiet ? OutputMode.SILENT : visible);
  }

  private ProgressDisplay(
      PrintStream out, OutputMode outputMode, DisplayedLines displayedLines, String prefix) {
    this.out = out;
    this.outputMode = outputMode;
    this.displayedLines = displayedLines;
    this.prefix = prefix;
  }

  /**
   * Returns a display for one of several services. It shares this output and prefixes lines with
   * {@code name}.
   */
  public ProgressDisplay of(String name) {
    return new ProgressDisplay(out, outputMode, displayedLines, name + " ");
  }

  public synchronized void show(List<Line> lines) {
    switch (outputMode) {
      case SILENT -> {}
      case PLAIN -> lines.forEach(this::append);
      case TERMINAL -> redraw(lines);
    }
    out.flush();
  }

  public void show(Line line) {
    show(List.of(line));
  }

  /**
   * Shows a line that counts down, such as "Waiting 5 seconds". Without a terminal, only the first
   * value is printed.
   */
  public void countdown(Line line, int value) {
    if (outputMode == OutputMode.PLAIN && countdowns.getOrDefault(line.id(), 0) >= value) {
      return;
    }
    countdowns.put(line.id(), value);
    show(line);
  }

  /**
   * Resets the {@link #countdown} {@code id}. Without a terminal, each countdown is printed only
   * once until reset.
   */
  public void restart(String id) {
    countdowns.remove(id);
  }

  private void append(Line line) {
    String id = prefix + line.id();
    String text = line.text().isBlank() ? "" : id + ": " + line.text().strip();
    if (!text.isEmpty() && !text.equals(displayedLines.shown.put(id, text))) {
      out.print(text + "\n");
    }
  }

  private void redraw(List<Line> lines) {
    boolean changed = false;
    for (Line line : lines) {
      String id = prefix + line.id();
      String text = id + ": " + line.text() + bar(line);
      changed |= !text.equals(displayedLines.shown.put(id, text));
    }
    if (!changed) {
      return;
    }
    StringBuilder frame = new StringBuilder();
    if (displayedLines.drawn > 0) {
      frame.append("\u001b[").append(displayedLines.drawn).append('A');
    }
    for (String text : new ArrayList<>(displayedLines.shown.values())) {
      frame.append("\r\u001b[2K").append(text).append('\n');
    }
    displayedLines.drawn = displayedLines.shown.size();
    out.print(frame);
  }

  private static String bar(Line line) {
    if (line.barTotal() == 0) {
      return "";
    }
    int filled = line.bar() * BAR_WIDTH / line.barTotal();
    return " [" + "=".repeat(filled) + ">" + " ".repeat(BAR_WIDTH - filled) + "]";
  }
}
