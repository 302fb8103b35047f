package dev.swarm.cli.client.command.backup;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.KeyReader;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.BackupJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.DurationParser;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.base.text.TextDecoder;
import dev.swarm.core.model.spec.DefaultImage;
import dev.swarm.core.model.spec.Durations;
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
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Implements {@code swarm backup enable} and {@code swarm backup update}. */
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
        flags(" (%s)"::formatted).toList(),
        BackupEnableCommand::runEnable);
  }

  public static Command update() {
    Flag keys =
        Flag.toggle("s3-keys", "Use the keys in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
    Flag repository =
        Flag.value(
                "repository",
                "address",
                "New address of the repository, after you have copied its files there")
            .notEmpty();
    Flag force =
        Flag.toggle("force", "With --repository: accept a copy that is damaged or lacks backups");
    return Command.of(
        "backup update",
        "",
        0,
        0,
        "Change some backup settings or credentials, and keep the others",
        Stream.concat(flags(_ -> ""), Stream.of(keys, repository, force))
            .sorted(Comparator.comparing(Flag::name))
            .toList(),
        (context, flags, _) -> runUpdate(context, flags));
  }

  /**
   * Returns the flags that {@code enable} and {@code update} share. {@code remark} formats a note
   * that holds only for {@code enable}, such as a default.
   */
  private static Stream<Flag> flags(UnaryOperator<String> remark) {
    return Stream.of(
        Flag.value("ca-file", "file", "CA certificates of an S3 server with a private CA")
            .notEmpty(),
        Flag.value(
                "image",
                "string",
                "Image of restic"
                    + remark.apply("default: this release's, " + DefaultImage.RESTIC.reference()))
            .notEmpty(),
        Flag.value("keep-daily", "number", "Daily backups to keep" + remark.apply("default 7")),
        Flag.value("keep-monthly", "number", "Monthly backups to keep" + remark.apply("default 6")),
        Flag.value("keep-weekly", "number", "Weekly backups to keep" + remark.apply("default 4")),
        Flag.value("known-hosts", "file", "The SFTP server's host key, as ssh-keyscan prints it")
            .notEmpty(),
        Flag.value(
            "pause-limit",
            "duration",
            "Longest pause of a volume's writers" + remark.apply("default 30s")),
        Flag.toggle(
            "project-paths",
            "Back up the host paths in the directories of Compose projects"
                + remark.apply("default true, unless backups are enabled without them")),
        Flag.value(
                "recovery-file",
                "file",
                "File for the credentials and keys that a restore needs" + remark.apply("required"))
            .notEmpty(),
        Flag.value(
                "schedule", "string", "Crontab expression" + remark.apply("default \"30 3 * * *\""))
            .notEmpty(),
        Flag.value("ssh-key", "file", "Private key for SFTP, without a passphrase").notEmpty(),
        Flag.value(
                "time-zone",
                "string",
                "Time zone of the schedule" + remark.apply("default \"UTC\""))
            .notEmpty());
  }

  private static int runEnable(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    if (!flags.has("recovery-file")) {
      throw UsageError.conflict("'swarm backup enable' requires --recovery-file");
    }
    BackupSettings.Builder settings = settings(flags).setRepository(operands.getFirst());
    if (settings.getRepository().isEmpty()) {
      throw UsageError.conflict("'swarm backup enable' requires a repository");
    }
    if (settings.getRepository().startsWith("s3:")) {
      settings.mergeCredentials(S3Variables.read(context));
    }
    return store(
        context,
        EnableBackupsRequest.newBuilder().setSettings(settings),
        Path.of(flags.text("recovery-file")));
  }

  private static int runUpdate(CommandContext context, ParsedFlags flags) throws IOException {
    if (flags.has("force") && !flags.has("repository")) {
      throw UsageError.conflict("--force requires --repository");
    }
    BackupSettings.Builder settings = settings(flags);
    if (flags.on("s3-keys")) {
      BackupCredentials keys = S3Variables.read(context);
      if (keys.getS3AccessKeyId().isEmpty() || keys.getS3SecretAccessKey().isEmpty()) {
        throw UsageError.conflict("--s3-keys needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
      }
      settings.mergeCredentials(keys);
    } else if (!flags.has("repository") && flags(_ -> "").map(Flag::name).noneMatch(flags::has)) {
      throw UsageError.conflict("'swarm backup update' requires a setting to change");
    }
    if (!flags.has("recovery-file")
        && (flags.hasAny("image", "repository")
            || !settings.getCredentials().equals(BackupCredentials.getDefaultInstance()))) {
      throw UsageError.conflict(
          "a restore needs the new address, credentials or image too: specify --recovery-file");
    }
    EnableBackupsRequest.Builder request =
        EnableBackupsRequest.newBuilder()
            .setSettings(settings)
            .setNewAddress(flags.text("repository"))
            .setForce(flags.on("force"));
    if (flags.has("recovery-file")) {
      return store(context, request, Path.of(flags.text("recovery-file")));
    }
    context.line(
        new OperationFollower(context).await(start(context, request.build()).getOperation()));
    return 0;
  }

  private static EnableBackupsResponse start(CommandContext context, EnableBackupsRequest request)
      throws IOException {
    return BackupJsonMappings.ENABLED.readResponse(
        EnableBackupsResponse.class,
        context
            .api()
            .post(
                RequestTarget.of("swarm", "backups", "enable"),
                BackupJsonMappings.ENABLE.write(request)));
  }

  /** Sends the settings, and writes the recovery file if they take effect. */
  private static int store(CommandContext context, EnableBackupsRequest.Builder request, Path file)
      throws IOException {
    String present = Files.exists(file) ? read(file) : "";
    // The new keys go to this file before the operation ends, so that they survive an interrupted
    // command.
    Path unfinished = file.resolveSibling(file.getFileName() + DurableFiles.UNFINISHED);
    String earlier = Files.exists(unfinished) ? read(unfinished) : "";
    write(unfinished, earlier);
    OperationFollower follower = new OperationFollower(context);
    BackupOperation last;
    try {
      EnableBackupsResponse started = start(context, request.setRecoveryFile(present).build());
      write(unfinished, started.getRecoveryFile());
      last = follower.follow(started.getOperation());
      if (last.getPhase() == BackupOperation.Phase.DONE) {
        DurableFiles.publish(unfinished, file);
        context.line(
            "Copy %s to a safe place outside the swarm. A restore needs it, and it gives full control of the swarm."
                .formatted(file));
      } else {
        write(unfinished, earlier);
      }
    } finally {
      if (Files.exists(unfinished) && Files.size(unfinished) == 0) {
        Files.delete(unfinished);
      }
    }
    context.line(follower.await(last));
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

  private static BackupSettings.Builder settings(ParsedFlags flags) throws IOException {
    BackupSettings.Builder settings =
        BackupSettings.newBuilder()
            .setSchedule(flags.text("schedule"))
            .setTimeZone(flags.text("time-zone"))
            .setImage(flags.text("image"));
    if (flags.has("project-paths")) {
      settings.setProjectPaths(flags.on("project-paths"));
    }
    flags.value("keep-daily", BackupEnableCommand::count).ifPresent(settings::setKeepDaily);
    flags.value("keep-weekly", BackupEnableCommand::count).ifPresent(settings::setKeepWeekly);
    flags.value("keep-monthly", BackupEnableCommand::count).ifPresent(settings::setKeepMonthly);
    flags
        .value("pause-limit", DurationParser::parseNanos)
        .ifPresent(nanos -> settings.setPauseLimit(Durations.toWire(Duration.ofNanos(nanos))));
    return settings.setCredentials(credentials(flags));
  }

  /** Reads the files that the flags name. */
  static BackupCredentials credentials(ParsedFlags flags) throws IOException {
    return BackupCredentials.newBuilder()
        .setCaCertificates(read(flags, "ca-file"))
        .setSshKey(read(flags, "ssh-key"))
        .setSshKnownHosts(read(flags, "known-hosts"))
        .build();
  }

  static int count(String text) {
    return Math.clamp(NumberParser.uint(text), 0, Integer.MAX_VALUE);
  }
}
