package dev.swarm.cli.client.command.backup;

import dev.swarm.cli.client.command.cluster.JoinInstructionsPrinter;
import dev.swarm.cli.client.command.cluster.NodeWarnings;
import dev.swarm.cli.client.command.cluster.SwarmSpecFlags;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.BackupJsonMappings;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies.RestoreFrom;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupOperation.Phase;
import dev.swarm.v1.ContinueRestoreRequest;
import java.io.IOException;

/** Implements {@code swarm restore --from}. Each of its requests may be repeated. */
final class RepositoryRestore {
  private RepositoryRestore() {}

  static int run(CommandContext context, ParsedFlags flags) throws IOException {
    ContinueRestoreRequest.Builder nodes = ContinueRestoreRequest.newBuilder();
    nodes.setAllowOutbound(flags.on("allow-outbound"));
    flags.value("nodes", BackupEnableCommand::count).ifPresent(nodes::setNodes);
    flags
        .values("map", RepositoryRestore::pair)
        .forEach(pair -> nodes.putNodeMap(pair.key(), pair.value()));
    String id =
        S3Variables.withFallback(context, flags, file -> restoreState(context, flags, file));
    NodeWarnings.printAddressWarning(context);
    OperationFollower follower = new OperationFollower(context);
    BackupOperation started =
        OperationFollower.parse(
            context
                .api()
                .post(
                    RequestTarget.of("swarm", "restore", "continue"),
                    BackupJsonMappings.CONTINUE_RESTORE.write(nodes.build())));
    if (started.getPhase() != Phase.DONE && nodes.getNodes() != 1) {
      context.line(
          "This node is the swarm's manager. Join the other machines now, or repeat the command"
              + " with --nodes to use fewer.\n");
      JoinInstructionsPrinter.print(context, id, "manager");
      JoinInstructionsPrinter.print(context, id, "worker");
    }
    context.line(follower.await(started));
    context.print(RestoreCommand.users(context));
    return 0;
  }

  private static String restoreState(CommandContext context, ParsedFlags flags, String file)
      throws IOException {
    RestoreFrom request =
        new RestoreFrom(
            file,
            RepositoryBackupCommands.at(context, flags),
            SwarmSpecFlags.listenAddress(flags),
            flags.text("advertise-addr"),
            flags.text("data-path-addr"));
    context.line("Reading the swarm's state from the repository.");
    return context
        .api()
        .postWithoutTimeout(
            RequestTarget.of("swarm", "restore", flags.on("drill") ? "drill" : "from"),
            RecordJson.write(request))
        .asText();
  }

  private static TextSplitter.Pair pair(String text) {
    TextSplitter.Pair pair = TextSplitter.pair(text);
    if (pair.key().isEmpty() || pair.value().isEmpty()) {
      throw new InvalidValueException("OLD=NEW, with two host names", text);
    }
    return pair;
  }
}
