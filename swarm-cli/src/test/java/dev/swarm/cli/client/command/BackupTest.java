package dev.swarm.cli.client.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRun.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "backup | either a file or --to",
        "backup a b | takes one file",
        "backup inspect | takes the file of a backup",
        "backup --key-file ./k k | name two files",
        "backup / | is a directory",
        "backup --to d --key-file k a | either a file or --to",
        "backup --to d | needs --key-file",
        "backup --keep 3 a | for --to only",
        "backup --to d --key-file k --keep 0 | from 1",
        "backup inspect /no/such/file | there is no file /no/such/file",
        "restore | takes a backup",
        "restore --finish a | takes no backup",
        "restore /no/such/file | there is no file /no/such/file",
        "join --rejoin --availability drain 10.0.0.1 | no other flag",
      })
  void whatIsWrongIsSaidBeforeAnythingIsAsked(String line, String words) throws IOException {
    Outcome outcome =
        new CommandRun(
                folder,
                request -> {
                  throw new AssertionError(request.path());
                })
            .run(line.split(" "));
    assertNotEquals(0, outcome.code());
    assertTrue(outcome.err().contains(words), outcome.err());
  }

  /** A daemon that says something else than a backup, or less of it. */
  @Test
  void whatIsNoWholeBackupLeavesNoFile() throws IOException {
    Path target = Files.createDirectory(folder.resolve("target"));
    Outcome outcome =
        new CommandRun(folder, request -> FakeDaemon.ok("{}"))
            .run("backup", target.resolve("swarm.backup").toString());
    assertEquals(1, outcome.code());
    assertTrue(outcome.err().contains("no backup"), outcome.err());
    try (Stream<Path> files = Files.list(target)) {
      assertEquals(List.of(), files.toList());
    }
  }

  @Test
  void whatIsNoBackupIsNotWrittenOver() throws IOException {
    Path file = Files.writeString(folder.resolve("notes"), "mine");
    Outcome outcome =
        new CommandRun(folder, request -> FakeDaemon.ok("{}")).run("backup", file.toString());
    assertTrue(outcome.err().contains("is there already"), outcome.err());
    assertEquals("mine", Files.readString(file));

    BackupFiles.requireFree(Files.createFile(folder.resolve("by-mktemp")), Optional.empty());
  }

  @Test
  void whatIsNoBackupIsNotInspected() throws IOException {
    Path file = Files.writeString(folder.resolve("notes"), "swarm-notes 1\n");
    Outcome outcome =
        new CommandRun(folder, request -> FakeDaemon.ok("{}"))
            .run("backup", "inspect", file.toString());
    assertEquals(1, outcome.code());
    assertTrue(outcome.err().contains("no backup"), outcome.err());
  }
}
