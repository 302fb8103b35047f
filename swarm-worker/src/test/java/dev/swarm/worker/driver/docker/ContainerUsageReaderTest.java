package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.worker.engine.UsageReading;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ContainerUsageReaderTest {
  private static final String STATS =
      """
      {"read":"2026-01-02T04:04:05.5+01:00","cpu_stats":{"cpu_usage":{"total_usage":3000000000}},
       "memory_stats":{"usage":1000,"stats":{%s}}}
      """;

  @Test
  void memoryExcludesTheInactiveFileCacheOfEitherCgroupVersion() throws IOException {
    var expected =
        Optional.of(
            new UsageReading(Instant.parse("2026-01-02T03:04:05.5Z"), Duration.ofSeconds(3), 700));

    assertEquals(
        expected, parse(STATS.formatted("\"total_inactive_file\":300,\"inactive_file\":1")));
    assertEquals(expected, parse(STATS.formatted("\"inactive_file\":300")));
  }

  @Test
  void stoppedContainerHasNoReading() throws IOException {
    assertEquals(Optional.empty(), parse("{\"read\":\"0001-01-01T00:00:00Z\"}"));
    assertEquals(Optional.empty(), parse("{}"));
  }

  private static Optional<UsageReading> parse(String json) throws IOException {
    return ContainerUsageReader.parse(EngineApi.JSON.readTree(json));
  }
}
