package dev.swarm.cli.client.command.cluster;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews.NewJoinToken;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies.CreatedJoinToken;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.DurationParser;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.base.text.TextSplitter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
              create(commandContext, request(parsedFlags, role)).token()));
      return 0;
    }
    String token = create(commandContext, request(parsedFlags, role)).token();
    if (parsedFlags.on("quiet")) {
      commandContext.line(token);
    } else {
      JoinInstructionsPrinter.printWithToken(commandContext, role, token);
    }
    return 0;
  }

  /** Creates a token that any number of nodes can use for 24 hours. */
  static String make(CommandContext commandContext, String role) throws IOException {
    var request =
        new NewJoinToken(role, "active", EXPIRES_DEFAULT, Optional.empty(), Optional.empty());
    return create(commandContext, request).token();
  }

  /** Has the daemon create a join token, whose text cannot be retrieved later. */
  public static CreatedJoinToken create(CommandContext commandContext, NewJoinToken request)
      throws IOException {
    return RecordJson.readResponse(
        CreatedJoinToken.class,
        commandContext.post(RequestTarget.of("swarm", "join-tokens"), request));
  }

  private static NewJoinToken request(ParsedFlags parsedFlags, String role) {
    return new NewJoinToken(
        role,
        parsedFlags.has("availability") ? parsedFlags.text("availability") : "active",
        parsedFlags
            .value("expires", DurationParser::parseNanos)
            .map(Duration::ofNanos)
            .orElse(EXPIRES_DEFAULT),
        parsedFlags.value("uses", JoinTokenCreateCommand::uses),
        Optional.of(labels(parsedFlags)));
  }

  public static Map<String, String> labels(ParsedFlags parsedFlags) {
    Map<String, String> labels = TextSplitter.map(parsedFlags.all("label"));
    if (labels.containsKey("")) {
      throw UsageError.conflict("--label needs a key, as in zone=a");
    }
    return labels;
  }

  private static long uses(String text) {
    long uses = NumberParser.uint(text);
    if (uses > Integer.MAX_VALUE) {
      throw new InvalidValueException("a number of nodes, 0 for unlimited", text);
    }
    return uses;
  }
}
