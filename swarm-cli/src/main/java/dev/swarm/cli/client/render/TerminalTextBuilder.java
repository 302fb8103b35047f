package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.base.text.Printable;
import java.util.Map;
import java.util.TreeMap;

/** Builds multi-line text for the terminal and sanitizes control characters in it. */
final class TerminalTextBuilder {
  private final StringBuilder out = new StringBuilder();

  TerminalTextBuilder line(String text) {
    out.append(safe(text)).append('\n');
    return this;
  }

  /**
   * Appends text that may span several lines, such as a PEM certificate, and keeps its line breaks.
   */
  TerminalTextBuilder raw(String text) {
    out.append(Printable.lines(text)).append('\n');
    return this;
  }

  TerminalTextBuilder lineIf(boolean condition, String text) {
    return condition ? line(text) : this;
  }

  /** Appends {@code label} and the value, unless the value is missing or empty. */
  TerminalTextBuilder lineIf(String label, JsonNode value) {
    String text = value.isMissingNode() || value.isNull() ? "" : value.asText();
    return lineIf(!text.isEmpty(), label + text);
  }

  /**
   * Appends the line {@code head}, then {@code before + key + between + value} for each entry,
   * sorted by key. Omits {@code between} if the value is empty. Appends nothing if there are no
   * entries.
   */
  TerminalTextBuilder map(String head, JsonNode entries, String before, String between) {
    if (entries.isEmpty()) {
      return this;
    }
    line(head);
    Map<String, String> sorted = new TreeMap<>();
    entries.properties().forEach(e -> sorted.put(e.getKey(), e.getValue().asText()));
    sorted.forEach((key, value) -> line(before + key + (value.isEmpty() ? "" : between + value)));
    return this;
  }

  /** Makes control characters harmless to the terminal. Keeps tabs, which separate columns. */
  private static String safe(String text) {
    return Printable.lines(text).replace("\n", "\\n");
  }

  @Override
  public String toString() {
    return out.toString();
  }
}
