package dev.swarm.cli.client.command.system;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.spec.DrainFlags;
import dev.swarm.cli.client.render.InspectOutputFormatter;
import dev.swarm.cli.client.render.PredictionFormatter;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews;
import dev.swarm.cli.json.DrainJsonMappings;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.v1.DrainNodeRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Implements {@code swarm whatif}. Exits with 1 if a task would not run or data would be lost. */
public final class WhatIfCommand {
  private static final List<Flag> OWN_FLAGS =
      List.of(
          Flag.list("lose", "node", "Assume that this node fails").notEmpty(),
          Flag.toggle("lose-any", "Check the failure of each node, one at a time"),
          Flag.list("drain", "node", "Assume 'swarm node drain' of this node, with its options")
              .notEmpty(),
          Flag.list("scale", "service=replicas", "Assume that a service is scaled"),
          Flag.value("format", "string", "\"json\" or a Go template").withLetter('f'));

  private WhatIfCommand() {}

  public static Command command() {
    return Command.of(
        "whatif",
        "",
        0,
        0,
        "Predict the effect of a node failure, a drain or scaling",
        Stream.concat(OWN_FLAGS.stream(), DrainFlags.ALL.stream()).toList(),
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
    return RecordJson.readResponse(ApiViews.Verdict.class, prediction).fits() ? 0 : 1;
  }

  private static ObjectNode request(CommandContext context, ParsedFlags flags) throws IOException {
    Map<String, Long> scale = new LinkedHashMap<>();
    flags
        .values("scale", WhatIfCommand::scale)
        .forEach(each -> scale.put(each.getKey(), each.getValue()));
    ObjectNode request =
        RecordJson.write(
            new ApiViews.WhatIf(
                scale.isEmpty() ? Optional.empty() : Optional.of(scale),
                nodes(context, flags.all("lose")),
                nodes(context, flags.all("drain")),
                flags.on("lose-any") ? Optional.of(true) : Optional.empty()));
    if (request.isEmpty()) {
      throw UsageError.conflict("'swarm whatif' needs --lose, --lose-any, --drain or --scale");
    }
    DrainNodeRequest options = DrainFlags.request(flags);
    if (options.equals(DrainNodeRequest.getDefaultInstance())) {
      return request;
    }
    if (flags.all("drain").isEmpty()) {
      throw UsageError.conflict("the options of a drain need --drain");
    }
    return request.set("DrainOptions", DrainJsonMappings.REQUEST.write(options));
  }

  private static Map.Entry<String, Long> scale(String text) {
    TextSplitter.Pair pair = TextSplitter.pair(text);
    if (pair.key().isEmpty() || pair.value().isEmpty()) {
      throw new InvalidValueException("SERVICE=REPLICAS, as in web=5", text);
    }
    return Map.entry(pair.key(), NumberParser.uint(pair.value()));
  }

  private static Optional<List<String>> nodes(CommandContext context, List<String> references)
      throws IOException {
    List<String> nodes = new ArrayList<>();
    for (String reference : references) {
      nodes.add(context.nodeReference(reference));
    }
    return nodes.isEmpty() ? Optional.empty() : Optional.of(nodes);
  }
}
