package dev.swarm.cli.client.render;

import dev.swarm.core.base.text.Printable;
import java.util.List;
import java.util.function.Consumer;

/** Builds a report of titled lists and numbered steps, and escapes control characters in it. */
final class ReportTextBuilder {
  private static final int ITEMS_MAX = 20;

  private final StringBuilder out = new StringBuilder();
  private final String jsonCommand;

  /**
   * Creates an empty report.
   *
   * @param jsonCommand the command that prints the items that a long list omits
   */
  ReportTextBuilder(String jsonCommand) {
    this.jsonCommand = jsonCommand;
  }

  ReportTextBuilder line(String text) {
    out.append(Printable.of(text)).append('\n');
    return this;
  }

  /** Appends a line, after a blank line unless the report is empty. */
  ReportTextBuilder paragraph(String text) {
    return out.isEmpty() ? line(text) : line("").line(text);
  }

  /** Appends the title and the first items, or nothing if there are no items. */
  <T> ReportTextBuilder section(String title, List<T> items, Consumer<T> append) {
    if (!items.isEmpty()) {
      paragraph(title);
      items.stream().limit(ITEMS_MAX).forEach(append);
    }
    if (items.size() > ITEMS_MAX) {
      line("  and %d more; '%s' lists all".formatted(items.size() - ITEMS_MAX, jsonCommand));
    }
    return this;
  }

  ReportTextBuilder section(String title, List<String> texts) {
    return section(title, texts, this::item);
  }

  ReportTextBuilder item(String text) {
    return line("  - " + text);
  }

  /** Appends a numbered step, with its commands on lines of their own for copying. */
  ReportTextBuilder step(int indent, int number, String text, List<String> commands) {
    line(" ".repeat(indent) + number + ". " + text);
    commands.forEach(command -> line(" ".repeat(indent + 5) + command));
    return this;
  }

  static String count(int number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  /** Joins the first {@code max} names, and counts the others. */
  static String names(List<String> names, int max) {
    return names.size() <= max
        ? String.join(", ", names)
        : String.join(", ", names.subList(0, max)) + " and " + (names.size() - max) + " more";
  }

  @Override
  public String toString() {
    return out.toString();
  }
}
