package dev.swarm.cli.client.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class HelpTextBuilderTest {
  @Test
  void everyCommandIsInExactlyOneHelpSection() {
    assertEquals(
        Manual.commands().stream()
            .map(command -> command.path().split(" ", 2)[0])
            .distinct()
            .sorted()
            .toList(),
        CommandCatalog.topLevelWords().stream().sorted().toList());
  }

  @Test
  void helpListsCommandsBySectionWithAlignedSummaries() {
    String page = HelpTextBuilder.program();
    assertEquals(
        List.of(
            "Cluster:",
            "Workloads:",
            "Monitoring:",
            "Security:",
            "Backup:",
            "This machine:",
            "Options:"),
        page.lines().filter(line -> line.endsWith(":")).toList());
    assertTrue(page.contains("\nWorkloads:\n  stack        Manage stacks\n"), page);
    assertTrue(page.contains("\n  ca           " + CommandCatalog.get("ca").summary()), page);
  }
}
