package dev.swarm.host;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {
  @TempDir Path directory;

  @Test
  void replaceOverwritesContentWithOwnerOnlyPermissions() throws IOException {
    Path file = directory.resolve("key");
    Files.writeString(file, "an older one, longer, that everybody could read");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    DurableFiles.replace(file, new byte[] {1, 2});
    assertArrayEquals(new byte[] {1, 2}, Files.readAllBytes(file));
    assertEquals("rw-------", mode(file));
    assertEquals(List.of(file), names());
  }

  @Test
  void replaceSucceedsDespiteLeftoverTemporaryFile() throws IOException {
    Path file = directory.resolve("key");
    Files.writeString(directory.resolve("key" + DurableFiles.UNFINISHED), "half of");
    DurableFiles.replace(file, new byte[] {3});
    assertArrayEquals(new byte[] {3}, Files.readAllBytes(file));
    assertEquals(List.of(file), names());
  }

  @Test
  void interruptedPublishSucceedsAndKeepsTheInterrupt() throws IOException {
    Path unfinished = Files.writeString(directory.resolve("unfinished"), "new");
    Path file = directory.resolve("key");
    boolean interrupted;

    Thread.currentThread().interrupt();
    try {
      DurableFiles.publish(unfinished, file);
    } finally {
      interrupted = Thread.interrupted();
    }

    assertTrue(interrupted);
    assertEquals(List.of(file), names());
  }

  @Test
  void failedReplaceKeepsOldContent() throws IOException {
    Path file = directory.resolve("key");
    DurableFiles.replace(file, new byte[] {4});
    Path obstacle = directory.resolve("key" + DurableFiles.UNFINISHED).resolve("in the way");
    Files.createDirectories(obstacle);
    assertThrows(IOException.class, () -> DurableFiles.replace(file, new byte[] {5}));
    assertArrayEquals(new byte[] {4}, Files.readAllBytes(file));
  }

  @Test
  void fileWrittenForEverybodyIsWorldReadable() throws IOException {
    Path file = directory.resolve("crt");
    DurableFiles.write(file, new byte[] {6}, DurableFiles.Readers.EVERYBODY);
    assertEquals("rw-r--r--", mode(file));
  }

  @Test
  void createdDirectoryIsOwnerOnly() throws IOException {
    Path made = directory.resolve("a").resolve("b");
    DurableFiles.createDirectory(made);
    DurableFiles.createDirectory(made);
    assertEquals("rwx------", mode(made));
  }

  private List<Path> names() throws IOException {
    try (var all = Files.list(directory)) {
      return all.toList();
    }
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }
}
