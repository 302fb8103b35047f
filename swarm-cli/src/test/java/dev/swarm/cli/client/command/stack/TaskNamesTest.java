package dev.swarm.cli.client.command.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.client.command.CommandRunner.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TaskNamesTest {
  @Test
  void tasksOfMoreServicesThanOneListHoldsHaveTheirNames(@TempDir Path directory)
      throws IOException {
    StringBuilder file = new StringBuilder("services:\n");
    Set<String> names = new TreeSet<>();
    for (int i = 0; i < 101; i++) {
      file.append(
          "  s%d: {image: busybox, deploy: {update_config: {monitor: 1ms}}}\n".formatted(i));
      names.add("app_s%d.1".formatted(i));
    }
    try (StackTestCluster cluster = new StackTestCluster(directory)) {
      Outcome deploy =
          cluster.run(
              file.toString(),
              "stack deploy --detach=false --resolve-image=never -c - app".split(" "));
      assertEquals(0, deploy.code(), deploy.err());

      Outcome list = cluster.run("", "task", "ls", "--format", "{{.Name}}");

      assertEquals(names, new TreeSet<>(list.out().lines().toList()));
    }
  }
}
