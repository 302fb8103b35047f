package dev.swarm.cli.client.command.framework;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.render.InspectOutputFormatter;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Fetches and prints the objects for {@code node inspect}, {@code service inspect} and similar
 * commands.
 */
public final class InspectCommandRunner {
  /** Fetches the JSON of one node, service or other swarm object from the daemon, by name or ID. */
  public interface ObjectFetcher {
    JsonNode read(String reference) throws IOException;
  }

  /** Formats a swarm object's JSON as the readable text of {@code inspect --pretty}. */
  public interface PrettyFormatter {
    String page(JsonNode object) throws IOException;
  }

  private InspectCommandRunner() {}

  public static List<Flag> flags() {
    return List.of(
        Flag.value("format", "string", "\"json\" or a Go template").withLetter('f'),
        Flag.toggle("pretty", "Print the information in a human friendly format"));
  }

  /**
   * Fetches and prints the swarm objects whose names or IDs are in {@code references}. Returns exit
   * code 1, after printing the errors, if any lookup failed.
   */
  public static int run(
      CommandContext commandContext,
      ParsedFlags parsedFlags,
      List<String> references,
      String noun,
      ObjectFetcher objectFetcher,
      PrettyFormatter prettyFormatter)
      throws IOException {
    String format = parsedFlags.text("format");
    boolean humanReadable =
        (parsedFlags.isDeclared("pretty") && parsedFlags.on("pretty")) || format.equals("pretty");
    if (humanReadable && !format.isEmpty() && !format.equals("pretty")) {
      throw UsageError.conflict("--format cannot be combined with --pretty");
    }
    List<JsonNode> objects = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (String reference : references) {
      try {
        objects.add(objectFetcher.read(reference));
      } catch (DaemonErrorException e) {
        failures.add(
            e.notFound()
                ? "no such " + noun + ": " + reference
                : "Error response from daemon: " + e.getMessage());
      }
    }
    if (!humanReadable) {
      commandContext.print(InspectOutputFormatter.render(objects, format));
    } else {
      for (JsonNode object : objects) {
        commandContext.line(prettyFormatter.page(object).stripTrailing());
      }
    }
    failures.forEach(failure -> commandContext.err().print(failure + "\n"));
    return failures.isEmpty() ? 0 : 1;
  }
}
