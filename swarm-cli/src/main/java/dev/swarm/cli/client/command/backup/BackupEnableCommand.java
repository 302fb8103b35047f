package dev.swarm.cli.client.command.backup;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.KeyReader;
import dev.swarm.cli.json.BackupJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.port.Reason;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.text.DurationParser;
import dev.swarm.core.text.NumberParser;
import dev.swarm.core.text.TextDecoder;
import dev.swarm.host.DurableFiles;
import dev.swarm.v1.BackupCredentials;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.BackupSettings;
import dev.swarm.v1.EnableBackupsRequest;
import dev.swarm.v1.EnableBackupsResponse;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Implements {@code swarm backup enable}. */
public final class BackupEnableCommand {
  private static final int FILE_BYTES_MAX = 64 << 10;

  private BackupEnableCommand() {}

  public static Command command() {
    return Command.of(
        "backup enable",
        "REPOSITORY",
        1,
        1,
        "Back up the state, pushed images and volumes on a schedule, to S3 or SFTP",
        List.of(
            Flag.value("ca-file", "file", "CA certificates of an S3 server with a private CA")
                .notEmpty(),
            Flag.value("image", "string", "Image of restic (default \"restic/restic:0.18.1\")")
                .notEmpty(),
            Flag.value("keep-daily", "number", "Daily backups to keep (default 7)"),
            Flag.value("keep-monthly", "number", "Monthly backups to keep (default 6)"),
            Flag.value("keep-weekly", "number", "Weekly backups to keep (default 4)"),
            Flag.value(
                    "known-hosts", "file", "The SFTP server's host key, as ssh-keyscan prints it")
                .notEmpty(),
            Flag.value(
                "pause-limit", "duration", "Longest pause of a volume's writers (default 30s)"),
            Flag.value(
                    "recovery-file",
                    "file",
                    "File for the credentials and keys that a restore needs (required)")
                .notEmpty(),
            Flag.value("schedule", "string", "Crontab expression (default \"30 3 * * *\")")
                .notEmpty(),
            Flag.value("ssh-key", "file", "Private key for SFTP, without a passphrase").notEmpty(),
            Flag.value("time-zone", "string", "Time zone of the schedule (default \"UTC\")")
                .notEmpty()),
        BackupEnableCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    if (!flags.has("recovery-file")) {
      throw UsageError.conflict("'swarm backup enable' requires --recovery-file");
    }
    Path file = Path.of(flags.text("recovery-file"));
    EnableBackupsRequest request =
        EnableBackupsRequest.newBuilder()
            .setSettings(
                settings(operands.getFirst(), flags, context.clientEnvironment().environment()))
            .setRecoveryFile(Files.exists(file) ? read(file) : "")
            .build();
    // An interrupted command leaves the keys in this file.
    Path unfinished = file.resolveSibling(file.getFileName() + DurableFiles.UNFINISHED);
    String earlier = Files.exists(unfinished) ? read(unfinished) : "";
    write(unfinished, earlier);
    OperationFollower follower = new OperationFollower(context);
    BackupOperation last;
    try {
      EnableBackupsResponse started =
          BackupJsonMappings.ENABLED.readResponse(
              EnableBackupsResponse.class,
              context
                  .api()
                  .post(
                      RepositoryBackupCommands.target(context, "enable"),
                      BackupJsonMappings.ENABLE.write(request)));
      write(unfinished, started.getRecoveryFile());
      last = follower.follow(started.getOperation());
      if (last.getPhase() == BackupOperation.Phase.DONE) {
        DurableFiles.publish(unfinished, file);
      } else {
        write(unfinished, earlier);
      }
    } finally {
      if (Files.exists(unfinished) && Files.size(unfinished) == 0) {
        Files.delete(unfinished);
      }
    }
    context.line(follower.await(last));
    context.line(
        "Copy %s to a safe place outside the swarm. A restore needs it, and it gives full control of the swarm."
            .formatted(file));
    return 0;
  }

  private static void write(Path file, String text) throws IOException {
    try {
      DurableFiles.write(file, text.getBytes(StandardCharsets.UTF_8), DurableFiles.Readers.OWNER);
    } catch (IOException e) {
      throw new IOException("cannot write the recovery file " + file + ": " + Reason.of(e), e);
    }
  }

  /** Reads a small text file, which may have secrets. */
  static String read(Path file) throws IOException {
    try (InputStream in = KeyReader.open(file)) {
      return TextDecoder.read(in, file.toString(), FILE_BYTES_MAX).replace("\r\n", "\n");
    }
  }

  private static String read(ParsedFlags flags, String name) throws IOException {
    return flags.has(name) ? read(Path.of(flags.text(name))) : "";
  }

  private static BackupSettings.Builder settings(
      String repository, ParsedFlags flags, Map<String, String> environment) throws IOException {
    BackupSettings.Builder settings =
        BackupSettings.newBuilder()
            .setRepository(repository)
            .setSchedule(flags.text("schedule"))
            .setTimeZone(flags.text("time-zone"))
            .setImage(flags.text("image"));
    flags.value("keep-daily", BackupEnableCommand::count).ifPresent(settings::setKeepDaily);
    flags.value("keep-weekly", BackupEnableCommand::count).ifPresent(settings::setKeepWeekly);
    flags.value("keep-monthly", BackupEnableCommand::count).ifPresent(settings::setKeepMonthly);
    flags
        .value("pause-limit", DurationParser::parseNanos)
        .ifPresent(nanos -> settings.setPauseLimit(Durations.toWire(Duration.ofNanos(nanos))));
    BackupCredentials.Builder credentials =
        settings
            .getCredentialsBuilder()
            .setCaCertificates(read(flags, "ca-file"))
            .setSshKey(read(flags, "ssh-key"))
            .setSshKnownHosts(read(flags, "known-hosts"));
    if (repository.startsWith("s3:")) {
      credentials
          .setS3AccessKeyId(environment.getOrDefault("AWS_ACCESS_KEY_ID", ""))
          .setS3SecretAccessKey(environment.getOrDefault("AWS_SECRET_ACCESS_KEY", ""))
          .setS3Region(environment.getOrDefault("AWS_DEFAULT_REGION", ""));
    }
    return settings;
  }

  static int count(String text) {
    return Math.clamp(NumberParser.uint(text), 0, Integer.MAX_VALUE);
  }
}
