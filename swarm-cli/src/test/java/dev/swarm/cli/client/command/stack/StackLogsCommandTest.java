package dev.swarm.cli.client.command.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.core.base.docker.LogFrame;
import dev.swarm.core.model.wire.LogCursor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StackLogsCommandTest {
  @TempDir Path folder;
  private String services = "[{'Spec':{'Name':'s_web'}},{'Spec':{'Name':'s_db'}}]";
  private String ending = "";

  private static String frame(LogFrame.Stream stream, String text) {
    byte[] bytes = new LogFrame(stream, text.getBytes(StandardCharsets.UTF_8)).encoded();
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static String line(String time, String service, String text) {
    String details =
        "com.docker.swarm.service.id=%s,com.docker.swarm.task.id=%s".formatted(service, service);
    return frame(LogFrame.Stream.OUT, time + " " + details + " " + text + "\n");
  }

  private String answer(FakeDaemon.Request request) {
    if (request.path().startsWith("/stacks/s/logs?")) {
      return FakeDaemon.reply(
          "200 OK",
          line("T2", "s_web", "b") + line("T2", "s_web", "c") + line("T1", "s_db", "a") + ending);
    }
    if (request.path().equals("/tasks/gone")) {
      return FakeDaemon.error(404, "task gone not found");
    }
    return FakeDaemon.ok(request.path().startsWith("/services?") ? services : "{'Slot':1}");
  }

  private Outcome run(String flags) throws IOException {
    return new CommandRunner(folder, this::answer)
        .run(("stack logs --no-resolve --no-task-ids " + flags).split(" "));
  }

  @Test
  void linesAreSortedByTimeAndAligned() throws IOException {
    assertEquals("s_db.1@     | a\ns_web.1@    | b\ns_web.1@    | c\n", run("s").out());
  }

  @Test
  void followedLinesArePrintedAsTheyArrive() throws IOException {
    Outcome outcome = run("-f -t s");

    assertEquals("T2 s_web.1@    | b\nT2 s_web.1@    | c\nT1 s_db.1@     | a\n", outcome.out());
    assertTrue(outcome.requests().toString().contains("follow=1"));
  }

  @Test
  void incompleteStreamPrintsItsLinesAndThenFails() throws IOException {
    ending = frame(LogFrame.Stream.SYSTEM_ERROR, "node w1 is down");
    Outcome outcome = run("s");

    assertEquals(3, outcome.out().lines().count());
    assertEquals(1, outcome.code());
    assertEquals("node w1 is down\n", outcome.err());
  }

  @Test
  void lineOfADeletedTaskIsPrintedWithoutItsSlot() throws IOException {
    ending = line("T3", "gone", "last words");

    assertTrue(run("s").out().endsWith("gone.?@     | last words\n"));
  }

  @Test
  void outputWithoutALineBreakGetsOne() throws IOException {
    ending =
        frame(
            LogFrame.Stream.OUT,
            "T0 com.docker.swarm.service.id=s_db,com.docker.swarm.task.id=t last");

    assertTrue(run("s").out().lines().findFirst().orElseThrow().endsWith("| last"));
  }

  @Test
  void unknownStackIsAnError() throws IOException {
    services = "[]";

    assertEquals("nothing found in stack: s\n", run("s").err());
  }

  @Test
  void keptLineAndNoticeNeedNoTask() throws IOException {
    String service = "T3 com.docker.swarm.node.id=n,com.docker.swarm.service.id=s_web,";
    ending =
        frame(
                LogFrame.Stream.OUT,
                service + "com.docker.swarm.task.id=gone,dev.swarm.task.slot=2 z\n")
            + frame(LogFrame.Stream.ERR, service + "com.docker.swarm.task.id= (why)\n");
    Outcome outcome = run("--since 2d s");
    assertTrue(outcome.out().endsWith("s_web.2@n    | z\n"), outcome.out());
    assertEquals("s_web@n    | (why)\n", outcome.err());
    assertTrue(outcome.requests().toString().contains("kept=1"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "-t ", "-f "})
  void composeWritesBothStreamsToStandardOutputButNoNotice(String flags) throws IOException {
    services = "[{'ID':'s_web','Spec':{'Name':'s_web'}}]";
    String origin = "T3 com.docker.swarm.service.id=s_web,com.docker.swarm.task.id=t ";
    if (flags.equals("-f ")) {
      origin = origin.substring("T3 ".length());
    }
    ending =
        frame(LogFrame.Stream.ERR, origin + "ERROR\n")
            + frame(LogFrame.Stream.ERR, origin + LogCursor.GAP_PREFIX + "why)\n");
    Outcome outcome =
        new CommandRunner(folder, this::answer)
            .run(("compose -p s logs " + flags + "--no-resolve").split(" "));
    assertTrue(outcome.out().endsWith("| ERROR\n"), outcome.out() + outcome.err());
    assertEquals(1, outcome.err().lines().count());
    assertTrue(outcome.err().endsWith(LogCursor.GAP_PREFIX + "why)\n"), outcome.err());
  }
}
