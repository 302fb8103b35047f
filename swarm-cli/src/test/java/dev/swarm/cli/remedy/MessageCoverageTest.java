package dev.swarm.cli.remedy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requires that each advising message has a test that follows it, or is listed as untested. */
class MessageCoverageTest {
  private static final String UNTESTED = "untested-messages.txt";

  @Test
  void everyAdvisingMessageIsFollowedOrListed() throws Exception {
    List<AdvisingMessage> all = AdvisingMessage.all();
    List<String> errors = new ArrayList<>();
    Set<AdvisingMessage> tested = new HashSet<>();
    Set<AdvisingMessage> listed = new HashSet<>();

    for (String key : testedKeys()) {
      List<AdvisingMessage> selected = AdvisingMessage.select(key, all);
      if (selected.size() != 1) {
        errors.add("a test's key selects %d messages: %s".formatted(selected.size(), key));
      }
      tested.addAll(selected);
    }
    for (String key : MessageCase.linesOf(MessageCase.resource(UNTESTED))) {
      List<AdvisingMessage> selected = AdvisingMessage.select(key, all);
      if (selected.size() != 1 || tested.containsAll(selected) || !listed.addAll(selected)) {
        errors.add("stale, ambiguous or repeated in %s: %s".formatted(UNTESTED, key));
      }
    }
    all.stream()
        .filter(message -> !tested.contains(message) && !listed.contains(message))
        .forEach(message -> errors.add("no test follows: " + message.key(all)));

    System.out.printf("%d of %d advising messages are tested%n", tested.size(), all.size());
    assertTrue(errors.isEmpty(), () -> String.join("\n", errors));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          true  | refuse("run 'swarm node rm " + id + "' first")
          true  | refuse("see 'swarm node ls', then run 'swarm" + " node rm %s'")
          true  | refuse("'swarm init' requires a node outside a swarm: run 'swarm leave'")
          true  | refuse("run 'swarm config rm %s'")
          true  | refuse("run 'swarm join-token create'")
          true  | Command.of("x", () -> line("run 'swarm leave'"))
          false | refuse("see 'swarm service ps --no-trunc %s' or 'swarm health'")
          false | refuse("'swarm volume import' requires --node")
          false | refuse("only 'swarm daemon' nodes can")
          false | Flag.toggle("x", "Like 'swarm leave'")
          false | /* "run 'swarm leave'" */
          """)
  void onlyAdviceThatChangesSomethingNeedsATest(boolean advises, String source) {
    assertEquals(
        advises, SourceString.withCommands(source).stream().anyMatch(AdvisingMessage::advises));
  }

  @Test
  void messageIsRecognizedByAllItsFixedText() {
    AdvisingMessage message = new AdvisingMessage("Any", "%s is down: run 'swarm node rm %s'");

    assertEquals(
        Optional.of(" is down: run 'swarm node rm w1' now"),
        message.findIn("Error\nw1 is down: run 'swarm node rm w1' now\nnext line"));
    assertEquals(Optional.empty(), message.findIn("w1 is up: run 'swarm node rm w1'"));
  }

  private static List<String> testedKeys() throws IOException, ClassNotFoundException {
    return Stream.concat(
            Stream.of(MessageCase.Table.values())
                .flatMap(MessageCase.Table::all)
                .flatMap(MessageCase::keys),
            RemedyCoverageTest.remedyTests().stream()
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> method.isAnnotationPresent(Test.class))
                .flatMap(method -> Stream.ofNullable(method.getAnnotation(Follows.class)))
                .flatMap(follows -> Stream.of(follows.value())))
        .toList();
  }
}
