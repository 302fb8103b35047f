package dev.swarm.cli.client.command;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.config.DaemonOption;
import dev.swarm.cli.http.Endpoint;
import dev.swarm.cli.terminal.Flag;
import java.util.List;
import java.util.Optional;

/**
 * Describes the {@code daemon}, {@code dashboard} and {@code demo} commands for help and shell
 * completion. Their implementations are not on the client's class path.
 */
public final class ServerCommandHelpCatalog {
  private ServerCommandHelpCatalog() {}

  /**
   * Returns the description of {@code daemon}, {@code dashboard} or {@code demo}; otherwise empty.
   */
  public static Optional<Command> find(String path) {
    return switch (path) {
      case "daemon" ->
          Optional.of(command("daemon", "Run a node of a swarm", DaemonOption.flags()));
      case "dashboard" ->
          Optional.of(
              command(
                  "dashboard",
                  "Serve the web dashboard",
                  List.of(
                      Flag.value("host", "URL", "Manager daemon to connect to")
                          .withLetter('H')
                          .withDefault("SWARM_HOST, or " + Endpoint.DEFAULT),
                      Flag.value("context", "NAME", "Stored context to use").withLetter('c'),
                      Flag.value("port", "PORT", "Port to listen on at 127.0.0.1")
                          .withDefault("a free port"))));
      case "demo" ->
          Optional.of(
              command(
                  "demo",
                  "Run a demo swarm on this machine",
                  List.of(
                      Flag.toggle(
                          "engine",
                          "Run a stack of containers on three Docker Engines in network namespaces"
                              + " (requires root)"),
                      Flag.toggle("keep", "Keep the swarm running after the demo, until Ctrl-C"),
                      Flag.value(
                          "port",
                          "PORT",
                          "Port of the demo web server on 127.0.0.1 (default 8080, or a free"
                              + " port)"))));
      default -> Optional.empty();
    };
  }

  private static Command command(String path, String summary, List<Flag> flags) {
    return Command.of(
        path,
        "",
        0,
        0,
        summary,
        flags,
        (commandContext, given, operands) -> {
          throw new IllegalStateException(
              path
                  + " cannot run in the command-line client: start it with the 'swarm' executable"
                  + " (bin/swarm)");
        });
  }
}
