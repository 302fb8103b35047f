package dev.swarm.cli.client.command.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.KeyReader;
import dev.swarm.cli.connection.FileDownloadResponse;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.operation.backup.BackupHead;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Implements {@code swarm backup}, which saves the swarm's state to a file or inspects such a file.
 */
public final class BackupCommand {
  private static final String INSPECT = "inspect";

  private BackupCommand() {}

  public static Command command() {
    return Command.of(
        "backup",
        "[inspect] FILE",
        0,
        2,
        "Back up volumes and state to S3 or SFTP, or only the state to a file",
        List.of(
            Flag.value("keep", "number", "With --to: number of this swarm's backups to keep"),
            Flag.value(
                    "key-file",
                    "file",
                    "File with the backup's encryption key; created with a new key if it does not"
                        + " exist")
                .notEmpty(),
            Flag.value(
                    "to",
                    "directory",
                    "Directory to write the backup to, in a file named by swarm ID and time;"
                        + " created if missing")
                .notEmpty()),
        BackupCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    if (operands.size() == 2) {
      if (!operands.getFirst().equals(INSPECT)) {
        throw UsageError.conflict("'swarm backup' takes one file");
      }
      if (parsedFlags.has("key-file")) {
        throw UsageError.conflict(
            "'swarm backup inspect' does not accept --key-file: it neither needs nor checks the"
                + " key");
      }
      return inspect(commandContext, Path.of(operands.getLast()));
    }
    if (operands.equals(List.of(INSPECT))) {
      throw UsageError.conflict("'swarm backup inspect' requires a backup file");
    }
    if (operands.isEmpty() != parsedFlags.has("to")) {
      throw UsageError.conflict("'swarm backup' takes either a file or --to with a directory");
    }
    if (parsedFlags.has("keep") && !parsedFlags.has("to")) {
      throw UsageError.conflict("--keep requires --to");
    }
    if (parsedFlags.has("to") && !parsedFlags.has("key-file")) {
      throw UsageError.conflict(
          "--to needs --key-file, so that all backups in the directory use the same key; the key"
              + " file is created if it does not exist");
    }
    Optional<Long> keep = parsedFlags.value("keep", BackupCommand::atLeastOne);
    Optional<Path> keyFile =
        parsedFlags.has("key-file")
            ? Optional.of(Path.of(parsedFlags.text("key-file")))
            : Optional.empty();
    Optional<Path> file = operands.stream().findFirst().map(Path::of);
    if (file.isPresent()) {
      BackupFileStore.requireOverwritable(file.get(), keyFile);
    }
    Path directory =
        file.map(to -> to.resolveSibling(".")).orElseGet(() -> Path.of(parsedFlags.text("to")));
    Optional<String> given =
        keyFile.isPresent() && Files.exists(keyFile.get())
            ? Optional.of(KeyReader.read(keyFile.get()))
            : Optional.empty();
    ObjectNode request = RecordJson.write(new SwarmBodies.TakeBackup(given));
    try (FileDownloadResponse fileDownloadResponse =
            commandContext.api().download(RequestTarget.of("swarm", "backup"), request);
        BackupFileStore.TemporaryBackup temporaryBackup =
            BackupFileStore.receive(
                file.isPresent() ? directory : BackupFileStore.createDirectory(directory),
                fileDownloadResponse.body())) {
      String key = fileDownloadResponse.header(BackupKeyStore.HEADER);
      if (!key.isEmpty() && keyFile.isPresent()) {
        BackupKeyStore.store(keyFile.get(), key);
      }
      BackupHead head = temporaryBackup.head();
      Path made = file.orElseGet(() -> BackupFileStore.pathFor(directory, head));
      temporaryBackup.publish(made);
      if (keep.isPresent()) {
        BackupFileStore.removeOld(made, head, keep.get());
      }
      commandContext.line(
          made + " contains the swarm state as of version " + head.fact(BackupHead.VERSION) + ".");
      if (!key.isEmpty()) {
        commandContext.print("\n" + BackupKeyStore.advice(key, keyFile));
      }
    }
    return 0;
  }

  private static long atLeastOne(String text) {
    long count = NumberParser.uint(text);
    if (count < 1) {
      throw new InvalidValueException("a whole number of 1 or more", text);
    }
    return count;
  }

  private static int inspect(CommandContext commandContext, Path file) throws IOException {
    try (InputStream in = KeyReader.open(file)) {
      BackupHead head = BackupFileStore.read(in);
      commandContext.print(Printable.lines(head.text()));
      commandContext.line("Size: " + Files.size(file) + " bytes, checksum verified");
      return 0;
    }
  }
}
