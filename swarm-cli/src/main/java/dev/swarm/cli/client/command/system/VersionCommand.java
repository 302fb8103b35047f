package dev.swarm.cli.client.command.system;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.InspectOutputFormatter;
import dev.swarm.cli.config.Build;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.constraint.Constraint;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** Implements {@code swarm version}, which shows the versions of the client and the daemon. */
public final class VersionCommand {
  /** The newest Engine API version this client knows. */
  private static final String API = "1.47";

  private VersionCommand() {}

  public static Command command() {
    return Command.of(
        "version",
        "",
        0,
        0,
        "Show the versions of client and daemon",
        List.of(Flag.value("format", "string", "\"json\" or a Go template").withLetter('f')),
        VersionCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    ObjectNode all = Json.object();
    all.putObject("Client")
        .put("Version", Build.VERSION)
        .put("ApiVersion", API)
        .put("JavaVersion", Runtime.version().toString())
        .put("Os", operatingSystem(System.getProperty("os.name", "")))
        .put("Arch", Constraint.architecture(System.getProperty("os.arch", "")))
        .put("GitCommit", Build.commit());
    String format = parsedFlags.text("format");
    if (format.isEmpty()) {
      commandContext.print(page("Client", all.path("Client")));
    }
    JsonNode server = commandContext.api().get(RequestTarget.of("version"));
    all.set("Server", server);
    // "Server" describes the container engine, if the node has one.
    for (JsonNode component : server.path("Components")) {
      if (component.path("Name").asText().equals("Swarm")
          && component.path("Details") instanceof ObjectNode details) {
        all.set("Daemon", details.deepCopy().put("Version", component.path("Version").asText()));
      }
    }
    if (format.isEmpty()) {
      commandContext.print("\n" + page("Server", server));
      if (all.has("Daemon")) {
        commandContext.print("\n" + page("Swarm daemon", all.path("Daemon")));
      }
    } else if (format.equals("json")) {
      commandContext.line(Json.text(all));
    } else {
      commandContext.print(InspectOutputFormatter.render(List.of(all), format));
    }
    return 0;
  }

  /** Translates Java's name of an operating system into Docker's. */
  static String operatingSystem(String javaName) {
    String name = javaName.toLowerCase(Locale.ROOT).split(" ", 2)[0];
    return name.equals("mac") ? "darwin" : name;
  }

  private static String page(String head, JsonNode side) {
    StringBuilder page = new StringBuilder(head).append(":\n");
    line(page, "Version:", side.path("Version"));
    line(page, "API version:", side.path("ApiVersion"));
    line(page, "Minimum API version:", side.path("MinAPIVersion"));
    line(page, "Java version:", side.path("JavaVersion"));
    line(page, "Git commit:", side.path("GitCommit"));
    String platform = side.path("Os").asText() + "/" + side.path("Arch").asText();
    return page.append(" OS/Arch:             ").append(platform).append('\n').toString();
  }

  private static void line(StringBuilder page, String label, JsonNode value) {
    if (!value.asText().isEmpty()) {
      page.append(' ').append(label).repeat(' ', 21 - label.length());
      page.append(value.asText()).append('\n');
    }
  }
}
