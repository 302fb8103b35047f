package dev.swarm.core.report.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.KeptLogs;
import dev.swarm.core.model.wire.LogSearch;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.LogSubscriptionOptions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogPagerTest {
  private static final Instant NOW = Instant.ofEpochSecond(100_000);

  private final List<List<LogMessage>> tasks = new ArrayList<>();
  private final List<LogSubscriptionOptions> requests = new ArrayList<>();
  private int requestsInTime = Integer.MAX_VALUE;

  @ParameterizedTest
  @CsvSource({"1, ''", "7, ''", "1200, ''", "7, 'A 1'", "1200, 99"})
  void pagesHaveEachMatchingLineOnceAndInOrder(int linesPerSecond, String search) {
    addTask("b", 1_000, linesPerSecond);
    addTask("a", 5_000, linesPerSecond);
    addTask("c", 3, 1);

    List<LogMessage> read = new ArrayList<>();
    LogPage page = page(search, LogPage.Position.END);
    read.addAll(page.lines());
    while (page.hasEarlier()) {
      Instant oldest = timeOf(read.getFirst());
      int seen = (int) read.stream().filter(line -> timeOf(line).equals(oldest)).count();
      page = page(search, new LogPage.Position(oldest, seen));
      read.addAll(0, page.lines());
    }

    List<LogMessage> expected =
        tasks.stream()
            .flatMap(List::stream)
            .filter(new LogSearch(search)::passes)
            .sorted(
                Comparator.comparing(LogPagerTest::timeOf)
                    .thenComparing(line -> line.getContext().getTaskId()))
            .toList();
    assertFalse(expected.isEmpty());
    assertEquals(expected, read);
  }

  @Test
  void firstPageReadsOnlyTheEndOfTheLog() {
    addTask("a", 5_000, 1);
    assertEquals(LogPage.LINES, page("", LogPage.Position.END).lines().size());
    assertEquals(List.of(-502L), requests.stream().map(LogSubscriptionOptions::getTail).toList());
  }

  @Test
  void searchThatRunsOutOfTimeHasTheRecentMatchesAndSaysSo() {
    addTask("a", 5_000, 1);
    requestsInTime = 1;
    LogPage page = page("a 4999", LogPage.Position.END);
    assertEquals(List.of(tasks.getFirst().getLast()), page.lines());
    assertTrue(page.missing().getFirst().reason().contains("took over 30 s"));
  }

  @Test
  void noticesAndUnavailableNodesAreReportedWhateverTheSearch() {
    tasks.add(List.of(line("a", 1, "(some output is missing: it was rotated (twice))\n")));
    assertEquals(
        List.of(new MissingLines("", "it was rotated (twice)")),
        page("x", LogPage.Position.END).missing());
    assertEquals(List.of(), MissingLines.inError("node n1 is not a manager"));
  }

  @ParameterizedTest
  @CsvSource({
    "a.example.com, A.example.com.:443, 404 get, 404  GET  /x  7 B  12 ms  192.0.2.1",
    "*.example.com, a.example.com, '', 404  GET  a.example.com/x  7 B  12 ms  192.0.2.1",
    "*.example.com, a.b.example.com, '', ",
    "a.example.com, b.example.com, '', ",
    "a.example.com, a.example.com, client_ip, "
  })
  void accessLogShowsTheDomainsRequestsAndAWildcardsHosts(
      String domain, String host, String search, String expected) {
    String json =
        """
        {"request":{"client_ip":"192.0.2.1","method":"GET","host":"HOST","uri":"/x"},
         "status":404,"size":7,"duration":0.012}\
        """
            .replace("HOST", host);
    LogView view = new LogView(search, Optional.of(domain));
    assertEquals(
        Optional.ofNullable(expected),
        view.show(line("a", 1, json)).map(line -> line.getData().toStringUtf8()));
  }

  @ParameterizedTest
  @CsvSource({"aab, aaab, true", "abac, ababac, true", "ÄB, xäb, true", ".*, ab, false"})
  void searchIsLiteralAndIgnoresCase(String search, String line, boolean matches) {
    assertEquals(matches, new LogSearch(search).isIn(line));
  }

  private LogPage page(String search, LogPage.Position before) {
    LogView view = new LogView(search, Optional.empty());
    return new LogPager(this::read, LogSubscriptionOptions.getDefaultInstance(), view, before)
        .read(NOW);
  }

  /** Like an older node, which ignores the search. */
  private boolean read(LogSubscriptionOptions options, LogPage page) {
    requests.add(options);
    if (requests.size() > requestsInTime) {
      return false;
    }
    for (List<LogMessage> lines : tasks) {
      long tail = options.getTail() < 0 ? -options.getTail() - 1 : lines.size();
      lines.stream()
          .skip(Math.max(0, lines.size() - tail))
          .filter(line -> !KeptLogs.isTooLate(line, options))
          .forEach(page::add);
    }
    return true;
  }

  private void addTask(String id, int lines, int linesPerSecond) {
    tasks.add(
        IntStream.range(0, lines)
            .mapToObj(i -> line(id, 10 + i / linesPerSecond, id + " " + i))
            .toList());
  }

  private static LogMessage line(String task, long second, String text) {
    LogMessage.Builder line = LogMessage.newBuilder().setData(ByteString.copyFromUtf8(text));
    line.getContextBuilder().setTaskId(task);
    line.getTimestampBuilder().setSeconds(second);
    return line.build();
  }

  private static Instant timeOf(LogMessage line) {
    return Durations.toJava(line.getTimestamp());
  }
}
