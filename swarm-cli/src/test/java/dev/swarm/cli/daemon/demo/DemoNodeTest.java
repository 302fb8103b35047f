package dev.swarm.cli.daemon.demo;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.cli.daemon.tasksocket.TaskApiSocketFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("root")
class DemoNodeTest {
  @Test
  void stopDeletesTheTaskSocketsOfAKilledDaemon(@TempDir Path directory) throws Exception {
    assumeTrue(TaskApiSocketFile.isSupported(), "needs root");
    var node =
        new DemoNode(
            "one",
            directory,
            "127.0.0.1:2377",
            List.of(),
            _ -> List.of("true"),
            SwarmProcessCommandBuilder.current());
    var socket = TaskApiSocketFile.of(directory.resolve("one"), directory.resolve("engine.sock"));
    try {
      socket.prepare();
      Files.createFile(socket.path());
      node.start();
      node.losePower();

      node.awaitStop();

      assertFalse(Files.exists(socket.path().resolveSibling("")));
      assertFalse(Files.exists(socket.readOnly().path().resolveSibling("")));
    } finally {
      socket.delete();
    }
  }
}
