package dev.swarm.cli.client.command.framework;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.terminal.Flag;
import java.util.List;

/** The filter and output flags that the list commands share. */
public final class ListCommandFlags {
  private ListCommandFlags() {}

  public static List<Flag> all() {
    return List.of(
        Flag.list("filter", "filter", "Filter the output (\"name=web\")").withLetter('f'),
        Flag.value("format", "string", "\"table\", \"json\" or a Go template for each line"),
        Flag.toggle("quiet", "Only display IDs").withLetter('q'));
  }

  /** Returns the output format. {@code -q} selects IDs only, unless another format was given. */
  public static String format(ParsedFlags parsedFlags) {
    String format = parsedFlags.text("format");
    return parsedFlags.on("quiet") && (format.isEmpty() || format.equals("table"))
        ? "{{.ID}}"
        : format;
  }
}
