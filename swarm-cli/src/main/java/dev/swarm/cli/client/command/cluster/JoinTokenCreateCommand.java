package dev.swarm.cli.client.command.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.text.DurationParser;
import dev.swarm.core.text.InvalidValueException;
import dev.swarm.core.text.NumberParser;
import dev.swarm.core.text.TextSplitter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Implements {@code swarm join-token create}, which issues a join token that can expire or have a
 * use limit.
 */
public final class JoinTokenCreateCommand {
  private static final Duration EXPIRES_DEFAULT = Duration.ofHours(24);

  private JoinTokenCreateCommand() {}

  public static Command command() {
    List<Flag> flags = new ArrayList<>(limits());
    flags.addAll(JoinBootScriptOptions.flags());
    flags.add(Flag.toggle("quiet", "Only display the token").withLetter('q'));
    return Command.of(
        "join-token create",
        "(worker|manager)",
        1,
        1,
        "Create a join token with an expiry time, a use limit and initial node settings",
        flags,
        JoinTokenCreateCommand::run);
  }

  private static List<Flag> limits() {
    return List.of(
        Flag.value(
                "availability",
                "string",
                "Availability of nodes that join with the token (\"active\", \"pause\", \"drain\")"
                    + " (default \"active\")")
            .withChoices("active", "pause", "drain"),
        Flag.value("expires", "duration", "Lifetime of the token, 0 for no expiry (default 24h)"),
        Flag.list("label", "list", "Label for nodes that join with the token (\"key=value\")"),
        Flag.value(
            "uses",
            "number",
            "Maximum number of nodes that can join with the token, 0 for unlimited (default 0)"));
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    String role = JoinTokenCommand.role(operands.getFirst());
    if (JoinBootScriptOptions.isWanted(parsedFlags)) {
      JoinBootScriptOptions data = JoinBootScriptOptions.of(parsedFlags, role);
      commandContext.print(
          data.render(
              JoinInstructionsPrinter.managers(commandContext),
              make(commandContext, request(parsedFlags, role))));
      return 0;
    }
    String token = make(commandContext, request(parsedFlags, role));
    if (parsedFlags.on("quiet")) {
      commandContext.line(token);
    } else {
      JoinInstructionsPrinter.printWithToken(commandContext, role, token);
    }
    return 0;
  }

  /** Creates a token that any number of nodes can use for 24 hours. */
  static String make(CommandContext commandContext, String role) throws IOException {
    return make(commandContext, request(role, EXPIRES_DEFAULT.toNanos()));
  }

  /**
   * Has the daemon create a join token, and returns the token's text, which cannot be retrieved
   * later.
   */
  static String make(CommandContext commandContext, ObjectNode request) throws IOException {
    return commandContext
        .api()
        .post(RequestTarget.of("swarm", "join-tokens"), request)
        .path("Token")
        .asText();
  }

  public static ObjectNode request(String role, long expiresNanos) {
    return Json.object()
        .put("Role", role)
        .put("Availability", "active")
        .put("ExpiresAfter", expiresNanos);
  }

  private static ObjectNode request(ParsedFlags parsedFlags, String role) {
    long expires =
        parsedFlags.value("expires", DurationParser::parseNanos).orElse(EXPIRES_DEFAULT.toNanos());
    ObjectNode request = request(role, expires);
    parsedFlags
        .value("uses", JoinTokenCreateCommand::uses)
        .ifPresent(uses -> request.put("UsesMax", uses));
    if (parsedFlags.has("availability")) {
      request.put("Availability", parsedFlags.text("availability"));
    }
    putLabels(parsedFlags, request);
    return request;
  }

  public static void putLabels(ParsedFlags parsedFlags, ObjectNode request) {
    ObjectNode labels = request.putObject("Labels");
    TextSplitter.map(parsedFlags.all("label")).forEach(labels::put);
    if (labels.has("")) {
      throw UsageError.conflict("--label needs a key, as in zone=a");
    }
  }

  private static long uses(String text) {
    long uses = NumberParser.uint(text);
    if (uses > Integer.MAX_VALUE) {
      throw new InvalidValueException("a number of nodes, 0 for unlimited", text);
    }
    return uses;
  }
}
