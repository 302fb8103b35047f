package dev.swarm.cli.client.command.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.cluster.NodeWarnings;
import dev.swarm.cli.client.command.cluster.SwarmSpecFlags;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ConfirmationPrompt;
import dev.swarm.cli.client.command.framework.KeyReader;
import dev.swarm.cli.client.render.UserTableFormatter;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestBody;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.SwarmBodies.RestoreStatus;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.operation.backup.SwarmRecovery;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeStatus;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Implements {@code swarm restore}, which recovers a swarm from a backup after its managers are
 * lost.
 */
public final class RestoreCommand {
  private RestoreCommand() {}

  public static Command command() {
    return Command.of(
        "restore",
        "[FILE]",
        0,
        1,
        "Restore the swarm from a backup, with this node as its only manager",
        RecoveryFileFlags.with(
            Flag.value(
                "advertise-addr",
                "string",
                "Address to advertise to other nodes (<ip|interface>[:port])"),
            Flag.toggle("allow-outbound", "With --drill: let the tasks connect to other machines"),
            RepositoryBackupCommands.AT,
            Flag.value(
                "data-path-addr", "string", "Address or interface for overlay network traffic"),
            Flag.toggle(
                "drill",
                "With --from: practice, without outbound traffic, scheduled jobs or alerts"),
            Flag.toggle(
                "finish",
                "Resume orchestration after a restore and reschedule the tasks of missing nodes"),
            Flag.toggle("force", "With --finish: do not prompt for confirmation").withLetter('f'),
            Flag.value(
                    "from",
                    "file",
                    "Recovery file of a repository; restores the state, pushed images and volumes")
                .notEmpty(),
            Flag.value(
                    "key-file",
                    "file",
                    "File with the backup's encryption key; if omitted, the key is prompted for")
                .notEmpty(),
            Flag.value(
                "listen-addr",
                "address",
                "Address to listen on as a manager (<ip|interface>[:port]) (default"
                    + " 0.0.0.0:2377)"),
            Flag.list("map", "old=new", "With --from: the new node for an old one, by host name"),
            Flag.value(
                "nodes",
                "number",
                "With --from: nodes to wait for (default: as many as the backup has)")),
        RestoreCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    if (parsedFlags.on("allow-outbound") && !parsedFlags.on("drill")) {
      throw UsageError.conflict("--allow-outbound requires --drill");
    }
    if (parsedFlags.has("from")) {
      if (!operands.isEmpty() || parsedFlags.hasAny("finish", "force", "key-file")) {
        throw UsageError.conflict("--from takes no backup file, --key-file, --finish or --force");
      }
      return RepositoryRestore.run(commandContext, parsedFlags);
    }
    RecoveryFileFlags.requireFrom(parsedFlags);
    if (parsedFlags.hasAny("at", "drill", "map", "nodes")) {
      throw UsageError.conflict("--at, --drill, --map and --nodes require --from");
    }
    if (parsedFlags.on("finish")) {
      if (!operands.isEmpty()
          || parsedFlags.hasAny("advertise-addr", "data-path-addr", "key-file", "listen-addr")) {
        throw UsageError.conflict("--finish takes no backup file and no other flag except --force");
      }
      return finish(commandContext, parsedFlags);
    }
    if (operands.isEmpty()) {
      throw UsageError.conflict(
          "'swarm restore' requires a backup file, or --finish to complete a restore");
    }
    Path file = Path.of(operands.getFirst());
    try (InputStream backup = KeyReader.open(file)) {
      String key =
          parsedFlags.has("key-file")
              ? KeyReader.read(Path.of(parsedFlags.text("key-file")))
              : BackupKeyStore.ask(commandContext);
      RequestTarget requestTarget =
          RequestTarget.of("swarm", "restore")
              .with("listenAddr", SwarmSpecFlags.listenAddress(parsedFlags))
              .with("advertiseAddr", parsedFlags.text("advertise-addr"))
              .with("dataPathAddr", parsedFlags.text("data-path-addr"));
      RequestBody requestBody =
          new RequestBody("application/octet-stream", Files.size(file), backup);
      String id =
          commandContext
              .api()
              .upload(requestTarget, requestBody, Map.of(BackupKeyStore.HEADER, key))
              .asText();
      explain(commandContext, id);
      NodeWarnings.printAddressWarning(commandContext);
    }
    return 0;
  }

  private static void explain(CommandContext commandContext, String id) throws IOException {
    String address = ApiObjects.node(commandContext, id).getManagerStatus().getAddr();
    commandContext.print(
        """
        Swarm restored: this node (%s) is now its only manager. Orchestration is paused: no tasks are
        started, stopped or moved, and running tasks keep running.

        The backup cannot show which nodes were removed later, so each worker needs readmission.
        For the workers that still belong to the swarm, run 'swarm node readmit NODE' here.
        Workers that already use the manager address %s then reconnect. On every other worker, run

            swarm join --rejoin %s

        On any remaining old managers, run 'swarm leave --force' and join them again.
        When 'swarm node ls' shows all surviving nodes as Ready, run 'swarm restore --finish'.
        """
            .formatted(id, address, address));
    if (ApiObjects.isAutolocked(commandContext.api().get(RequestTarget.of("swarm")))) {
      commandContext.line(SwarmRecovery.UNLOCK_KEY_NOTE);
    }
  }

  /** Lists the users, whose credentials the restore has revoked. Empty if there are none. */
  static String users(CommandContext commandContext) throws IOException {
    JsonNode users;
    try {
      users = commandContext.api().get(RequestTarget.of("swarm", "users"));
    } catch (DaemonErrorException e) {
      if (e.status() == 404) {
        return ""; // the daemon's release has no users
      }
      throw e;
    }
    return users.isEmpty()
        ? ""
        : "The restore has revoked all credentials, because some may have been revoked after the"
            + " backup. These users have the grants from the backup:\n"
            + UserTableFormatter.render(
                users, "", commandContext.clientEnvironment().clock().instant())
            + "For each user who should still have these grants, run 'swarm user renew NAME'.\n";
  }

  /**
   * Returns a warning that lists the nodes that have not reconnected, and the tasks that the
   * restored swarm will stop. Empty if there are none.
   */
  private static String losses(CommandContext commandContext) throws IOException {
    Map<String, String> names = new HashMap<>();
    List<String> missing = new ArrayList<>();
    List<Node> nodes = ApiObjects.nodes(commandContext);
    List<String> hostnames = nodes.stream().map(one -> one.getDescription().getHostname()).toList();
    for (Node node : nodes) {
      String id = node.getId();
      String name = node.getDescription().getHostname();
      if (!name.isEmpty() && hostnames.indexOf(name) != hostnames.lastIndexOf(name)) {
        name += " (" + id + ")";
      }
      names.put(id, name.isEmpty() ? id : name);
      if (node.getStatus().getState() != NodeStatus.State.READY) {
        missing.add(name.isEmpty() ? id : name);
      }
    }
    StringBuilder losses = new StringBuilder();
    if (!missing.isEmpty()) {
      losses
          .append("Nodes that have not reconnected: ")
          .append(String.join(", ", missing))
          .append(
              ".\n"
                  + "Their tasks will be rescheduled on other nodes, and will run twice if these"
                  + " nodes are still running.\n");
    }
    RestoreStatus status =
        commandContext.get(RestoreStatus.class, RequestTarget.of("swarm", "restore"));
    status.warnings().forEach(warning -> losses.append(warning).append('\n'));
    for (RestoreStatus.UnknownTask task : status.unknownTasks()) {
      String node = task.nodeId();
      losses.append(
          "A task of %s on %s will be stopped: %s.\n"
              .formatted(task.service(), names.getOrDefault(node, node), task.reason()));
    }
    return Printable.lines(losses.toString());
  }

  private static int finish(CommandContext commandContext, ParsedFlags parsedFlags)
      throws IOException {
    String losses = losses(commandContext);
    commandContext.print(losses);
    if (!losses.isEmpty()
        && !parsedFlags.on("force")
        && !ConfirmationPrompt.confirm(commandContext, "Are you sure you want to continue?")) {
      throw new IOException("cancelled: orchestration is still paused");
    }
    commandContext.api().post(RequestTarget.of("swarm", "restore", "finish"), null);
    commandContext.line("Restore finished: orchestration has resumed.");
    commandContext.print(users(commandContext));
    return 0;
  }
}
