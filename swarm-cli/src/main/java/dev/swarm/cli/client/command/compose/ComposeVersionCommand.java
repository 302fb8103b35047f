package dev.swarm.cli.client.command.compose;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.config.Build;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.terminal.Flag;
import java.util.List;

/** Implements {@code swarm compose version}. */
public final class ComposeVersionCommand {
  /** Install scripts compare this number with the version of Docker Compose that they need. */
  private static final String COMPATIBLE = "5.5.1";

  private ComposeVersionCommand() {}

  public static Command command() {
    return Command.of(
        "compose version",
        "",
        0,
        0,
        "Print the version of Docker Compose that these commands follow",
        List.of(
            Flag.value("format", "string", "\"pretty\" or \"json\" (default \"pretty\")")
                .withChoices("pretty", "json")
                .withLetter('f'),
            Flag.toggle("short", "Only print the version number")),
        (context, flags, _) -> {
          if (flags.on("short")) {
            context.line(COMPATIBLE);
          } else if (flags.text("format").equals("json")) {
            context.line(
                Json.object()
                    .put("version", "v" + COMPATIBLE)
                    .put("swarm", Build.VERSION)
                    .toString());
          } else {
            context.line(
                "Docker Compose version v%s compatible (swarm %s)"
                    .formatted(COMPATIBLE, Build.VERSION));
          }
          return 0;
        });
  }
}
