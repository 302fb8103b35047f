package dev.swarm.cli.client.command.volume;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.Printable;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** The flags and requests that the volume commands share. */
final class VolumeRequests {
  static final Flag SIZE =
      Flag.toggle("size", "Measure each copy, which reads all of its directories").withLetter('s');

  private VolumeRequests() {}

  /** Declares a flag that names a node. It must not be empty, which would select any node. */
  static Flag nodeFlag(String name, String help) {
    return Flag.value(name, "node", help).notEmpty();
  }

  static RequestTarget target(String volume, String operation) {
    return RequestTarget.of("swarm", "volumes", volume, operation);
  }

  /** Adds the node that the user named, if any, to a request. */
  static RequestTarget onNode(CommandContext context, RequestTarget target, String node)
      throws IOException {
    return node.isEmpty() ? target : target.with("node", context.nodeReference(node));
  }

  /**
   * Lists the copies that {@code --node} selects, and warns about the nodes that did not report.
   *
   * @param name empty for all volumes
   */
  static List<JsonNode> list(CommandContext context, ParsedFlags flags, String name)
      throws IOException {
    RequestTarget target =
        onNode(context, RequestTarget.of("swarm", "volumes"), flags.text("node"));
    target = name.isEmpty() ? target : target.with("name", name);
    target = flags.on("size") ? target.with("sizes", "1") : target;
    // Measuring can take longer than the usual response timeout.
    try (InputStream body = context.api().stream(target)) {
      JsonNode response = Json.read(body);
      context.warn(response);
      return response.path("Volumes").valueStream().toList();
    }
  }

  /** Prints a line that may contain text from a node. */
  static void print(CommandContext context, String line) {
    context.line(Printable.of(line));
  }
}
