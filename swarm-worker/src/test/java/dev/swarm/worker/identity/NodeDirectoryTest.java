package dev.swarm.worker.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeDirectoryTest {
  @TempDir Path data;

  private NodeDirectory with(String file, String text) throws IOException {
    NodeDirectory directory = new NodeDirectory(data, new SecureRandom());
    directory.create();
    Files.writeString(directory.root().resolve(file), text);
    return directory;
  }

  @Test
  void absentFieldsOfTheStateGetDefaults() throws IOException {
    NodeDirectory directory = with("state.json", "{\"advertise\" : \"10.0.0.1:2377\"}");

    assertEquals(
        Optional.of(new NodeDirectory.State("", "10.0.0.1:2377", "10.0.0.1", List.of())),
        directory.state());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[]", "{\"token\": \"SWMTKN-1"})
  void damagedFileIsNamedWithoutItsContent(String text) throws IOException {
    NodeDirectory directory = with("join.json", text);

    IOException error = assertThrows(IOException.class, directory::join);

    assertTrue(error.toString().contains("join.json"), error::toString);
    assertFalse((error + " " + error.getCause()).contains("SWMTKN"));
  }

  /**
   * A join that is cancelled while it starts the node deletes its files on the interrupted thread.
   */
  @Test
  void interruptedThreadDeletesAllFiles() throws IOException {
    NodeDirectory directory = with("state.json", "{}");
    Files.createDirectories(directory.root().resolve("certificates"));
    boolean interrupted;

    Thread.currentThread().interrupt();
    try {
      directory.delete();
    } finally {
      interrupted = Thread.interrupted();
    }

    assertTrue(interrupted);
    assertFalse(Files.exists(directory.root()));
  }

  @Test
  void concurrentWritesOfTheStateAllSucceed() throws Exception {
    NodeDirectory directory = new NodeDirectory(data, new SecureRandom());
    directory.create();
    var state = new NodeDirectory.State("0.0.0.0:2377", "10.0.0.1:2377", "10.0.0.1", List.of());
    Callable<Boolean> write =
        () -> {
          directory.store(state);
          return true;
        };

    try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
      for (Future<Boolean> result : threads.invokeAll(Collections.nCopies(40, write))) {
        assertTrue(result.get());
      }
    }
    assertEquals(Optional.of(state), directory.state());
  }
}
