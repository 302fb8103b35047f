package dev.swarm.cli.client.command.volume;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.KeyReader;
import dev.swarm.cli.connection.RequestBody;
import dev.swarm.cli.connection.RequestTarget;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;

/** Implements {@code swarm volume import}, which fills a volume from a tar archive. */
public final class VolumeImportCommand {
  private VolumeImportCommand() {}

  public static Command command() {
    return Command.of(
        "volume import",
        "VOLUME file|-",
        2,
        2,
        "Fill a new or empty volume from a tar or tar.gz archive in a file or on standard input",
        List.of(VolumeRequests.nodeFlag("node", "Node that gets the volume (required)")),
        VolumeImportCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    if (!flags.has("node")) {
      throw UsageError.conflict("'swarm volume import' requires --node");
    }
    String name = operands.getFirst();
    String file = operands.getLast();
    RequestTarget target =
        VolumeRequests.onNode(context, VolumeRequests.target(name, "import"), flags.text("node"));
    try (InputStream archive =
        file.equals("-") ? context.clientEnvironment().in() : KeyReader.open(Path.of(file))) {
      context.api().postWithoutTimeout(target, RequestBody.chunked("application/x-tar", archive));
    }
    context.line(name);
    return 0;
  }
}
