package dev.swarm.worker.os.files;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.host.NodeThreads;
import dev.swarm.host.SystemClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalTreeCopyTest {
  @TempDir Path root = Path.of("");

  @Test
  void lastPassHasEveryChangeSinceTheFirst() throws IOException {
    Path volume = Files.createDirectory(root.resolve("volume"));
    Path copy = Files.createDirectory(root.resolve("copy"));
    byte[] bytes = new byte[3 << 20];
    new Random(1).nextBytes(bytes);
    Path file = Files.write(volume.resolve("file"), bytes);
    Files.writeString(volume.resolve("gone"), "x");
    try (TreeCopy passes =
        new TreeCopy(volume, copy, root, new SystemClock(), NodeThreads::start)) {
      passes.pass(false);
      passes.await();
      FileTime modified = Files.getLastModifiedTime(file);
      bytes[2 << 20]++;
      Files.setLastModifiedTime(Files.write(file, bytes), modified);
      Files.move(
          volume.resolve("gone"), Files.createDirectory(volume.resolve("new")).resolve("moved"));
      passes.pass(true);
      passes.await();
    }
    assertArrayEquals(bytes, Files.readAllBytes(copy.resolve("file")));
    assertEquals(new TreeCount(2, 1, bytes.length + 1), TreeCount.of(copy));
  }

  @Test
  void failedReadEndsThePassWithItsOwnError() throws IOException {
    Path copy = Files.createDirectory(root.resolve("copy"));
    try (TreeCopy passes =
        new TreeCopy(root.resolve("missing"), copy, root, new SystemClock(), NodeThreads::start)) {
      String message =
          String.valueOf(assertThrows(IOException.class, () -> passes.pass(true)).getMessage());
      assertFalse(message.contains("ended early"), message);
    }
  }
}
