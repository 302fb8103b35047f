package dev.swarm.cli.remedy;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.client.command.AdvisedCommand;
import dev.swarm.host.wording.DashboardWording;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the dashboard's wording in step with the messages, the commands and the pages. */
class DashboardWordingTest {
  private static final Path TABLE =
      Path.of("../swarm-core/src/main/resources/dev/swarm/host/wording/dashboard-wording.txt");

  private static final Pattern CHOICE = Pattern.compile("\"[^\"]+\"");

  /** Returns the left (0) or right (1) side of each entry. */
  private static List<String> column(int side) throws IOException {
    return Files.readAllLines(TABLE).stream()
        .filter(line -> line.contains(" => "))
        .map(line -> line.split(" => ", 2)[side])
        .toList();
  }

  private static String read(List<Path> files) throws IOException {
    StringBuilder text = new StringBuilder();
    for (Path file : files) {
      text.append(Files.readString(file));
    }
    return text.toString();
  }

  @Test
  void everyPhraseOccursInAMessage() throws IOException {
    String sources = read(SourceString.mainSources()).replaceAll("\"\\s*\\+\\s*\"", "");

    assertEquals(List.of(), column(0).stream().filter(text -> !sources.contains(text)).toList());
  }

  @Test
  void everyPhraseGetsItsOwnReplacement() throws IOException {
    assertEquals(
        column(1), column(0).stream().map(text -> DashboardWording.of(text, "$target")).toList());
  }

  @Test
  void everyChoiceIsOnAPage() throws IOException {
    String pages;
    try (Stream<Path> files = Files.list(Path.of("src/dashboard/src"))) {
      pages = read(files.toList());
    }
    List<String> choices =
        CHOICE.matcher(String.join("\n", column(1))).results().map(found -> found.group()).toList();

    assertEquals(List.of(), choices.stream().filter(choice -> !pages.contains(choice)).toList());
  }

  @Test
  void everyCommandIsValid() throws IOException {
    for (String advice : column(1)) {
      for (String command : AdvisedCommand.in(advice.replace("$target", "name"))) {
        assertDoesNotThrow(() -> AdvisedCommand.parse(command), command);
      }
    }
  }

  @Test
  void warningOfADrainNamesTheDialogsChoice() {
    String warning =
        "the drain of node w1 leaves volume data behind, so the tasks of service db start without"
            + " that data. To take data along, ";

    assertEquals(
        warning + "choose \"Move them with their tasks\".",
        DashboardWording.of(warning + "drain with --move-volumes.", "w1"));
  }

  @Test
  void textOfATaskStays() {
    String message = "task web.1 on node w1: the lock is held; use --force to delete it";

    assertEquals(message, DashboardWording.of(message, "web"));
  }
}
