package dev.swarm.cli.client.render;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.json.JobJsonMappings;
import dev.swarm.v1.ListRunsResponse;
import org.junit.jupiter.api.Test;

class JobRunFormatterTest {
  @Test
  void repeatedTasksAppearInTheMessage() {
    ListRunsResponse.Builder list = ListRunsResponse.newBuilder();
    list.addRunsBuilder().setNumber(1).setAttempts(2).addRetried("task t on node a: node down");
    assertEquals(
        "2 2 attempts; task t on node a: node down",
        JobRunFormatter.render(
                JobJsonMappings.RUNS.write(list.build()), "{{.Attempts}} {{.Message}}")
            .strip());
  }
}
