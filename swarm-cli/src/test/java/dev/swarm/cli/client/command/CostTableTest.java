package dev.swarm.cli.client.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.e2e.cost.CostTable;
import dev.swarm.cli.e2e.cost.CostTable.Row;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the rows of {@code CommandCostBenchmark} complete, although the build does not run it. */
final class CostTableTest {
  private final CostTable table;

  CostTableTest() throws IOException {
    table = CostTable.read();
  }

  @Test
  void everyCommandHasOneRowOrAReason() {
    assertEquals(
        Manual.commands().stream().map(Command::path).toList(),
        Stream.concat(table.rows().stream().map(Row::command), table.unmeasured().keySet().stream())
            .sorted()
            .toList(),
        "give each command a row in e2e/cost/commands.yaml");
    table.unmeasured().forEach((command, reason) -> assertFalse(reason.isBlank(), command));
  }

  @Test
  void everyOtherCallerOfARowHasItsCall() {
    List<String> commands = table.rows().stream().map(Row::command).toList();
    for (String command : CostTable.javaCommands()) {
      assertTrue(commands.contains(command), command);
    }
    for (Row row : table.rows()) {
      List<String> possible =
          row.api().isEmpty() ? List.of("docker") : List.of("docker", "docker-api", "dashboard");
      assertTrue(possible.containsAll(row.also()), row::toString);
    }
  }
}
