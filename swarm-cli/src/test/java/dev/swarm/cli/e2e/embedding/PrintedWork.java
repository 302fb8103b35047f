package dev.swarm.cli.e2e.embedding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.Poller;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Observes programs whose tasks each print their own lines once a second. */
final class PrintedWork {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final int ROUNDS = 3;

  private PrintedWork() {}

  /**
   * Waits until each expected line keeps appearing in exactly one of the logs, and no other line
   * with the same first word does.
   *
   * @return the logs in which the lines appear
   */
  static List<Path> awaitEachOnce(Collection<Path> logs, List<String> expected) {
    String word = expected.getFirst().split(" ")[0] + " ";
    List<Path> working = new ArrayList<>();
    Poller.await(
        "one copy each prints " + expected,
        LIMIT,
        () -> {
          Map<Path, List<String>> printed = observe(logs, word, expected);
          assertEquals(
              expected.stream().sorted().toList(),
              printed.values().stream()
                  .flatMap(lines -> lines.stream().distinct())
                  .sorted()
                  .toList());
          return working.addAll(
              logs.stream()
                  .filter(log -> !printed.getOrDefault(log, List.of()).isEmpty())
                  .toList());
        });
    return working;
  }

  /** Returns the lines that each log gains while every expected line appears several times. */
  private static Map<Path, List<String>> observe(
      Collection<Path> logs, String word, List<String> expected) throws IOException {
    Map<Path, Integer> before = new HashMap<>();
    for (Path log : logs) {
      before.put(log, lines(log, word).size());
    }
    Map<Path, List<String>> gained = new HashMap<>();
    Poller.await(
        "the tasks print",
        LIMIT,
        () -> {
          for (var log : before.entrySet()) {
            List<String> lines = lines(log.getKey(), word);
            gained.put(log.getKey(), lines.subList(log.getValue(), lines.size()));
          }
          List<String> all = gained.values().stream().flatMap(List::stream).toList();
          return expected.stream().allMatch(line -> Collections.frequency(all, line) >= ROUNDS);
        });
    return gained;
  }

  private static List<String> lines(Path log, String word) throws IOException {
    String text = Files.readString(log);
    String complete = text.substring(0, text.lastIndexOf('\n') + 1);
    return complete.lines().filter(line -> line.startsWith(word)).toList();
  }
}
