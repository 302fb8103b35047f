package dev.swarm.worker.driver.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HungOrChangingDirectoryTest {
  @TempDir Path directory;

  @Test
  void hungPathCheckTimesOutAndIsKilled() throws Exception {
    Process hung = new ProcessBuilder("sleep", "1000").start();
    IOException failure =
        assertThrows(
            IOException.class,
            () -> SupervisorScriptRunner.exitCode(hung, "/mnt/far", Duration.ofMillis(1)));
    assertEquals(
        "cannot access /mnt/far on this node within 0 s: check for a hung mount",
        failure.getMessage());
    assertTrue(hung.waitFor(20, TimeUnit.SECONDS));
  }

  /** A task may remove one of its nested cgroups while the daemon lists them. */
  @Test
  void cgroupListingIsCompleteDespiteConcurrentRemovals() throws Exception {
    List<Path> lasting = List.of(directory.resolve("a/b"), directory.resolve("z"));
    for (Path each : lasting) {
      Files.createDirectories(each);
    }
    AtomicBoolean over = new AtomicBoolean();
    Thread other =
        Thread.ofPlatform()
            .start(() -> {
              try {
                while (!over.get()) {
                  Path below = Files.createDirectories(directory.resolve("m/n"));
                  Files.delete(below);
                  Files.delete(below.getParent());
                }
              } catch (IOException e) {
                throw new AssertionError(e);
              }
            });
    try {
      for (int poll = 0; poll < 2000; poll++) {
        assertTrue(TaskCgroupManager.withGroupsBelow(directory).containsAll(lasting));
      }
    } finally {
      over.set(true);
      other.join();
    }
  }
}
