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

class OtherWritersTest {
  /** The fields that are read, as Engine 28.5 lists them. */
  private static final String CONTAINER =
      """
      [{"Names": ["/%s"], "Labels": {%s}, "Mounts": [{"Type": "volume", "Name": "%s",
        "Source": "/var/lib/docker/volumes/%3$s/_data", "RW": %s}]}]
      """;

  private static final String TASK_LABELS =
      "\"com.docker.swarm.task.id\": \"t1\", \"com.docker.swarm.service.name\": \"shop_db\"";

  @ParameterizedTest
  @CsvSource({
    "rows, true, false, container old can write volume rows of service shop_db",
    "rows, false, false, ''",
    "rows, true, true, ''",
    "other, true, false, ''"
  })
  void onlyAnUndeclaredWriterOfATasksDataIsReported(
      String volume, boolean writes, boolean declared, String expected, @TempDir Path directory)
      throws Exception {
    String other =
        CONTAINER.formatted(
            "old", declared ? "\"swarm.shared-writer\": \"true\"" : "", volume, writes);
    String task = CONTAINER.formatted("shop_db.1.t1", TASK_LABELS, "rows", true);
    try (FakeDocker docker = new FakeDocker(directory);
        EngineApi api = new EngineApi(docker.address())) {
      docker.answer =
          request ->
              Optional.of(
                  Reply.ok(
                      request.is("GET", "/volumes")
                          ? "{}"
                          : request.target().contains("filters") ? task : other));

      assertEquals(
          expected,
          new OtherWriters(api)
              .conditions().stream().map(NodeCondition::detail).collect(Collectors.joining()));
    }
  }
}
