package dev.swarm.cli.client.command.backup;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.operation.backup.BackupTargets;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.BackupCredentials;
import dev.swarm.v1.BackupRepository;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The flags that state what has changed since the recovery file of {@code --from} was written. */
final class RecoveryFileFlags {
  private static final List<Flag> FLAGS =
      List.of(
          Flag.value("ca-file", "file", "With --from: the S3 server's present CA certificates")
              .notEmpty(),
          Flag.value(
                  "history", "id", "With --from: the history to use, if the repository has several")
              .notEmpty(),
          Flag.value("known-hosts", "file", "With --from: the SFTP server's present host key")
              .notEmpty(),
          Flag.value("repository", "address", "With --from: the repository's present address")
              .notEmpty(),
          Flag.value("ssh-key", "file", "With --from: the present private key for SFTP")
              .notEmpty());

  private RecoveryFileFlags() {}

  /** Returns a command's own flags and these, sorted by name. */
  static List<Flag> with(Flag... own) {
    return Stream.concat(Stream.of(own), FLAGS.stream())
        .sorted(Comparator.comparing(Flag::name))
        .toList();
  }

  static void requireFrom(ParsedFlags flags) {
    for (Flag flag : FLAGS) {
      if (flags.has(flag.name()) && !flags.has("from")) {
        throw UsageError.conflict("--%s requires --from".formatted(flag.name()));
      }
    }
  }

  /** Returns the text of the recovery file with the flags' values. The file does not change. */
  static String read(CommandContext context, ParsedFlags flags) throws IOException {
    Path file = Path.of(flags.text("from"));
    String text = BackupEnableCommand.read(file);
    if (FLAGS.stream().map(Flag::name).noneMatch(flags::has)) {
      return text;
    }
    BackupRepository.Builder changes =
        BackupRepository.newBuilder()
            .setUrl(flags.text("repository"))
            .setCredentials(BackupEnableCommand.credentials(flags));
    try {
      BackupCredentials filed = BackupTargets.parse(text).getRepository().getCredentials();
      if (changes.getUrl().startsWith("s3:") && filed.getS3AccessKeyId().isEmpty()) {
        changes.mergeCredentials(S3Variables.read(context));
      }
      String changed = BackupTargets.changed(text, changes.build());
      return flags.has("history")
          ? BackupTargets.withHistory(changed, flags.text("history"))
          : changed;
    } catch (RejectedException e) {
      throw new IOException("cannot use %s: %s".formatted(file, Reason.of(e)), e);
    }
  }
}
