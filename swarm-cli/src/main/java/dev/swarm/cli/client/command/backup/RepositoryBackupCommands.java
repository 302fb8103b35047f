package dev.swarm.cli.client.command.backup;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.service.ServiceLogFormatter;
import dev.swarm.cli.client.render.BackupFormatter;
import dev.swarm.cli.client.render.InspectOutputFormatter;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.BackupJsonMappings;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies.BackupsFrom;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.v1.RestoreVolumeRequest;
import dev.swarm.v1.RunBackupRequest;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;

/**
 * Implements {@code swarm backup run}, {@code ls} and {@code disable}, and {@code swarm volume
 * restore}.
 */
public final class RepositoryBackupCommands {
  static final Flag AT =
      Flag.value(
              "at",
              "time",
              "Use the last backup up to a timestamp or a relative time (\"2026-01-02T13:23:37Z\","
                  + " \"48h\")")
          .notEmpty();

  private RepositoryBackupCommands() {}

  /** Returns the value of {@link #AT}, in seconds since 1970. */
  static Optional<String> at(CommandContext context, ParsedFlags flags) {
    return flags.value(
        "at",
        text -> ServiceLogFormatter.since(text, context.clientEnvironment().clock().instant()));
  }

  public static Command run() {
    return Command.of(
        "backup run",
        "",
        0,
        0,
        "Take a backup now",
        List.of(
            Flag.list(
                "forget",
                "volume",
                "Let the last good backup of a removed or emptied volume or host path expire"),
            Flag.toggle("verify-all", "Read all data in the repository, instead of a part")),
        (context, flags, _) -> {
          RunBackupRequest request =
              RunBackupRequest.newBuilder()
                  .setVerifyAll(flags.on("verify-all"))
                  .addAllForgetVolumes(flags.all("forget"))
                  .build();
          return follow(
              context,
              RequestTarget.of("swarm", "backups", "run"),
              BackupJsonMappings.RUN.write(request));
        });
  }

  private static int follow(CommandContext context, RequestTarget target, JsonNode request)
      throws IOException {
    context.line(
        new OperationFollower(context)
            .await(OperationFollower.parse(context.api().post(target, request))));
    return 0;
  }

  public static Command ls() {
    return Command.of(
        "backup ls",
        "[VOLUME]",
        0,
        1,
        "List the backups in the repository, or those of one volume",
        RecoveryFileFlags.with(
            Flag.value("at", "time", "With --from: omit the backups after this time").notEmpty(),
            Flag.value("format", "string", "\"json\" or a Go template"),
            Flag.value("from", "file", "Recovery file of the repository to list; needs no swarm")
                .notEmpty()),
        (context, flags, operands) -> {
          JsonNode status = status(context, flags, operands.isEmpty() ? "" : operands.getFirst());
          String format = flags.text("format");
          if (format.equals("json")) {
            context.line(Json.text(status));
          } else if (!format.isEmpty()) {
            context.print(InspectOutputFormatter.render(List.of(status), format));
          } else if (operands.isEmpty()) {
            context.print(
                BackupFormatter.render(status, context.clientEnvironment().clock().instant()));
          } else {
            context.print(
                BackupFormatter.ofVolume(status, context.clientEnvironment().clock().instant()));
          }
          return 0;
        });
  }

  private static JsonNode status(CommandContext context, ParsedFlags flags, String volume)
      throws IOException {
    if (flags.has("from")) {
      return S3Variables.withFallback(
          context,
          flags,
          file ->
              context
                  .api()
                  .postWithoutTimeout(
                      RequestTarget.of("swarm", "backups", "from"),
                      RecordJson.write(new BackupsFrom(file, at(context, flags), volume))));
    }
    RecoveryFileFlags.requireFrom(flags);
    if (flags.has("at")) {
      throw UsageError.conflict("--at requires --from");
    }
    RequestTarget target = RequestTarget.of("swarm", "backups");
    return context.api().get(volume.isEmpty() ? target : target.with("volume", volume));
  }

  public static Command disable() {
    return Command.of(
        "backup disable",
        "",
        0,
        0,
        "Stop taking backups, and forget the repository's credentials",
        List.of(),
        (context, _, _) -> {
          context.api().post(RequestTarget.of("swarm", "backups", "disable"), null);
          context.line(
              "Backups are disabled. The repository is unchanged, and its recovery file still"
                  + " works.");
          return 0;
        });
  }

  public static Command restoreVolume() {
    return Command.of(
        "volume restore",
        "[VOLUME...]",
        0,
        Command.ANY,
        "Restore volumes from one backup, and keep the data that they replace",
        List.of(
            Flag.value("as", "name", "Restore into a new volume, and leave VOLUME alone")
                .notEmpty(),
            AT,
            Flag.value("from", "node", "Node whose backup to restore, if several had the volume")
                .notEmpty(),
            Flag.value(
                    "node", "node", "Destination (default: the volume's node, unless it is lost)")
                .notEmpty(),
            Flag.value("stack", "name", "Restore all volumes of a stack or Compose project")
                .notEmpty()),
        (context, flags, operands) -> {
          if (operands.isEmpty() != flags.has("stack")) {
            throw UsageError.conflict("'swarm volume restore' requires either volumes or --stack");
          }
          RestoreVolumeRequest.Builder request =
              RestoreVolumeRequest.newBuilder()
                  .setNewName(flags.text("as"))
                  .setFromNode(flags.text("from"))
                  .setNode(context.nodeReference(flags.text("node")));
          at(context, flags)
              .ifPresent(at -> request.getAtBuilder().setSeconds(new BigDecimal(at).longValue()));
          RequestTarget target;
          if (operands.size() == 1) {
            target = RequestTarget.of("swarm", "volumes", operands.getFirst(), "restore");
          } else {
            target = RequestTarget.of("swarm", "backups", "restore");
            request.addAllNames(operands).setStack(flags.text("stack"));
          }
          return follow(context, target, BackupJsonMappings.RESTORE_VOLUME.write(request.build()));
        });
  }
}
