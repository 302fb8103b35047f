package dev.swarm.cli.client.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.client.command.flag.CommandLineParser;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.terminal.CommandExamples;
import dev.swarm.cli.terminal.HelpPageFormatter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HelpTextBuilderTest {
  private static HelpTextBuilder help(int width) {
    return new HelpTextBuilder(new HelpPageFormatter(width));
  }

  private static String allPages(int width) {
    HelpTextBuilder help = help(width);
    StringBuilder pages = new StringBuilder(help.rootHelp());
    CommandCatalog.GROUPS.forEach(group -> pages.append(help.group(group)));
    Manual.commands().forEach(command -> pages.append(help.command(command)));
    return pages.toString();
  }

  @ParameterizedTest
  @ValueSource(ints = {80, 100, 132})
  void everyLineFitsTheWidth(int width) {
    assertEquals(List.of(), allPages(width).lines().filter(line -> line.length() > width).toList());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 60, 80})
  void wrappingKeepsEveryWord(int width) {
    assertEquals(allPages(9999).replaceAll("\\s+", " "), allPages(width).replaceAll("\\s+", " "));
  }

  @ParameterizedTest
  @CsvSource({"120, 120", "'', 80", "0, 80", "-1, 80", "wide, 80", "99999999999, 80"})
  void widthWithoutATerminalIsColumnsOr80(String columns, int width) {
    Command command = CommandCatalog.get("service create");
    var help = new HelpTextBuilder(HelpPageFormatter.of(Map.of("COLUMNS", columns), false));
    assertEquals(help(width).command(command), help.command(command));
  }

  @Test
  void commonCommandsShowAnExampleThatParses() {
    List<Command> commands =
        Manual.commands().stream()
            .filter(each -> CommandExamples.of(each.path()).isPresent())
            .toList();
    assertEquals(21, commands.size());
    for (Command command : commands) {
      String example = CommandExamples.of(command.path()).orElseThrow();
      assertTrue(help(80).command(command).contains("\nExample:\n  " + example + "\n"), example);
      List<String> words =
          List.of(example.substring(("swarm " + command.path() + " ").length()).split(" "));
      int operands =
          CommandLineParser.parse(command.flags(), command.flagsFirst(), words).operands().size();
      assertTrue(operands >= command.minOperands() && operands <= command.maxOperands(), example);
    }
  }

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
    String page = help(80).rootHelp();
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
    assertTrue(page.contains("\nWorkloads:\n  stack          Manage stacks\n"), page);
    assertTrue(page.contains("\n  ca             " + CommandCatalog.get("ca").summary()), page);
  }
}
