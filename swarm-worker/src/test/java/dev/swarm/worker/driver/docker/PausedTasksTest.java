package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.NodeCondition;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PausedTasksTest {
  /** A task's container, a paused container that is no task, and a backup's helper. */
  private static String containers(String state, String pausedByBackup) {
    return """
    [{"Id": "c1", "State": "%s",
      "Labels": {"com.docker.swarm.task.id": "t1", "com.docker.swarm.service.name": "shop_db"}},
     {"Id": "c2", "State": "paused", "Labels": {"com.docker.swarm.service.name": "other"}},
     {"Id": "c3", "State": "running", "Labels": {"dev.swarm.backup.helper": "%s"}}]
    """
        .formatted(state, pausedByBackup);
  }

  @ParameterizedTest
  @CsvSource({"paused, '', shop_db", "paused, c9, shop_db", "paused, c9 c1, ''", "running, '', ''"})
  void pausedTaskIsReportedUnlessABackupPausesIt(
      String state, String pausedByBackup, String expected, @TempDir Path directory)
      throws Exception {
    try (FakeDocker docker = new FakeDocker(directory);
        EngineApi api = new EngineApi(docker.address())) {
      docker.answer = _ -> Optional.of(Reply.ok(containers(state, pausedByBackup)));

      assertEquals(
          expected,
          new PausedTasks(api)
              .conditions().stream().map(NodeCondition::detail).collect(Collectors.joining(",")));
    }
  }
}
