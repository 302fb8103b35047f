package dev.swarm.cli.client.command.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EventsCommandTest {
  private static final String FAILURES =
      """
      {'Cursor':7,'Events':[{'Time':'2026-03-01T03:10:00.5Z','FirstTime':'2026-03-01T03:00:00Z',
        'Count':4,'Kind':'task-failed','Object':'service/web','User':'','TaskID':'t1','Node':'n1',
        'Message':'exit code 3\\u001b','ExitCode':3}]}
      """;
  private static final String UPDATE =
      """
      {'Cursor':9,'Events':[{'Time':'2026-03-01T04:00:00Z','FirstTime':'2026-03-01T04:00:00Z',
        'Count':1,'Kind':'service-updated','Object':'service/web','User':'ci','Message':'env A'}]}
      """;

  @TempDir Path folder = Path.of("");

  private CommandRunner.Outcome run(String... words) throws IOException {
    return new CommandRunner(
            folder,
            request -> {
              if (!request.toString().contains("/swarm/events")) {
                return FakeDaemon.ok("{'ID':'c1','FeatureLevel':12}");
              }
              return FakeDaemon.ok(request.toString().contains("after=7") ? UPDATE : FAILURES);
            })
        .run(words);
  }

  @Test
  void followContinuesAtTheCursorWithoutAnotherHeader() throws IOException {
    CommandRunner.Outcome outcome = run("events", "--follow", "--since=5", "--until=9", "web");

    assertEquals(
        "GET /swarm/events?name=web&since=5&until=9&after=7",
        outcome.requests().getLast().toString());
    assertEquals(
        """
        TIME|EVENT|OBJECT|USER|DETAILS
        2026-03-01T03:10:00Z|task-failed|service/web|exit code 3\\x1b [4 times since 2026-03-01T03:00:00Z, last task t1 on n1]
        2026-03-01T04:00:00Z|service-updated|service/web|ci|env A
        """,
        outcome.out().replaceAll(" {2,}", "|"));
  }

  @Test
  void templateHasTheEventsFields() throws IOException {
    assertEquals("4 3\n", run("events", "--format", "{{.Count}} {{.ExitCode}}").out());
  }

  @Test
  void invalidTimeSendsNoRequest() throws IOException {
    CommandRunner.Outcome outcome = run("events", "--until", "dawn");
    assertTrue(outcome.err().contains("dawn"), outcome.err());
    assertEquals(List.of(), outcome.requests());
  }
}
