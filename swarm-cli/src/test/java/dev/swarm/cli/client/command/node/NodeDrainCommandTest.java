package dev.swarm.cli.client.command.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.cli.connection.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
class NodeDrainCommandTest {
  private static final String WAITING = status(false, false, "waiting for a node");
  private static final String MOVED = status(true, false, "moved to b");
  private static final String ACTIVE =
      FakeDaemon.ok("{'NodeID':'n1','Hostname':'a','Draining':false}");

  @TempDir private Path folder;

  private static String status(boolean done, boolean forced, String message) {
    return FakeDaemon.ok(
        "{'NodeID':'n1','Hostname':'a','Draining':true,'Complete':%s,'Tasks':[{'Name':'web.1','Done':%s,'Forced':%s,'Message':'%s'}]}"
            .formatted(done, done, forced, message));
  }

  private Outcome drain(String flags, String... answers) throws IOException {
    Iterator<String> next = List.of(answers).iterator();
    return new CommandRunner(folder, _ -> next.next()).run(("node drain a " + flags).split(" "));
  }

  @Test
  void invalidFormatIsRejectedBeforeTheDrainStarts() throws IOException {
    Outcome outcome = drain("--format {{.Complete", MOVED);

    assertEquals("", outcome.changes());
    assertTrue(outcome.err().contains("template"), outcome.err());
  }

  @Test
  void waitPrintsEachChangeOnceAndOutlastsAnElection() throws IOException {
    Outcome outcome = drain("--wait", WAITING, WAITING, FakeDaemon.error(503, "no leader"), MOVED);

    assertEquals(0, outcome.code(), outcome.err());
    assertEquals(
        """
        Draining node a.
        web.1: waiting for a node
        web.1: moved to b
        Node a is drained. To use it again, run 'swarm node update --availability active a'.
        """,
        outcome.out());
  }

  @Test
  void volumeErrorEndsTheWaitOnceTheOtherMovesHaveEnded() throws IOException {
    String status =
        """
        {'NodeID':'n1','Hostname':'a','Draining':true,'VolumeErrors':['logs fits on no node'],
         'VolumeMoves':[{'Name':'logs','State':'failed','Ended':true,'Message':'fits on no node'},
                        {'Name':'pg','DestinationNodeName':'b','State':'%s','Message':'%s',
                         'SentBytes':%d,'TotalBytes':100}]}
        """;
    Outcome outcome =
        drain(
            "--move-volumes --wait",
            FakeDaemon.ok(status.formatted("copying", "copying", 41)),
            FakeDaemon.ok(status.formatted("copying", "copying", 42)),
            FakeDaemon.ok(status.formatted("done", "", 100)));

    assertTrue(outcome.changes().contains("{\"MoveVolumes\":true}"), outcome.changes());
    assertEquals(
        """
        Draining node a.
        volume pg to b: copying (40% of 100B)
        logs fits on no node
        volume pg: moved to b
        """,
        outcome.out());
    assertEquals(1, outcome.code());
    assertTrue(outcome.err().contains("volumes of node a: logs fits on no node"), outcome.err());
  }

  @Test
  void distantDeadlineIsShownInHours() throws IOException {
    String status =
        "{'Hostname':'a','Draining':true,'Deadline':'%s'}"
            .formatted(CommandRunner.NOW.plus(Duration.ofDays(1)));
    String output = drain("--status", FakeDaemon.ok(status)).out();

    assertTrue(output.contains("tasks that remain after 24 hours are stopped"), output);
  }

  @Test
  void flagsAreSentAndJsonPrintsOnlyTheLastStatus() throws IOException {
    Outcome outcome =
        drain("--deadline 2s --allow-pending --stop-pinned --wait --format json", WAITING, MOVED);

    assertTrue(
        outcome
            .changes()
            .contains("{\"Deadline\":2000000000,\"AllowPending\":true,\"StopPinned\":true}"),
        outcome.changes());
    assertTrue(Json.parse(outcome.out()).path("Complete").asBoolean(), outcome.out());
  }

  @Test
  void waitFailsIfTheDeadlineStoppedATaskUnlessTheDeadlineIsZero() throws IOException {
    String forced = status(true, true, "stopped");

    Outcome outcome = drain("--wait", WAITING, forced);

    assertEquals(1, outcome.code());
    assertTrue(outcome.err().contains("had a running replacement: web.1"), outcome.err());
    assertEquals(0, drain("--wait --deadline 0", WAITING, forced).code());
  }

  @Test
  void waitFailsIfTheDrainIsCancelled() throws IOException {
    Outcome outcome = drain("--wait", WAITING, ACTIVE);

    assertEquals(1, outcome.code());
    assertTrue(outcome.err().contains("its availability is not drain"), outcome.err());
  }

  @Test
  void warningIsPrintedOnceAndDoesNotFailTheDrain() throws IOException {
    String warned = FakeDaemon.ok("{'NodeID':'n1','Draining':true,'Warnings':['careful']}");

    Outcome outcome = drain("--wait", warned, warned, MOVED);

    assertEquals("careful\n", outcome.err());
    assertEquals(0, outcome.code());
  }

  @Test
  void statusChangesNothing() throws IOException {
    Outcome outcome = drain("--status", ACTIVE);

    assertEquals("Node a is not draining.\n", outcome.out());
    assertEquals("", outcome.changes());
    assertTrue(drain("--status --allow-pending").err().contains("--status does not start a drain"));
  }

  @Test
  void waitFailsIfAnOutageDoesNotEnd() throws IOException {
    String[] answers = new String[300];
    Arrays.fill(answers, FakeDaemon.error(503, "no leader"));
    answers[0] = WAITING;
    answers[answers.length - 1] = MOVED; // after 75 s
    Outcome outcome = drain("--wait", answers);

    assertEquals(1, outcome.code());
    assertTrue(outcome.err().contains("no leader"), outcome.err());
  }

  @Test
  void waitDoesNotRetryAClientError() throws IOException {
    Outcome outcome = drain("--wait", WAITING, FakeDaemon.error(404, "node not found"), MOVED);

    assertEquals(1, outcome.code());
    assertTrue(outcome.err().contains("node not found"), outcome.err());
  }
}
