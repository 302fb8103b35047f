package dev.swarm.cli.client.command.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.Durations;
import dev.swarm.cli.client.command.flag.Flags;
import dev.swarm.cli.client.command.flag.Numbers;
import dev.swarm.cli.client.command.flag.Unexpected;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.flag.Words;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.Context;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.Target;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm join-token create}. */
public final class JoinTokenCreate {
  private static final Duration EXPIRES_DEFAULT = Duration.ofHours(24);

  private JoinTokenCreate() {}

  public static Command command() {
    List<Flag> flags = new ArrayList<>(limits());
    flags.addAll(MachineData.flags());
    flags.add(Flag.toggle("quiet", "Only display the token").or('q'));
    return Command.of(
        "join-token create",
        "(worker|manager)",
        1,
        1,
        "Create a join token with an expiry time, a use limit and initial node settings",
        flags,
        JoinTokenCreate::run);
  }

  private static List<Flag> limits() {
    return List.of(
        Flag.value(
                "availability",
                "string",
                "Availability of nodes that join with the token (\"active\", \"pause\", \"drain\")"
                    + " (default \"active\")")
            .of("active", "pause", "drain"),
        Flag.value("expires", "duration", "Lifetime of the token, 0 for no expiry (default 24h)"),
        Flag.list("label", "list", "Label for nodes that join with the token (\"key=value\")"),
        Flag.value(
            "uses",
            "number",
            "Maximum number of nodes that can join with the token, 0 for unlimited (default 0)"));
  }

  private static int run(Context context, Flags flags, List<String> operands) throws IOException {
    String role = JoinToken.role(operands.getFirst());
    if (MachineData.isWanted(flags)) {
      MachineData data = MachineData.of(flags, role);
      context.print(data.render(JoinHint.managers(context), make(context, request(flags, role))));
      return 0;
    }
    String token = make(context, request(flags, role));
    if (flags.on("quiet")) {
      context.line(token);
    } else {
      JoinHint.printOwn(context, role, token);
    }
    return 0;
  }

  /** Creates a token that any number of nodes can use for 24 hours. */
  static String make(Context context, String role) throws IOException {
    return make(context, request(role, EXPIRES_DEFAULT.toNanos()));
  }

  /** Creates a token and returns it. The daemon cannot show it again. */
  static String make(Context context, ObjectNode request) throws IOException {
    return context.api().post(Target.of("swarm", "join-tokens"), request).path("Token").asText();
  }

  public static ObjectNode request(String role, long expiresNanos) {
    return Json.object()
        .put("Role", role)
        .put("Availability", "active")
        .put("ExpiresAfter", expiresNanos);
  }

  private static ObjectNode request(Flags flags, String role) {
    long expires = flags.value("expires", Durations::parseNanos).orElse(EXPIRES_DEFAULT.toNanos());
    ObjectNode request = request(role, expires);
    flags.value("uses", JoinTokenCreate::uses).ifPresent(uses -> request.put("UsesMax", uses));
    if (flags.has("availability")) {
      request.put("Availability", flags.text("availability"));
    }
    putLabels(flags, request);
    return request;
  }

  /** Adds the {@code --label} values to the request. */
  public static void putLabels(Flags flags, ObjectNode request) {
    ObjectNode labels = request.putObject("Labels");
    Words.map(flags.all("label")).forEach(labels::put);
    if (labels.has("")) {
      throw UsageError.conflict("--label needs a key, as in zone=a");
    }
  }

  private static long uses(String text) {
    long uses = Numbers.uint(text);
    if (uses > Integer.MAX_VALUE) {
      throw new Unexpected("a number of nodes, 0 for unlimited", text);
    }
    return uses;
  }
}
