package dev.swarm.cli.client.command;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.config.ServerCommand;
import dev.swarm.cli.terminal.Flag;
import java.util.Arrays;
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
    return Arrays.stream(ServerCommand.values())
        .filter(each -> each.path().equals(path))
        .findFirst()
        .map(each -> command(path, each.summary(), each.flags()));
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
