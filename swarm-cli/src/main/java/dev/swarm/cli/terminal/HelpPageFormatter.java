package dev.swarm.cli.terminal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Formats help pages, and wraps their lines at spaces. */
public final class HelpPageFormatter {
  private static final int WIDTH_DEFAULT = 80;
  private static final int WIDTH_MIN = 40;
  private static final String INDENT = "  ";
  private static final int GAP = 3;

  /** A space, unless it separates the word "default" from its value. */
  private static final Pattern BREAK = Pattern.compile("(?<!\\(default) ");

  private final int width;

  public HelpPageFormatter(int width) {
    this.width = Math.max(WIDTH_MIN, width);
  }

  /**
   * Returns a formatter for the width in {@code COLUMNS}, or else the terminal's, or else 80. This
   * can load JLine, so call it only to print help.
   *
   * @param terminal whether standard output is a terminal
   */
  public static HelpPageFormatter of(Map<String, String> environment, boolean terminal) {
    String columns = environment.getOrDefault("COLUMNS", "");
    if (columns.matches("[1-9][0-9]{0,3}")) {
      return new HelpPageFormatter(Integer.parseInt(columns));
    }
    return new HelpPageFormatter(terminal ? Terminal.current().columns() : WIDTH_DEFAULT);
  }

  /** Returns the page of the command {@code path}: its usage, summary, example and options. */
  public String page(String path, String usage, String summary, List<Flag> all) {
    StringBuilder page = new StringBuilder(wrap("Usage:  ", usage)).append('\n');
    summary.lines().map(this::paragraph).forEach(page::append);
    // The example is never wrapped, so that it can be copied.
    CommandExamples.of(path).ifPresent(line -> page.append("\nExample:\n" + INDENT + line + "\n"));
    List<Flag> flags = new ArrayList<>(all);
    flags.sort(Comparator.comparing(Flag::name));
    if (!flags.isEmpty()) {
      page.append("\nOptions:\n");
      columns(page, flags.stream().map(HelpPageFormatter::row).toList());
    }
    return page.toString();
  }

  private static String[] row(Flag flag) {
    String letter = flag.letter() == '\0' ? "    " : "-" + flag.letter() + ", ";
    String label = flag.label().isEmpty() ? "" : " " + flag.label();
    return new String[] {letter + "--" + flag.name() + label, flag.help()};
  }

  /**
   * Appends terms with their descriptions, which get at least half of the width. The description of
   * a term that is too long for that starts on the next line.
   */
  public void columns(StringBuilder page, List<String[]> rows) {
    int longest = rows.stream().mapToInt(row -> row[0].length()).max().orElse(0);
    int start = Math.min(INDENT.length() + longest + GAP, width / 2);
    for (String[] row : rows) {
      String term = INDENT + row[0];
      if (term.length() + GAP > start) {
        page.append(term).append('\n');
        term = "";
      }
      page.append(wrap(term + " ".repeat(start - term.length()), row[1]));
    }
  }

  public String paragraph(String text) {
    return wrap("", text);
  }

  /** Wraps {@code text} to the right of {@code prefix}. A word is never split. */
  private String wrap(String prefix, String text) {
    String[] words = BREAK.split(text, -1);
    StringBuilder lines = new StringBuilder(prefix).append(words[0]);
    int lineStart = 0;
    for (int i = 1; i < words.length; i++) {
      if (lines.length() - lineStart + 1 + words[i].length() > width) {
        lineStart = lines.append('\n').length();
        lines.repeat(' ', prefix.length());
      } else {
        lines.append(' ');
      }
      lines.append(words[i]);
    }
    return lines.append('\n').toString();
  }
}
