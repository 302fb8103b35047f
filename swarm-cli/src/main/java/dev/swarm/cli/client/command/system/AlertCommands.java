package dev.swarm.cli.client.command.system;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.AlertTableFormatter;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.AlertJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.DurationParser;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.v1.ReceiverSpec;
import dev.swarm.v1.SilenceRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Implements {@code swarm alert}. */
public final class AlertCommands {

  private static final int STDIN_BYTES_MAX = 4000;

  private AlertCommands() {}

  public static Command add() {
    return Command.of(
        "alert add",
        "NAME URL",
        2,
        2,
        "Send lasting problems, and their ends, to a webhook; - reads the URL from standard input",
        List.of(
            Flag.value(
                "after",
                "duration",
                "How long a problem must last (default: depends on the problem, mostly 5m)"),
            Flag.value(
                    "format",
                    "string",
                    "\"slack\", \"discord\", \"text\" or Alertmanager's \"json\" (default"
                        + " \"json\")")
                .withChoices("slack", "discord", "text", "json"),
            Flag.toggle(
                "heartbeat",
                "Send no alerts, but call the URL every minute while the swarm has a quorum")),
        AlertCommands::addReceiver);
  }

  private static int addReceiver(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    if (flags.on("heartbeat") && flags.hasAny("format", "after")) {
      throw UsageError.conflict(
          "--heartbeat sends no alerts, so it takes neither --format nor --after");
    }
    String url =
        operands.get(1).equals("-")
            ? new String(
                    context.clientEnvironment().in().readNBytes(STDIN_BYTES_MAX),
                    StandardCharsets.UTF_8)
                .strip()
            : operands.get(1);
    ReceiverSpec.Builder spec = ReceiverSpec.newBuilder().setName(operands.getFirst()).setUrl(url);
    flags.value("format", AlertCommands::format).ifPresent(spec::setFormat);
    duration(flags, "after").ifPresent(spec::setAfter);
    if (flags.on("heartbeat")) {
      spec.setFormat(ReceiverSpec.Format.HEARTBEAT);
    }
    context.api().post(target(), AlertJsonMappings.SPEC.write(spec.build()));
    context.line(spec.getName());
    return 0;
  }

  public static Command ls() {
    return Command.of(
        "alert ls",
        "",
        0,
        0,
        "List alert receivers",
        List.of(
            Flag.value("format", "string", "\"table\", \"json\" or a Go template for each line")),
        (context, flags, _) -> print(context, context.api().get(target()), flags.text("format")));
  }

  public static Command rm() {
    return Command.of(
        "alert rm",
        "NAME [NAME...]",
        1,
        Command.ANY,
        "Remove alert receivers",
        List.of(),
        (context, _, operands) ->
            context.forEach(
                operands,
                name -> {
                  context.api().delete(target(name));
                  context.line(name);
                }));
  }

  public static Command test() {
    return Command.of(
        "alert test",
        "NAME",
        1,
        1,
        "Send a test message from the leader",
        List.of(),
        (context, _, operands) -> {
          context.api().post(target(operands.getFirst(), "test"), null);
          context.line(operands.getFirst() + " accepted the test message");
          return 0;
        });
  }

  public static Command silence() {
    return Command.of(
        "alert silence",
        "[NAME]",
        0,
        1,
        "Hold back the alerts for all receivers, or for one; heartbeats continue",
        List.of(Flag.value("for", "duration", "Length of the silence, such as 2h; 0 ends it")),
        (context, flags, operands) -> {
          SilenceRequest.Builder request =
              SilenceRequest.newBuilder()
                  .setLength(
                      duration(flags, "for")
                          .orElseThrow(() ->
                              UsageError.conflict("a silence needs a length, such as --for 2h")));
          if (operands.contains("")) {
            throw UsageError.conflict(
                "the receiver's name is empty: omit it to silence all receivers");
          }
          operands.forEach(request::setName);
          return print(
              context,
              context
                  .api()
                  .post(target("silence"), AlertJsonMappings.SILENCE.write(request.build())),
              "");
        });
  }

  private static ReceiverSpec.Format format(String text) {

    return ReceiverSpec.Format.valueOf(text.toUpperCase(Locale.ROOT));
  }

  private static Optional<com.google.protobuf.Duration> duration(ParsedFlags flags, String name) {
    return flags
        .value(name, DurationParser::parseNanos)
        .map(Duration::ofNanos)
        .map(Durations::toWire);
  }

  private static RequestTarget target(String... path) {
    return RequestTarget.of(
        Stream.concat(Stream.of("swarm", "alerts"), Stream.of(path)).toArray(String[]::new));
  }

  private static int print(CommandContext context, JsonNode receivers, String format) {
    context.print(
        AlertTableFormatter.render(
            receivers, format, context.clientEnvironment().clock().instant()));
    return 0;
  }
}
