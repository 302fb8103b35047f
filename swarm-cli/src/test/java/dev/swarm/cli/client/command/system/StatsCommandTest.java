package dev.swarm.cli.client.command.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StatsCommandTest {
  private static final String REPORT =
      """
      {'Services':[{'Name':'web','Tasks':3,'SampledTasks':1,
         'Usage':{'NanoCPUs':250000000,'MemoryBytes':1048576},'Reserved':{'NanoCPUs':1500000000}}],
       'Nodes':[
         {'Name':'a','Tasks':1,'SampledTasks':1,'Usage':{'NanoCPUs':250000000,'MemoryBytes':1048576},
          'Capacity':{'NanoCPUs':2000000000,'MemoryBytes':1073741824},
          'HostMemory':{'TotalBytes':1073741824,'AvailableBytes':268435456}},
         {'Name':'b','Tasks':1,'SampledTasks':0,'Message':'no \\u001b[2J'},
         {'Name':'c','Tasks':1,'SampledTasks':0,'Message':'no \\u001b[2J'}]}
      """;

  @Test
  void tablesMarkPartialSumsAndNameTheNodesWithoutData(@TempDir Path folder) throws IOException {
    CommandRunner.Outcome outcome =
        new CommandRunner(folder, _ -> FakeDaemon.ok(REPORT)).run("stats", "--service", "web");

    assertEquals("GET /swarm/stats?service=web", outcome.requests().getFirst().toString());
    assertEquals(
        """
        SERVICE|TASKS|CPUS USED|RESERVED|LIMIT|MEMORY USED|RESERVED|LIMIT
        web|3 (1 measured)|0.25|1.50|-|1MiB|-|-

        NODE|TASKS|CPUS USED|RESERVED|TOTAL|MEMORY USED|RESERVED|TOTAL|HOST USED|HOST AVAILABLE
        a|1|0.25|-|2.00|1MiB|-|1GiB|768MiB|256MiB
        b|1 (0 measured)|no data|-|-|no data|-|-|no data|no data
        c|1 (0 measured)|no data|-|-|no data|-|-|no data|no data

        Missing data from b, c: no \\x1b[2J
        """,
        outcome.out().replaceAll(" {2,}", "|"));
  }
}
