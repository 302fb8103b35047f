package dev.swarm.cli.client.command.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupCommandTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "backup | either a file or --to",
        "backup a b | takes one file",
        "backup inspect | requires a backup file",
        "backup --key-file ./k k | specify two different files",
        "backup / | is a directory",
        "backup --to d --key-file k a | either a file or --to",
        "backup --to d | needs --key-file",
        "backup --keep 3 a | --keep requires --to",
        "backup --to d --key-file k --keep 0 | of 1 or more",
        "backup inspect /no/such/file | no such file: /no/such/file",
        "restore | requires a backup file",
        "restore --finish a | takes no backup",
        "restore /no/such/file | no such file: /no/such/file",
        "join --rejoin --availability drain 10.0.0.1 | any flag except --token",
      })
  void invalidArgumentsAreRejectedBeforeAnyRequest(String line, String words) throws IOException {
    Outcome outcome =
        new CommandRunner(
                folder,
                request -> {
                  throw new AssertionError(request.path());
                })
            .run(line.split(" "));
    assertNotEquals(0, outcome.code());
    assertTrue(outcome.err().contains(words), outcome.err());
  }

  @Test
  void invalidDownloadLeavesNoFile() throws IOException {
    Path target = Files.createDirectory(folder.resolve("target"));
    Outcome outcome =
        new CommandRunner(folder, request -> FakeDaemon.ok("{}"))
            .run("backup", target.resolve("swarm.backup").toString());
    assertEquals(1, outcome.code());
    assertTrue(outcome.err().contains("not a swarm backup"), outcome.err());
    try (Stream<Path> files = Files.list(target)) {
      assertEquals(List.of(), files.toList());
    }
  }

  @Test
  void missingBackupDirectoryIsCreatedWithMode0700() throws IOException {
    Path directory = folder.resolve("backups/swarm");
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));

    Outcome outcome = backupTo(directory, FakeDaemon.reply("200 OK", "{}"));

    assertTrue(
        outcome.err().contains("not a swarm backup"), "the download was read: " + outcome.err());
    assertEquals("rwx------", mode(directory));
    assertEquals("rwx------", mode(folder.resolve("backups")));
    assertEquals("rwxr-xr-x", mode(folder));
  }

  @Test
  void aRejectedBackupCreatesNoDirectory() throws IOException {
    Path directory = folder.resolve("backups");
    assertEquals(1, backupTo(directory, FakeDaemon.error(503, "not a manager")).code());
    assertFalse(Files.exists(directory));
  }

  @Test
  void backupFailsIfItsDirectoryPathContainsARegularFile() throws IOException {
    Path file = Files.createFile(folder.resolve("backups"));
    Outcome outcome = backupTo(file.resolve("swarm"), FakeDaemon.ok("{}"));
    assertTrue(outcome.err().startsWith("cannot create the directory " + file), outcome.err());
  }

  private Outcome backupTo(Path directory, String reply) throws IOException {
    return new CommandRunner(folder, _ -> reply)
        .run("backup", "--to", directory.toString(), "--key-file", folder + "/key");
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void existingNonBackupFileIsNotOverwritten() throws IOException {
    Path file = Files.writeString(folder.resolve("notes"), "mine");
    Outcome outcome =
        new CommandRunner(folder, request -> FakeDaemon.ok("{}")).run("backup", file.toString());
    assertTrue(outcome.err().contains("already exists and is not a backup"), outcome.err());
    assertEquals("mine", Files.readString(file));

    BackupFileStore.requireOverwritable(
        Files.createFile(folder.resolve("by-mktemp")), Optional.empty());
  }

  @Test
  void inspectRejectsANonBackupFile() throws IOException {
    Path file = Files.writeString(folder.resolve("notes"), "swarm-notes 1\n");
    Outcome outcome =
        new CommandRunner(folder, request -> FakeDaemon.ok("{}"))
            .run("backup", "inspect", file.toString());
    assertEquals(1, outcome.code());
    assertTrue(outcome.err().contains("not a swarm backup"), outcome.err());
  }

  @Test
  void failedEnableKeepsTheKeysOfAnInterruptedOne() throws IOException {
    Path keys = Files.writeString(folder.resolve("recovery~"), "keys");
    Outcome outcome =
        new CommandRunner(folder, _ -> FakeDaemon.error(400, "a backup is running"))
            .run("backup", "enable", "s3:store/bucket", "--recovery-file", folder + "/recovery");
    assertEquals(1, outcome.code(), outcome.err());
    assertEquals("keys", Files.readString(keys));
  }
}
