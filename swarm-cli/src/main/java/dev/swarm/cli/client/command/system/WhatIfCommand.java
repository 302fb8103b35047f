package dev.swarm.cli.client.command.system;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.InspectOutputFormatter;
import dev.swarm.cli.client.render.PredictionFormatter;
import dev.swarm.cli.http.Json;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.text.InvalidValueException;
import dev.swarm.core.text.NumberParser;
import dev.swarm.core.text.TextSplitter;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Implements {@code swarm whatif}. Exits with 1 if a task would not run or data would be lost. */
public final class WhatIfCommand {
  private WhatIfCommand() {}

  public static Command command() {
    return Command.of(
        "whatif",
        "",
        0,
        0,
        "Predict the effect of a node failure, a drain or scaling",
        List.of(
            Flag.list("lose", "node", "Assume that this node fails").notEmpty(),
            Flag.toggle("lose-any", "Check the failure of each node, one at a time"),
            Flag.list("drain", "node", "Assume that this node is drained").notEmpty(),
            Flag.list("scale", "service=replicas", "Assume that a service is scaled"),
            Flag.value("format", "string", "\"json\" or a Go template").withLetter('f')),
        WhatIfCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    JsonNode prediction =
        context.api().post(RequestTarget.of("swarm", "whatif"), request(context, flags));
    context.warn(prediction);
    String format = flags.text("format");
    if (format.isEmpty()) {
      context.print(PredictionFormatter.render(prediction));
    } else if (format.equals("json")) {
      context.line(Json.text(prediction));
    } else {
      context.print(InspectOutputFormatter.render(List.of(prediction), format));
    }
    return prediction.path("Fits").asBoolean() ? 0 : 1;
  }

  private static ObjectNode request(CommandContext context, ParsedFlags flags) throws IOException {
    ObjectNode request = Json.object();
    for (Map.Entry<String, Long> scale : flags.values("scale", WhatIfCommand::scale)) {
      request.withObjectProperty("Scale").put(scale.getKey(), scale.getValue());
    }
    for (String node : flags.all("lose")) {
      request.withArrayProperty("Lose").add(context.nodeReference(node));
    }
    for (String node : flags.all("drain")) {
      request.withArrayProperty("Drain").add(context.nodeReference(node));
    }
    if (flags.on("lose-any")) {
      request.put("LoseAny", true);
    }
    if (request.isEmpty()) {
      throw UsageError.conflict("'swarm whatif' needs --lose, --lose-any, --drain or --scale");
    }
    return request;
  }

  private static Map.Entry<String, Long> scale(String text) {
    TextSplitter.Pair pair = TextSplitter.pair(text);
    if (pair.key().isEmpty() || pair.value().isEmpty()) {
      throw new InvalidValueException("SERVICE=REPLICAS, as in web=5", text);
    }
    return Map.entry(pair.key(), NumberParser.uint(pair.value()));
  }
}
