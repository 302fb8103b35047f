package dev.swarm.cli.client.command.backup;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.KeyReader;
import dev.swarm.core.base.io.Reason;
import dev.swarm.host.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/** Asks for backup encryption keys, and saves new keys. */
final class BackupKeyStore {
  /** The HTTP header that carries the backup encryption key. */
  static final String HEADER = "Swarm-Backup-Key";

  private BackupKeyStore() {}

  /** Reads the backup encryption key from standard input, with a prompt on a terminal. */
  static String ask(CommandContext commandContext) throws IOException {
    String key = KeyReader.ask(commandContext, "the backup key");
    if (key.isEmpty()) {
      throw new IOException(
          "the backup key is required: enter it on standard input, or use --key-file");
    }
    return key;
  }

  /**
   * Durably writes the key to a file that only its owner can read. Call before saving the backup.
   */
  static void store(Path file, String key) throws IOException {
    try {
      DurableFiles.replace(file, (key + "\n").getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new IOException("cannot write the key to " + file + ": " + Reason.of(e), e);
    }
  }

  /**
   * Returns a reminder to keep a new backup key safe. It shows the key unless it was saved to
   * {@code file}.
   */
  static String advice(String key, Optional<Path> file) {
    return file.map(kept ->
            "A new encryption key was saved to "
                + kept
                + ". The backup cannot be restored without this key: store a copy elsewhere,"
                + " separately from the backups.\n")
        .orElse(
            "The key is shown only once, and the backup cannot be restored without it. Store it"
                + " separately from the backup:\n\n"
                + "    "
                + key
                + "\n");
  }
}
