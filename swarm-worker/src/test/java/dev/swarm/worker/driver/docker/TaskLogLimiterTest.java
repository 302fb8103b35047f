package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TaskLogLimiterTest {
  private static final Task TASK = Task.newBuilder().setLogLimitBytes(100_000_000).build();
  private static final Map<String, String> LIMITED =
      Map.of("max-size", "19000000", "max-file", "5");

  private final List<Map<String, String>> created = new ArrayList<>();

  private String create(Task task) {
    created.add(task.getLogDriver().getOptionsMap());
    return "c" + created.size();
  }

  private static void configure(FakeDocker docker, String driver, String options) {
    docker.answer =
        request ->
            Optional.of(
                FakeDocker.Reply.ok(
                    """
                    {"HostConfig": {"LogConfig": {"Type": "%s", "Config": %s}}}\
                    """
                        .formatted(driver, options)));
  }

  @ParameterizedTest
  @CsvSource({"journald, {}", "json-file, '{\"max-size\": \"1g\"}'"})
  void limitAppliesUntilTheEngineRestartsWithItsOwnSettings(
      String driver, String options, @TempDir Path directory) throws IOException {
    try (FakeDocker docker = new FakeDocker(directory);
        EngineApi api = new EngineApi(docker.address())) {
      TaskLogLimiter limiter = new TaskLogLimiter(api);
      configure(docker, "json-file", "{}");
      assertEquals("c2", limiter.create(TASK, this::create));
      assertEquals("c3", limiter.create(TASK, this::create));
      assertEquals(
          List.of("/containers/c1/json", "/containers/c1?v=1"),
          docker.requests.stream().map(FakeDocker.Request::target).toList());
      configure(docker, driver, options);
      limiter.engineReconnected();
      assertEquals("c4", limiter.create(TASK, this::create));
      assertEquals("c5", limiter.create(TASK, this::create));
      assertEquals(List.of(Map.of(), LIMITED, LIMITED, Map.of(), Map.of()), created);
    }
  }
}
