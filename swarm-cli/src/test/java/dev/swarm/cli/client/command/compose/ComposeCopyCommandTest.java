package dev.swarm.cli.client.command.compose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ComposeCopyCommandTest {
  @TempDir Path folder;

  private static int save(Path destination, int code) throws IOException {
    return ComposeCopyCommand.save(
        destination,
        out -> {
          out.print("new");
          return code;
        });
  }

  @Test
  void privateFileBehindALinkIsReplacedOnlyAfterASuccessAndStaysPrivate() throws IOException {
    Path file = Files.writeString(folder.resolve("key"), "old");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    Path link = Files.createSymbolicLink(folder.resolve("link"), file);
    assertEquals(1, save(link, 1));
    assertEquals("old", Files.readString(file));
    assertEquals(0, save(link, 0));
    assertEquals("new", Files.readString(file));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
  }

  @Test
  void destinationThatIsNoRegularFileIsNotReplaced() throws IOException {
    Path directory = Files.createDirectory(folder.resolve("empty"));
    assertThrows(IOException.class, () -> save(directory, 0));
    assertTrue(Files.isDirectory(directory));
  }

  @Test
  void standardOutputIsRejectedInsteadOfNamingAFile() throws IOException {
    String error =
        new CommandRunner(folder, _ -> FakeDaemon.ok("{}"))
            .run("compose", "cp", "web:/a", "-")
            .err();
    assertTrue(error.contains("swarm compose exec"), error);
  }
}
